package service

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// withDryRun moves dry_run and assume from the body into a copy of the request.
func withDryRun(do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		if !r.body.Has("dry_run") && !r.body.Has("assume") {
			return do(ctx, r)
		}
		var given struct {
			DryRun jsontext.Value `json:"dry_run,omitzero"`
			Assume jsontext.Value `json:"assume,omitzero"`
		}
		rest, _ := fileset.Cut(r.body.JSON)
		_ = json.Unmarshal(rest, &given) // the body has fields, so it is an object
		options, err := command.Decode[api.Options](api.JSON(given))
		if err != nil {
			return nil, err
		}
		if options.Assume != nil && !options.DryRun {
			return nil, api.Errorf(api.Invalid, "assume", "only a dry run can assume records: add dry_run, or create them first")
		}
		dry := *r
		dry.dryRun, dry.assume, dry.body = options.DryRun, *cmp.Or(options.Assume, new([]string)), r.body.With(nil, "dry_run", "assume")
		return do(ctx, &dry)
	}
}

// refusingDryRun guards a change that has no dry run. Strict decoding is not enough, as a user takes fields of any name.
// false and null ask for no dry run, so they reach the handler.
func refusingDryRun(do verb) verb {
	return func(ctx context.Context, r *request) (any, error) {
		kind := r.body.Kind("dry_run")
		if r.body.Has("dry_run") && kind != jsontext.KindFalse && kind != jsontext.KindNull {
			return nil, api.Errorf(api.Invalid, "dry_run", `%s has no field "dry_run": take it out to make the real change; nothing was stored`, r.verb)
		}
		return do(ctx, r)
	}
}

// try decides a command for one record, and answers with the record as it would be. It stores nothing.
func (ch *changer) try(ctx context.Context, r *request, c command.Command) (any, error) {
	entity, id := c.Target()
	var rec record.Record
	var target projection.Record
	var refusal error
	err := ch.dryRun(ctx, r, func(st *projection.State) {
		st = st.Assuming(r.assume)
		var events []eventlog.Event
		if events, refusal = command.Decide(st, c); refusal != nil {
			return
		}
		if after := st.After(entity, id, events); after != nil {
			rec = record.Of(after, lastStatus(after), st)
			target = targetOf(st, rec)
		}
	})
	switch {
	case err != nil || refusal != nil:
		return nil, cmp.Or(err, refusal)
	case rec == nil:
		return api.Deleted{ID: id, Deleted: true}, nil
	}

	rec = ch.reader.InWords(rec)
	ch.signatures.noteMissingData(rec, target)
	ch.noteDelivery(rec)
	return rec, nil
}

func lastStatus(r projection.Record) projection.Status {
	if t, ok := r.(*projection.Trigger); ok {
		return t.LastStatus
	}
	return projection.Queued
}
