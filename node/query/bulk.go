package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// foundMax is how many jobs are listed for a bulk change. One request has no time for more, and 10,000,000 would fill the memory.
const foundMax = 100_000

// Found are the jobs that a bulk change selects.
type Found struct {
	Count int        // an estimate beyond foundMax: see find
	First []Selected // at most foundMax
}

// Selected is an item or a run, as it was when a bulk change selected it.
type Selected struct {
	ID           string
	Created, Due eventlog.Time // Due is its run_date_time
	Revision     uint64
}

// Add counts a job, and lists it unless the list is full.
func (f *Found) Add(job *projection.Job) {
	if f.Count++; len(f.First) < foundMax {
		f.First = append(f.First, Selected{ID: job.ID, Created: job.Created, Due: job.RunDateTime, Revision: uint64(job.Revision)})
	}
}

// find lists the jobs of a selection that see accepts, and stops after foundMax of them. The kept counts then tell how
// many are unread. If they cannot, Count is foundMax+1, except in a dry run: a person confirms that number, so it reads on.
func (v *snapshot) find(s selection, of ordered, dryRun bool, see func(*projection.Job) bool) (found Found) {
	read := 0
	for _, e := range of {
		if read++; see(&e.Job) {
			found.Add(&e.Job)
		}
		switch {
		case found.Count <= foundMax:
		case s.isCounted():
			found.Count += v.count(s) - read
			return found
		case !dryRun:
			return found
		}
	}
	return found
}

// EachQueued calls see for the queued items that match a filter, the newest first, and returns those that see accepts.
// The jobs lack Live. zone reads the item's time zone, and works only during that call of see.
func (rd *Reader) EachQueued(ctx context.Context, by Caller, in api.ItemFilter, dryRun bool, see func(job *projection.Job, zone func() string) bool) (found Found, _ error) {
	in.Status = api.Queued
	s, err := rd.selectItems(ctx, by, in)
	if err == nil {
		s, err = rd.withoutAbortReports(ctx, by, s)
	}
	if err != nil {
		return found, err
	}

	err = rd.query(ctx, by, func(v *snapshot) {
		found = v.find(s, v.newestFirst(s, projection.Cursor{}), dryRun, func(job *projection.Job) bool {
			return see(job, func() string { return v.Job(job.ID).Live.TimeZone })
		})
	})
	return found, err
}

// withoutAbortReports spares the jobs of each eventlog.Task.OnAbort, unless the selection names them or their function.
// Otherwise a second "cancel all" would hide the first one from the application.
func (rd *Reader) withoutAbortReports(ctx context.Context, by Caller, s selection) (selection, error) {
	if s.target != "" || s.ids != nil || s.key != "" { // reports have no key
		return s, nil
	}

	handlers := map[string]bool{}
	err := rd.Read(ctx, by, func(st *projection.State) {
		for _, r := range st.Records(eventlog.EntityFunction) {
			if handler := st.FunctionByRef(r.(*projection.Function).Task.OnAbort, false); handler != nil {
				handlers[handler.ID] = true
			}
		}
	})
	if len(handlers) == 0 {
		return s, err
	}
	return s.that(func(e *projection.Entry) bool { return !handlers[e.Target] }), err
}

// CountOpenRuns counts the open runs that fit a filter of items and are no queued items. It is bounded as find is.
func (rd *Reader) CountOpenRuns(ctx context.Context, by Caller, in api.ItemFilter) (n int, _ error) {
	s, err := rd.selectItems(ctx, by, in)
	if err != nil {
		return 0, err
	}
	s.runs = true
	err = rd.query(ctx, by, func(v *snapshot) {
		for _, part := range []selection{s.only(projection.Processing), s.only(projection.Queued).withoutItems()} {
			n += v.find(part, v.oldestFirst(part), false, func(*projection.Job) bool { return true }).Count
		}
	})
	return n, err
}

// CountPinned counts the waiting runs of a function or an automation that keep another version of it.
func (rd *Reader) CountPinned(ctx context.Context, by Caller, target string, version int) (int, error) {
	return rd.count(ctx, by, selection{runs: true, target: target, waits: true}.that(func(e *projection.Entry) bool {
		return e.Pinned != version && e.Pinned != eventlog.DraftVersion
	}))
}

func (rd *Reader) count(ctx context.Context, by Caller, s selection) (n int, err error) {
	err = rd.query(ctx, by, func(v *snapshot) { n = v.count(s) })
	return n, err
}

// LatestRetry returns the newest run that repeats a run, or the one that has done its work since.
func (rd *Reader) LatestRetry(ctx context.Context, by Caller, of string) (*api.Run, error) {
	latest := ""
	if err := rd.query(ctx, by, func(v *snapshot) {
		if e := v.latestRetry(of); e != nil {
			latest = cmp.Or(v.works().of(e).SuccessFor(of).ID, e.RunID())
		}
	}); err != nil {
		return nil, err
	}
	return rd.Run(ctx, by, latest)
}

// OpenRuns finds the open runs that match a filter, and the items that have not begun, the oldest first. running are
// the ids of the runs that are Processing. It leaves out the jobs that covers rejects.
func (rd *Reader) OpenRuns(ctx context.Context, by Caller, in api.CancelRuns, covers func(*projection.Job) bool) (found Found, running []string, _ error) {
	f, err := rd.selectRuns(ctx, by, in.RunList)
	if err == nil && in.IDs != nil {
		f.all, err = f.all.withIDs(*in.IDs, eventlog.PrefixRun)
	}
	pool, _ := parsePool(in.Pool) // selectRuns has checked it
	if err == nil && !pool.hasReports() {
		f.all, err = rd.withoutAbortReports(ctx, by, f.all)
	}
	if err != nil {
		return found, nil, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		runs := f.in(v).only(open()...)
		runs.unstarted = nil // the items come below
		items := runs
		items.runs = false
		kinds := []selection{items, runs.withoutItems()}
		if in.RunsOnly {
			kinds = []selection{runs}
		}

		for _, kind := range kinds {
			part := v.find(kind, v.oldestFirst(kind), in.DryRun, func(job *projection.Job) bool {
				covered := covers(job)
				if covered && job.Status == projection.Processing {
					running = append(running, job.RunID())
				}
				return covered
			})
			found = Found{Count: found.Count + part.Count, First: append(found.First, part.First...)}
		}
	})
	slices.SortFunc(found.First, func(a, b Selected) int { return cmp.Or(cmp.Compare(a.Created, b.Created), cmp.Compare(a.ID, b.ID)) })
	found.First = found.First[:min(len(found.First), foundMax)]
	return found, running, err
}
