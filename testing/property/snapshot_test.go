package property

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// checkSnapshot compares each index of a snapshot with a plain filter over all jobs.
func checkSnapshot(t *rapid.T, v *projection.Snapshot, jobs []*projection.Job, log []eventlog.Message) error {
	for _, job := range jobs {
		if got := v.Job(job.ID); !bytes.Equal(encoded(got), encoded(job)) {
			return fmt.Errorf("the snapshot has the job %q, want %q", encoded(got), encoded(job))
		}
	}
	for _, l := range listsOf(jobs) {
		if err := cmp.Or(l.check(v, projection.Range{}), l.check(v, l.drawRange(t))); err != nil {
			return err
		}
	}
	return cmp.Or(checkKeys(v, jobs), checkCounts(v, jobs), checkMoves(v, log, uint64(rapid.IntRange(0, len(log)).Draw(t, "moved since"))))
}

// list has all jobs of one order and scope.
type list struct {
	order projection.Order
	scope projection.Scope
	jobs  []*projection.Job
}

// listsOf returns each list that has a job, and the three without a scope.
func listsOf(jobs []*projection.Job) []*list {
	all := []*list{{order: projection.ItemsByCreation}, {order: projection.ItemsByDue}, {order: projection.RunsByStart}}
	for _, job := range jobs {
		add := func(order projection.Order, scope projection.Scope, applies bool) {
			n := slices.IndexFunc(all, func(l *list) bool { return l.order == order && l.scope == scope })
			if applies && n < 0 {
				all = append(all, &list{order, scope, []*projection.Job{job}})
			} else if applies {
				all[n].jobs = append(all[n].jobs, job)
			}
		}
		item, run := job.Kind == projection.KindItem, job.Kind != projection.KindItem || job.FirstClaimed != 0
		for order, applies := range map[projection.Order]bool{projection.ItemsByCreation: item, projection.RunsByStart: run} {
			add(order, projection.Scope{}, applies)
			add(order, projection.OfTarget(job.Target), applies)
			add(order, projection.OfRule(job.Rule), applies && job.Rule != "")
		}
		add(projection.ItemsByDue, projection.Scope{}, item)
		add(projection.RunsByStart, projection.OfTrigger(job.Trigger), job.Trigger != "")
		add(projection.RunsByStart, projection.OfCaller(job.Caller), job.Caller != "")
		add(projection.RunsByStart, projection.OfRetry(job.RetryOf), job.RetryOf != "")
		add(projection.RunsByStart, projection.OfBatch(job.Batch), job.RetryOf != "")
	}
	slices.SortStableFunc(all, func(a, b *list) int { return cmp.Compare(a.order, b.order) }) // the draws must not depend on a map
	return all
}

// place is where a job stands in the list.
func (l *list) place(job *projection.Job) projection.Cursor {
	switch {
	case l.order == projection.ItemsByDue:
		return projection.Cursor{Time: job.RunDateTime, ID: job.ID}
	case l.order == projection.RunsByStart && job.Kind == projection.KindItem:
		return projection.Cursor{Time: job.FirstClaimed, ID: job.ID}
	}
	return projection.Cursor{Time: job.Created, ID: job.ID}
}

// drawRange draws a direction, statuses, and bounds at or beside jobs of the list.
func (l *list) drawRange(t *rapid.T) projection.Range {
	bounds := []projection.Cursor{{}}
	for _, job := range l.jobs {
		at := l.place(job)
		bounds = append(bounds, projection.Cursor{}, at, projection.Cursor{Time: at.Time}, projection.Cursor{Time: at.Time + 1})
	}
	r := projection.Range{Ascending: rapid.Bool().Draw(t, "ascending"), From: rapid.SampledFrom(bounds).Draw(t, "from"), To: rapid.SampledFrom(bounds).Draw(t, "to")}
	without := rapid.IntRange(0, 30).Draw(t, "a bit for each status that is left out")
	for status := projection.Queued; status <= projection.Canceled; status++ {
		if without>>status&1 == 0 {
			r.Statuses = append(r.Statuses, status)
		}
	}
	return r
}

// check compares a range of the list with a scan.
func (l *list) check(v *projection.Snapshot, r projection.Range) error {
	r.Order, r.Scope = l.order, l.scope
	want := slices.DeleteFunc(slices.Clone(l.jobs), func(job *projection.Job) bool {
		at, none := l.place(job), projection.Cursor{}
		return r.Statuses != nil && !slices.Contains(r.Statuses, job.Status) || r.From != none && at.Compare(r.From) < 0 || r.To != none && at.Compare(r.To) >= 0
	})
	slices.SortFunc(want, func(a, b *projection.Job) int { return l.place(a).Compare(l.place(b)) })
	if !r.Ascending {
		slices.Reverse(want)
	}
	if err := sameEntries(v.Scan(r), want); err != nil {
		return fmt.Errorf("the list %+v: %w", r, err)
	}
	return nil
}

