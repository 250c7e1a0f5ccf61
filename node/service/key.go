package service

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// byKey lets callers give a key where a verb takes an id. Like byName, it changes a copy of the request.
func (ch *changer) byKey(operation api.Operation, do verb) verb {
	entity := eventlog.Entity(operation.Entity())

	return func(ctx context.Context, r *request) (any, error) {
		key, _ := r.body.Text("key")
		if key == "" && entity == eventlog.EntityTrigger && r.body.Has("key") && !r.body.Has("id") && !r.selectsByName() {
			return nil, api.Errorf(api.Invalid, "key", "key is empty or no string: give the key of a schedule, such as customer/42/digest")
		}
		if key == "" {
			return do(ctx, r) // it has no key, or the verb says what is wrong
		}

		switch {
		case r.body.Has("id") && operation.Has(api.TraitWholeRecord):
			return do(ctx, r) // the handler refuses another key
		case r.body.Has("id"):
			return nil, api.Errorf(api.Invalid, "key", "id and key are both given: keep one")
		case r.selectsByName():
			return nil, api.Errorf(api.Invalid, "key", "name and key are both given: keep one")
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

// withWarning gives the result of command.KeyWarning to a response, if that is an item or a run.
func withWarning(response any, warning string) any {
	if item, _ := response.(*api.Item); item != nil {
		item.Warning = warning
	}
	if run, _ := response.(*api.Run); run != nil {
		run.Warning = warning
	}
	return response
}

// keyWarningIn is command.KeyWarning for a repeated request.
func keyWarningIn(past []pastEvent) (warning string) {
	for _, p := range past {
		warning = cmp.Or(warning, command.KeyWarning([]eventlog.Event{p.event}, nil))
	}
	return warning
}
