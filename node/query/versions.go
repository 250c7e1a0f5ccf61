package query

import (
	"context"
	"encoding/json/v2"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// versionsAtOnce bounds the versions that one look at the state reads.
const versionsAtOnce = 16

// Versions answers function.versions with a page of the versions of a function's code.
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
	answer, size := api.FunctionVersions{Versions: []api.FunctionVersion{}}, 0
	for after = max(after, 0); ; {
		var some []projection.Version
		if err := rd.Read(ctx, by, func(st *projection.State) { some = st.VersionsAfter(f.Header().ID, after, versionsAtOnce) }); err != nil {
			return nil, err
		}
		for _, of := range some {
			v := api.FunctionVersion{Version: of.Version, Code: of.Code, Lock: of.Lock, Task: of.Task, ModifiedDate: of.Date, ModifiedBy: of.By}
			if len(of.Files) > 0 {
				v.Files = &of.Files
			}
			raw, err := json.Marshal(v)
			if err != nil {
				return nil, api.Errorf(api.Internal, "", "the response cannot be written: %v", err)
			}
			if size += len(raw); size > api.PageBytesMax && len(answer.Versions) > 0 {
				answer.Next = strconv.Itoa(after)
				return answer, nil
			}
			if v.Version != after+1 {
				answer.HistorySince = rd.beginning().shortens(0)
			}
			answer.Versions, after = append(answer.Versions, v), v.Version
		}
		if len(some) < versionsAtOnce {
			return answer, nil
		}
	}
}
