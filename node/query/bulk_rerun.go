package query

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/internal/work"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Repeatable finds the runs that a run.retry_many repeats, in the order of their work, as of the commit until. left counts those that
// it leaves out, except the runs that its own batch repeats. A run must still need attention, unless the request
// names a status or the run itself. No filter selects a run that its caller may call again.
func (rd *Reader) Repeatable(ctx context.Context, by Caller, in api.RetryMany, until, batch uint64) (found Found, left api.RetriedMany, _ error) {
	b := &bulkRerun{exact: in.Status != "" || in.IDs != nil, needed: map[string]bool{}}
	in.Status = cmp.Or(in.Status, api.Failed)
	f, err := rd.selectRuns(ctx, by, in.RunList)
	if err == nil {
		f.all, err = f.all.withIDs(in.IDs, eventlog.PrefixRun)
	}
	if err != nil {
		return found, left, err
	}

	err = rd.Read(ctx, by, func(st *projection.State) {
		b.user = st.UserByRef(by.User, true)
		b.exists = references(st, by.User)
		b.doubts = newBulkDoubts(st, in)
		f.resolutions = resolutions(st)
	})
	if err != nil {
		return found, left, err
	}

	f.upTo = until
	err = rd.query(ctx, by, func(v *snapshot) { b.selectFrom(ctx, v, f, batch) })
	return b.found, b.left, err
}

// bulkRerun is one search of Repeatable.
type bulkRerun struct {
	user    *projection.User
	exact   bool            // the runs may need no attention
	needed  map[string]bool // else, those that do
	exists  func(*projection.Entry) bool
	callers *callers
	doubts  *bulkDoubts

	found        Found
	left         api.RetriedMany
	lastRepeated string
}

func (b *bulkRerun) selectFrom(ctx context.Context, v *snapshot, f *runFilter, batch uint64) {
	f.repeatedLater = map[string]bool{}
	for e := range v.all(selection{runs: true}.ofBatch(batch)) {
		f.repeatedLater[e.RetryOf] = true
	}
	if !b.exact {
		v.unresolved(f, func(e *projection.Entry) { b.needed[e.ID] = true })
	}

	selected := f.in(v)
	b.callers = &callers{v: v, selected: selected, until: f.upTo, known: map[string]bool{}}
	for _, e := range v.oldestFirst(selected) {
		if e.Seq <= f.upTo && !f.repeatedLater[e.RunID()] {
			b.consider(ctx, v, e)
		}
	}

	// Runs with the same time go by their ends, which tell their order in the queue of a key.
	slices.SortStableFunc(b.found.First, func(x, y Selected) int { return cmp.Or(cmp.Compare(x.since, y.since), cmp.Compare(x.seq, y.seq)) })

	b.doubts.addTo(&b.left)
	b.left.HistorySince = v.historySince(selected)
	if latest := v.latestRetry(b.lastRepeated); latest != nil && latest.Batch != 0 {
		b.left.RepeatedBatch = FormatBatch(latest.Batch)
	}
}

// consider selects a run, or counts why it is left out.
func (b *bulkRerun) consider(ctx context.Context, v *snapshot, e *projection.Entry) {
	run := e.RunID()
	if e.Repeated {
		b.left.Repeated++
		b.lastRepeated = run
		return
	}

	switch row := v.works().of(e); {
	case e.Caller == "" && row.Successor(run).ID != "":
		b.left.Repeated++
	case !b.exists(e):
		b.left.Deleted++
	case !b.exact && !b.needed[e.ID], row.Settles(run), e.Try && v.Job(e.ID).Live.Draft != nil:
		b.left.Settled++
	case b.callers.own(&e.Job):
		b.left.Called++
	case b.doubts.skips(ctx, v.works(), e):
		b.left.Doubtful++
	default:
		b.add(e, row)
	}
}

func (b *bulkRerun) add(e *projection.Entry, row work.Row) {
	trigger, _ := work.DueTime(row.ID)
	if trigger != "" && (row.Run(e.ID).OtherUser || !access.OperatesFor(b.user, e.Runner)) {
		b.doubts.otherUser++
	}

	b.found.Add(&e.Job)
	if b.found.Count > len(b.found.First) {
		return
	}

	first := row.Runs[0]
	added := &b.found.First[b.found.Count-1]
	added.seq = first.Seq
	if !first.Rerun || first.ID == row.ID { // else the first run has ended before all runs that history has
		added.since = first.Created
	}
}

// Superseded returns the ids of the selected runs that have a successor now.
//
// Deprecated: command.Call checks that for Once.
func (rd *Reader) Superseded(ctx context.Context, by Caller, selected []Selected) (map[string]bool, error) {
	superseded := map[string]bool{}
	err := rd.query(ctx, by, func(v *snapshot) {
		for _, run := range selected {
			if job := v.Job(run.ID); job != nil && (job.RetryOf != "" || job.Caller != "") {
				superseded[run.ID] = v.works().Work(job).Successor(job.ID).ID != ""
			}
		}
	})
	return superseded, err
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