// sameEntries compares the rows of an index with the jobs that it must have.
func sameEntries(entries iter.Seq[*projection.Entry], jobs []*projection.Job) error {
	var got, want []projection.Entry
	for e := range entries {
		got = append(got, *e)
	}
	for _, job := range jobs {
		e := *job.Entry() // for its unexported fields
		e.Job = *job
		e.Due = job.Live.Due
		e.Modified = job.End().Time
		e.Waits = job.Waiting() != nil
		e.Pinned = job.Pinned()
		e.Pool = poolOf(job)
		e.DueTime = 0
		if job.Trigger != "" && (job.Backfill || !job.Live.Manual) {
			e.DueTime = cmp.Or(job.Live.FirstDue, job.RunDateTime)
		}
		e.Live, e.Counts = nil, nil
		e.Arrival = 0
		e.Request = 0
		want = append(want, e)
	}
	if !slices.Equal(got, want) {
		return fmt.Errorf("the index has %+v, want %+v", got, want)
	}
	return nil
}

// poolOf is the pool of a job's last claim, or else the one that it has chosen.
func poolOf(job *projection.Job) string {
	if run := job.Live.Run; run != nil && run.Pool != "" && job.Status != projection.Queued {
		return run.Pool
	}
	return job.Live.Pool
}

// checkKeys searches for each beginning of each key.
func checkKeys(v *projection.Snapshot, jobs []*projection.Job) error {
	keyed := slices.DeleteFunc(slices.Clone(jobs), func(job *projection.Job) bool { return job.Key == "" })
	slices.SortFunc(keyed, func(a, b *projection.Job) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.ID, b.ID)) })
	prefixes := set{"": true, "unknown": true}
	for _, job := range keyed {
		for n := range len(job.Key) {
			prefixes[job.Key[:n+1]] = true
		}
	}
	for _, prefix := range prefixes.sorted() {
		want := slices.DeleteFunc(slices.Clone(keyed), func(job *projection.Job) bool { return !strings.HasPrefix(job.Key, prefix) })
		if err := sameEntries(v.WithKey(prefix), want); err != nil {
			return fmt.Errorf("the keys that begin with %q: %w", prefix, err)
		}
	}
	return nil
}

func checkCounts(v *projection.Snapshot, jobs []*projection.Job) error {
	want := map[projection.Group]int{}
	for _, job := range jobs {
		item := job.Kind == projection.KindItem
		group := projection.Group{
			Status: job.Status, Item: item, Run: !item || job.FirstClaimed != 0, Waits: job.Waiting() != nil, Target: job.Target, Runner: job.Runner, Rule: job.Rule,
			Retries: job.WaitsForRetry(),
		}
		if !job.Status.Final() {
			group.Pool = poolOf(job)
		}
		want[group]++
	}
	if got := maps.Collect(v.Counts()); !maps.Equal(got, want) {
		return fmt.Errorf("the counts are %v, want %v", got, want)
	}
	return nil
}

// checkMoves finds in the log the items whose time has changed after a sequence.
func checkMoves(v *projection.Snapshot, log []eventlog.Message, since uint64) error {
	due, want := map[string]eventlog.Time{}, map[string]eventlog.Time{}
	for _, m := range log {
		events, err := eventlog.Decode(m.Body)
		if err != nil {
			return err
		}
		for _, e := range events {
			was, known := due[e.Subject]
			spec := eventlog.ItemSpec{RunDateTime: was}
			switch d := e.Data.(type) {
			case *eventlog.ItemCreated:
				due[e.Subject] = d.RunDateTime
			case *eventlog.Updated:
				if !known || d.Apply(&spec) != nil || spec.RunDateTime == was {
					continue
				}
				due[e.Subject] = spec.RunDateTime
				if _, again := want[e.Subject]; !again && m.Seq > since {
					want[e.Subject] = was
				}
			}
		}
	}
	if got, complete := v.MovedSince(since, math.MaxInt); !complete || !maps.Equal(got, want) {
		return fmt.Errorf("the items that have moved since %d are %v, complete: %v, want %v", since, got, complete, want)
	}
	if got, complete := v.MovedSince(since, 1); len(got) > 1 || complete && len(want) > 1 {
		return fmt.Errorf("the first move since %d is %v, complete: %v, of %v", since, got, complete, want)
	}
	return nil
}
