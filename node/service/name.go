package service

import (
	"context"
	"encoding/json/jsontext"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// byName lets callers name a record where a verb takes its id. It changes a copy of the request.
// The original stays as the caller sent it: its digest must not change, and a node to which it is
// forwarded looks the name up itself.
func (ch *changer) byName(operation api.Operation, do verb) verb {
	entity := eventlog.Entity(operation.Entity())

	return func(ctx context.Context, r *request) (any, error) {
		name, _ := r.body.Text("id")
		if !isName(operation, name) || r.selectsByName() {
			return do(ctx, r) // it has an id, or the verb says what is wrong
		}

		var done []string
		if operation.Has(api.TraitRead) && r.body.Kind("strong") == jsontext.KindTrue { // the lookup is part of the read
			if err := ch.reader.StrongRead(ctx); err != nil {
				return nil, err
			}
			done = []string{"strong"}
		}

		id, err := ch.idOfRepeated(ctx, r, entity)
		if err == nil && id == "" {
			id, err = ch.reader.IDByName(ctx, r.caller(), "id", entity, name)
		}
		if err != nil {
			return nil, err
		}
		return do(ctx, r.withID(id, done...))
	}
}

// isName reports whether the value of the field id is a name.
func isName(operation api.Operation, value string) bool {
	if operation.Has(api.TraitItemID) && strings.HasPrefix(value, eventlog.PrefixItem) {
		return false
	}
	return api.GetOf(operation.Entity(), value).Name != ""
}

// selectsByName reports whether the field name selects the record. In a write it is a value, such as the name of a signal.
func (r *request) selectsByName() bool {
	return r.body.Has("name") && r.operation().Has(api.TraitRead)
}

// withID returns a copy of the request whose body has an id, and lacks some fields.
func (r *request) withID(id string, without ...string) *request {
	named := *r
	named.body = r.body.With(map[string]string{"id": id}, without...)
	return &named
}

// idOfRepeated returns the id of the record that a repeated request was about, or "" for a new request. The
// first one may have renamed or deleted the record.
func (ch *changer) idOfRepeated(ctx context.Context, r *request, entity eventlog.Entity) (string, error) {
	past, err := ch.past(ctx, r)
	if err != nil || len(past) == 0 {
		return "", err
	}
	about := lastAbout(past, entity).event
	if d, ok := about.Data.(*eventlog.RunCreated); ok {
		return d.RetryOf, nil
	}
	if d, ok := about.Data.(*eventlog.Updated); ok && d.Has(eventlog.FieldResolved) { // an event of the run's function
		return d.Resolution().Run, nil
	}
	return api.Prefix(string(entity)) + eventlog.Suffix(about.Subject), nil
}
