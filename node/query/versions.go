package query

import (
	"context"
	"strconv"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Versions reads a page of the versions of a function's code from the log.
func (rd *Reader) Versions(ctx context.Context, by Caller, in api.VersionsInput) (any, error) {
	after := 0
	if in.Cursor != "" {
		var err error
		if after, err = strconv.Atoi(in.Cursor); err != nil {
			return nil, api.Errorf(api.Invalid, "cursor", "the cursor is not valid: pass the next of the page before, or begin without one")
		}
	}
	f, err := rd.Find(ctx, by, eventlog.EntityFunction, api.Get{ID: in.ID, Name: in.Name})
	if err != nil {
		return nil, err
	}
	events, _, err := rd.History(ctx, f.Header().ID, f.Header().Seq)
	if err != nil {
		return nil, err
	}
	answer, size := api.FunctionVersions{Versions: []api.FunctionVersion{}}, 0
	for n := range events {
		v := api.FunctionVersion{ModifiedDate: events[n].Time, ModifiedBy: events[n].Actor}
		switch d := events[n].Data.(type) {
		case *eventlog.FunctionCreated:
			v.Version, v.Code = d.Version, d.Code
		case *eventlog.Updated:
			var changed eventlog.FunctionSpec
			if err := d.Apply(&changed); err != nil {
				return nil, LogError(err)
			}
			v.Version, v.Code = changed.Version, changed.Code
		}
		if v.Version <= after { // or the update did not change the code
			continue
		}
		raw, err := json.Marshal(v)
		if err != nil {
			return nil, api.Errorf(api.Internal, "", "the answer cannot be written: %v", err)
		}
		if size += len(raw); size > api.PageBytesMax && len(answer.Versions) > 0 {
			answer.Next = strconv.Itoa(answer.Versions[len(answer.Versions)-1].Version)
			break
		}
		answer.Versions = append(answer.Versions, v)
	}
	return answer, nil
}
