package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// takesKey says whether a verb takes the id of an item or a run, and so a key in its place.
func takesKey(verb string) bool {
	entity, action := split(verb)
	return entity == string(eventlog.EntityItem) && takesID(verb) ||
		entity == string(eventlog.EntityRun) && (takesID(verb) || action == "signal" || action == "skip" || action == "resolve" || action == "reopen")
}

// byKey lets callers give a key where a verb takes an id. Like byName, it changes a copy of the request.
func (ch *changer) byKey(entity eventlog.Entity, do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		key, _ := r.body.Text("key")
		if key == "" {
			return do(ctx, r) // it has no key, or the verb says what is wrong
		}
		switch update := r.verb == "item.update"; {
		case update && r.body.Has("id"):
			return do(ctx, r) // the record as it was read: the update refuses another key
		case r.body.Has("id") || r.body.Has("name") && !update && r.verb != "run.signal":
			return nil, api.Errorf(api.Invalid, "key", "key stands in place of id and name: keep one")
		}
		id, err := ch.idOfRepeated(ctx, r, entity) // another item may have the key by now
		if err == nil && id == "" {
			id, err = ch.reader.IDByKey(ctx, r.caller(), entity, key)
		}
		if err != nil {
			return nil, err
		}
		return do(ctx, r.withID(id, "key"))
	}
}
