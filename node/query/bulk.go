package query

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// foundMax is how many jobs are listed for a bulk change. One request has no time for more, and 10,000,000 would fill the memory.
const foundMax = 100_000

// Found are the jobs that a bulk change selects.
type Found struct {
	Count int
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

// EachQueued calls see for the queued items that match a filter, the newest first, and returns those that see accepts.
// The jobs lack Live.
func (rd *Reader) EachQueued(ctx context.Context, by Caller, in api.ItemFilter, see func(*projection.Job) bool) (found Found, _ error) {
	in.Status = api.Queued
	s, err := rd.selectItems(ctx, by, in)
	if err != nil {
		return found, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		for _, e := range v.newestFirst(s, projection.Cursor{}) {
			if see(&e.Job) {
				found.Add(&e.Job)
			}
		}
	})
	return found, err
}

// CountOpenRuns counts the open runs that fit a filter of items and are no queued items.
func (rd *Reader) CountOpenRuns(ctx context.Context, by Caller, in api.ItemFilter) (int, error) {
	s, err := rd.selectItems(ctx, by, in)
	if err != nil {
		return 0, err
	}
	s.runs = true
	return rd.count(ctx, by, s.only(open()...).that(func(e *projection.Entry) bool {
		return e.Status == projection.Processing || e.Kind != projection.KindItem
	}))
}

// CountPinned counts the waiting runs of a function or an automation that keep another version of it.
func (rd *Reader) CountPinned(ctx context.Context, by Caller, target string, version int) (int, error) {
	return rd.count(ctx, by, selection{runs: true, target: target, waits: true}.that(func(e *projection.Entry) bool { return e.Pinned != version }))
}

// CountBatch counts the runs that a run.retry_many has made while its id counts as a repetition.
func (rd *Reader) CountBatch(ctx context.Context, by Caller, batch uint64) (int, error) {
	oldest := eventlog.TimeOf(time.Now().Add(-projection.RequestMemory))
	return rd.count(ctx, by, selection{runs: true}.ofBatch(batch).startedIn(period{from: oldest}))
}

func (rd *Reader) count(ctx context.Context, by Caller, s selection) (n int, err error) {
	err = rd.query(ctx, by, func(v *snapshot) { n = v.count(s) })
	return n, err
}

// LatestRetry returns the newest run that repeats a run.
func (rd *Reader) LatestRetry(ctx context.Context, by Caller, of string) (*api.Run, error) {
	latest := ""
	if err := rd.query(ctx, by, func(v *snapshot) {
		if e := first(v.newestFirst(selection{runs: true}.retriesOf(of), projection.Cursor{})); e != nil {
			latest = e.RunID()
		}
	}); err != nil {
		return nil, err
	}
	return rd.Run(ctx, by, latest)
}

// OpenRuns finds the open runs that match a filter, and the items that have not begun, the oldest first. running are
// the ids of the runs that are Processing. It leaves out what was created after createdBy, unless that is 0.
func (rd *Reader) OpenRuns(ctx context.Context, by Caller, in api.RunList, createdBy eventlog.Time) (found Found, running []string, _ error) {
	f, err := rd.selectRuns(ctx, by, in)
	if err != nil {
		return found, nil, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		s := f.in(v, 0).only(open()...).that(func(e *projection.Entry) bool { return createdBy == 0 || e.Created <= createdBy })
		others, items := s.that(func(e *projection.Entry) bool { return e.Kind != projection.KindItem }), s
		items.runs = false
		for _, kind := range []selection{items, others} {
			var part Found
			for _, e := range v.oldestFirst(kind) {
				if part.Add(&e.Job); e.Status == projection.Processing {
					running = append(running, e.RunID())
				}
			}
			found = Found{Count: found.Count + part.Count, First: append(found.First, part.First...)}
		}
	})
	slices.SortFunc(found.First, func(a, b Selected) int { return cmp.Or(cmp.Compare(a.Created, b.Created), cmp.Compare(a.ID, b.ID)) })
	found.First = found.First[:min(len(found.First), foundMax)]
	return found, running, err
}

// Repeatable finds the runs that a run.retry_many repeats, the oldest first, as of the commit until. left counts those that
// it leaves out, except the runs that its own batch repeats. A run must still need attention, unless the request
// names a status or the run itself.
func (rd *Reader) Repeatable(ctx context.Context, by Caller, in api.RetryMany, until, batch uint64) (found Found, left api.RetriedMany, _ error) {
	exact := in.Status != "" || in.IDs != nil
	in.Status = cmp.Or(in.Status, api.Failed)
	f, err := rd.selectRuns(ctx, by, in.RunList)
	if err == nil {
		f.all, err = f.all.withIDs(in.IDs, eventlog.PrefixRun)
	}
	if err != nil {
		return found, left, err
	}
	var exists func(*projection.Entry) bool
	if err := rd.Read(ctx, by, func(st *projection.State) { exists, f.resolutions = references(st, by.User), resolutions(st) }); err != nil {
		return found, left, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		needed := map[string]bool{}
		if !exact {
			v.unresolved(f.resolutions, f.since, until, func(e *projection.Entry) { needed[e.ID] = true })
		}
		for _, e := range v.oldestFirst(f.in(v, until)) {
			switch {
			case e.Seq > until:
			case e.Repeated:
				if in := v.batchThatRepeats(e.RunID(), batch); in != batch {
					left.Repeated, left.RepeatedBatch = left.Repeated+1, FormatBatch(in)
				}
			case !exists(e):
				left.Deleted++
			case !exact && !needed[e.ID]:
				left.Settled++
			default:
				found.Add(&e.Job)
			}
		}
	})
	return found, left, err
}

// batchThatRepeats returns own if that batch repeats a run, and else the batch of its latest repetition.
func (v *snapshot) batchThatRepeats(run string, own uint64) (batch uint64) {
	for e := range v.Scan(projection.Range{Order: projection.RunsByStart, Scope: projection.OfRetry(run)}) {
		if batch == 0 || e.Batch == own {
			batch = e.Batch
		}
	}
	return batch
}

// references returns a function that reports whether the function and the user of a run still exist. A caller who may
// not act for that user repeats the run as themselves, so the user does not matter.
func references(st *projection.State, user string) func(*projection.Entry) bool {
	caller, known := st.UserByRef(user, true), map[string]bool{}
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation, eventlog.EntityUser} {
		for _, found := range st.Records(entity) {
			known[found.Header().ID] = true
		}
	}
	return func(e *projection.Entry) bool {
		return known[e.Target] && (known[e.Runner] || !access.ActsFor(caller, e.Runner))
	}
}
