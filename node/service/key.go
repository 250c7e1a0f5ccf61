package service

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// byKey lets callers give a key where a verb takes an id. Like byName, it changes a copy of the request.
func (ch *changer) byKey(operation api.Operation, do verb) verb {
	entity := eventlog.Entity(operation.Entity())

	return func(ctx context.Context, r *request) (any, error) {
		key, _ := r.body.Text("key")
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
