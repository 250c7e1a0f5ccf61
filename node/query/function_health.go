package query

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

const healthPeriodDefault = 24 * time.Hour

// periodTallies counts the runs of one function.
type periodTallies struct{ current, previous tally }

// Health answers function.health with one scan over both periods.
func (rd *Reader) Health(ctx context.Context, by Caller, in api.HealthInput) (any, error) {
	view, err := newHealthView(in, time.Now())
	if err != nil {
		return nil, err
	}

	allowed, err := rd.allowedTargets(ctx, by)
	if err != nil {
		return nil, err
	}

	var tallies map[string]*periodTallies
	err = rd.query(ctx, by, func(v *snapshot) {
		from := max(view.Since-(view.Until-view.Since), 1)
		view.HistorySince = v.begins.shortens(from)

		// A part of the period before would look like fewer runs, so it counts whole or not at all.
		if view.HistorySince == 0 {
			view.PreviousSince = from
		} else {
			view.Since = max(view.Since, view.HistorySince)
			from = view.Since
		}

		tallies = v.tallyByTarget(selection{runs: true, allowed: allowed}, from, view.Since, in.Cursor)
	})
	if err != nil {
		return nil, err
	}

	ids := slices.Sorted(maps.Keys(tallies))
	var functions []eventlog.Ref
	err = rd.Read(ctx, by, func(st *projection.State) { functions = existingFunctions(st, ids, api.PageMax+1) })
	if len(functions) > api.PageMax {
		functions = functions[:api.PageMax]
		view.Next = functions[api.PageMax-1].ID
	}

	for _, f := range functions {
		row := api.HealthRow{Function: f, Current: tallies[f.ID].current.health()}
		if view.PreviousSince != 0 {
			row.Previous = new(tallies[f.ID].previous.health())
		}
		view.Functions = append(view.Functions, row)
	}
	return view, err
}

// newHealthView checks a request, and returns a response with its period.
func newHealthView(in api.HealthInput, now time.Time) (view api.HealthView, err error) {
	view.Since = eventlog.TimeOf(now.Add(-healthPeriodDefault))
	view.Until = eventlog.TimeOf(now)
	view.Functions = []api.HealthRow{}

	if in.Cursor != "" && !strings.HasPrefix(in.Cursor, eventlog.PrefixFunction) {
		return view, api.Errorf(api.Invalid, "cursor", "cursor is not from function.health: pass the next of its previous response")
	}
	if in.Since == "" {
		return view, nil
	}

	view.Since, err = command.ParseTime("since", in.Since)
	if err == nil && view.Since >= view.Until {
		err = api.Errorf(api.Invalid, "since", "since is in the future: give a time in the past")
	}
	return view, err
}

// tallyByTarget counts the runs that ended since from, apart for those before split. It leaves out targets up to the id after.
func (v *snapshot) tallyByTarget(runs selection, from, split eventlog.Time, after string) map[string]*periodTallies {
	tallies := map[string]*periodTallies{}

	for e := range v.all(runs.inStats().endedIn(period{from: from})) {
		if e.Target <= after {
			continue
		}

		t := tallies[e.Target]
		if t == nil {
			t = &periodTallies{tally{took: map[uint32]int{}}, tally{took: map[uint32]int{}}}
			tallies[e.Target] = t
		}

		if e.End().Time >= split {
			t.current.add(e)
		} else {
			t.previous.add(e)
		}
	}

	return tallies
}

// existingFunctions leaves out the ids of automations and of deleted functions.
func existingFunctions(st *projection.State, ids []string, limit int) (refs []eventlog.Ref) {
	for _, id := range ids {
		if f := st.Find(eventlog.EntityFunction, id); f != nil && len(refs) < limit {
			refs = append(refs, eventlog.Ref{ID: id, Name: f.Header().Name})
		}
	}
	return refs
}

func (t *tally) health() api.HealthSum {
	return api.HealthSum{Runs: t.Completed + t.Failed, Failed: t.Failed, MedianMS: t.percentile(50), P95MS: t.percentile(95)}
}
