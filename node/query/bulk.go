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
	Count int        // an estimate beyond foundMax: see find
	First []Selected // at most foundMax
}

// Selected is an item or a run, as it was when a bulk change selected it.
type Selected struct {
	ID           string
	Created, Due eventlog.Time // Due is its run_date_time
	Revision     uint64

	isRerunOrCall bool

	// A bulk rerun sorts by these: see sortByOriginal.
	retryOf string
	since   eventlog.Time // see Job.RunSince
	seq     uint64        // of its last event
}

// Add counts a job, and lists it unless the list is full.
func (f *Found) Add(job *projection.Job) {
	if f.Count++; len(f.First) < foundMax {
		f.First = append(f.First, Selected{
			ID: job.ID, Created: job.Created, Due: job.RunDateTime, Revision: uint64(job.Revision),
			retryOf: job.RetryOf, since: job.RunSince(), seq: job.Seq, isRerunOrCall: job.RetryOf != "" || job.Caller != "",
		})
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
// The jobs lack Live.
func (rd *Reader) EachQueued(ctx context.Context, by Caller, in api.ItemFilter, dryRun bool, see func(*projection.Job) bool) (found Found, _ error) {
	in.Status = api.Queued
	s, err := rd.selectItems(ctx, by, in)
	if err != nil {
		return found, err
	}
	err = rd.query(ctx, by, func(v *snapshot) { found = v.find(s, v.newestFirst(s, projection.Cursor{}), dryRun, see) })
	return found, err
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
		if e := v.latestRetry(of); e != nil {
			latest = e.RunID()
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
	if err != nil {
		return found, nil, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		runs := f.in(v).only(open()...)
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

// Repeatable finds the runs that a run.retry_many repeats, in the order of their originals, as of the commit until. left counts those that
// it leaves out, except the runs that its own batch repeats. A run must still need attention, unless the request
// names a status or the run itself. No filter selects a run that its caller may call again.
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
		f.upTo, f.repeatedLater = until, map[string]bool{}
		for e := range v.all(selection{runs: true}.ofBatch(batch)) {
			f.repeatedLater[e.RetryOf] = true
		}
		needed, lastRepeated := map[string]bool{}, ""
		if !exact {
			v.unresolved(f, func(e *projection.Entry) { needed[e.ID] = true })
		}
		selected := f.in(v)
		callers := &callers{v: v, selected: selected, until: until, known: map[string]bool{}}
		others := v.successors()
		for _, e := range v.oldestFirst(selected) {
			switch {
			case e.Seq > until, f.repeatedLater[e.RunID()]:
			case e.Repeated:
				left.Repeated, lastRepeated = left.Repeated+1, e.RunID()
			case e.Caller == "" && len(others.of(e)) > 0:
				left.Repeated++
			case !exists(e):
				left.Deleted++
			case !exact && !needed[e.ID], e.Try && v.Job(e.ID).Live.Draft != nil:
				left.Settled++
			case callers.own(&e.Job):
				left.Called++
			default:
				found.Add(&e.Job)
			}
		}

		v.sortByOriginal(found.First)

		left.HistorySince = v.historySince(selected)
		if latest := v.latestRetry(lastRepeated); latest != nil && latest.Batch != 0 {
			left.RepeatedBatch = FormatBatch(latest.Batch)
		}
	})
	return found, left, err
}

// sortByOriginal gives a rerun the place of its first original. Runs with the same time go by their ends, which tell their order
// in the queue of a key.
func (v *snapshot) sortByOriginal(runs []Selected) {
	for n := range runs {
		for run := &runs[n]; run.retryOf != ""; {
			original := v.keptRun(run.retryOf)
			if original == nil { // it has ended before all runs that history has
				run.since = 0
				break
			}

			run.retryOf = original.RetryOf
			run.since = original.RunSince()
			run.seq = original.Seq
		}
	}

	slices.SortStableFunc(runs, func(a, b Selected) int { return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.seq, b.seq)) })
}

func (v *snapshot) latestRetry(of string) *projection.Entry {
	return first(v.newestFirst(selection{runs: true, scope: new(projection.OfRetry(of))}, projection.Cursor{}))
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
	for _, id := range st.UsersWithSuccessors() {
		known[id] = true
	}
	return func(e *projection.Entry) bool {
		return known[e.Target] && (known[e.Runner] || !access.OperatesFor(caller, e.Runner))
	}
}
