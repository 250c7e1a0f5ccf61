package service

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// withProject moves the field project from the body into a copy of the request. The original keeps the field, so the digest
// covers it, the leader reads it itself, and a leader of an earlier release refuses it.
func (ch *changer) withProject(operation api.Operation, do verb) verb {
	if hasOwnProjectField(operation) {
		return do
	}

	return func(ctx context.Context, r *request) (any, error) {
		if !r.body.Has(api.FieldProject) {
			return do(ctx, r)
		}
		if !operation.Has(api.TraitInProject) {
			return nil, api.ErrNoProject(operation.Name)
		}

		fenced := *r
		fenced.project, _ = r.body.Text(api.FieldProject)
		fenced.body = r.body.With(nil, api.FieldProject)
		if strings.TrimSpace(fenced.project) == "" { // as from a variable that is not set
			return nil, api.Errorf(api.Invalid, api.FieldProject, "project has no name: give one, or leave the field out; nothing was changed")
		}

		if err := ch.authorize(ctx, &fenced); err != nil {
			return nil, err
		}
		if err := ch.checkProjectExists(ctx, &fenced); err != nil {
			return nil, err
		}
		return do(ctx, &fenced)
	}
}

// hasOwnProjectField says that project is a free field of a user, or the scope of a new token.
func hasOwnProjectField(operation api.Operation) bool {
	return operation.Request == reflect.TypeFor[api.UserInput]() || operation.Request == reflect.TypeFor[api.TokenCreate]()
}

// checkProjectExists lets a duplicate request pass, since the first one may have deleted the project's last record.
func (ch *changer) checkProjectExists(ctx context.Context, r *request) error {
	refusal := ch.reader.CheckProject(ctx, r.caller())
	if !api.Is(refusal, api.NotFound) {
		return refusal
	}

	past, err := ch.past(ctx, r)
	if err != nil || len(past) > 0 {
		return err
	}
	return refusal
}

// namingOwnRecord refuses a request for a record outside its project before the handler reads that record. A change checks
// again when it is decided.
func (ch *changer) namingOwnRecord(operation api.Operation, do verb) verb {
	entity := eventlog.Entity(operation.Entity())
	if !operation.Has(api.TraitInProject|api.TraitByName) || operation.Has(api.TraitLateName) || !slices.Contains(api.Ownable(), entity) {
		return do
	}

	return func(ctx context.Context, r *request) (any, error) {
		if r.project == "" {
			return do(ctx, r)
		}

		id, _ := r.body.Text("id")
		if name, _ := r.body.Text("name"); name != "" && r.selectsByName() {
			var err error
			id, err = ch.reader.IDByName(ctx, r.caller(), "name", entity, name)
			if err != nil {
				return nil, err
			}
		}

		var refusal error
		err := ch.reader.Read(ctx, r.caller(), func(st *projection.State) { refusal = r.scope().CheckProject(st, st.Find(entity, id)) })
		if err = cmp.Or(err, refusal); err != nil {
			return nil, err
		}
		return do(ctx, r)
	}
}
