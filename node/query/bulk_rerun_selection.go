package query

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// This file decides which runs a run.retry_many reruns.

// readBatch returns the runs that the request's id has rerun. It counts those for which the request is a duplicate.
func (b *Reruns) readBatch(v *snapshot) map[string]bool {
	oldest := eventlog.TimeOf(time.Now().Add(-projection.RequestMemory))

	originals := map[string]bool{}
	for e := range v.all(selection{runs: true}.ofBatch(b.batch)) {
		originals[strings.Clone(e.RetryOf)] = true
		if e.RunSince() >= oldest {
			b.counts.Retried++
		}
	}
	return originals
}

// selectFrom lists the runs, and returns their users.
func (b *Reruns) selectFrom(v *snapshot, of *callers) (runners map[string]bool) {
	f := b.filter
	f.repeatedLater = b.readBatch(v)

	runners = map[string]bool{}
	lastRepeated := ""
	consider := func(e *projection.Entry) {
		if !f.covers(e) || f.repeatedLater[e.RunID()] {
			return
		}
		if e.Repeated {
			lastRepeated = e.RunID()
		}
		if row, isNeeded := b.consider(v, of, e); isNeeded {
			runners[e.Runner] = true
			b.add(e, row)
		}
	}

	selected := of.selected
	byChord := sync.OnceValue(func() map[string][]*projection.Entry { return v.membersByChord(v.unresolved(f)) })
	for _, e := range v.oldestFirst(selected) {
		chord := ""
		if !b.exact && selected.allowed == nil {
			chord = v.chords().keyOf(&e.Job)
		}

		switch {
		case chord == "" || !v.needsAttention(f, e):
			consider(e)
		case len(byChord()[chord]) > 0:
			b.chords++
			for _, member := range byChord()[chord] {
				if !selected.has(member) {
					consider(member)
				}
			}
		case v.mustFail(v.Job(e.ID), chord):
			b.stuckChords++
		default:
			consider(e)
		}
	}

	// Runs with the same time go by their ends, which tell their order in the queue of a key.
	slices.SortStableFunc(b.waiting, func(x, y rerun) int { return cmp.Or(cmp.Compare(x.since, y.since), cmp.Compare(x.seq, y.seq)) })

	b.counts.HistorySince = v.historySince(selected)
	b.noteRepeated(v, lastRepeated)
	return runners
}

func (b *Reruns) noteRepeated(v *snapshot, run string) {
	if latest := v.latestRetry(run); latest != nil && latest.Batch != 0 {
		b.counts.RepeatedBatch = FormatBatch(latest.Batch)
	}
}

// consider says whether a run needs its rerun, or counts why it is left out.
func (b *Reruns) consider(v *snapshot, of *callers, e *projection.Entry) (row work.Row, isNeeded bool) {
	if e.Repeated {
		b.counts.Repeated++
		return row, false
	}

	run := e.RunID()
	row = v.works().of(e)
	trigger, _ := work.DueTime(row.ID)

	switch {
	case e.Caller == "" && row.Successor(run).ID != "":
		b.counts.Repeated++
	case !b.exists(e):
		b.counts.Deleted++
	case !b.exact && !v.needsAttention(b.filter, e), row.Settles(run), e.Try && v.Job(e.ID).Live.Draft != nil:
		b.counts.Settled++
	case of.own(e), of.restart(row, b.in.KeepSteps):
		b.counts.Called++
	case !b.exact && trigger != "" && !row.NeedsRun():
		b.succeeded++
	default:
		return row, true
	}
	return row, false
}

func (b *Reruns) add(e *projection.Entry, row work.Row) {
	trigger, _ := work.DueTime(row.ID)
	if trigger != "" && b.runAs != "" && b.runAs != e.Runner {
		b.otherUser++
	}

	if len(b.waiting) == rerunsMax {
		b.others++
		return
	}

	first := row.Runs[0]
	added := rerun{id: strings.Clone(e.ID), created: e.Created, seq: first.Seq} // the id shares its memory with the whole entry
	if first.RetryOf == "" {                                                    // else the first run has ended before all runs that history has
		added.since = first.Created
	}
	b.waiting = append(b.waiting, added)
}

// firstLookMax is how many runs a selection reads whole. With repeat, it only names their doubts.
func (b *Reruns) firstLookMax() int {
	if b.in.Repeat {
		return api.DoubtsMax
	}
	return undoubtedMax
}

// examine reads at most some of the first waiting runs whole, until it has enough that need their rerun. It leaves out the
// others, and names those whose work may be done or obsolete.
func (b *Reruns) examine(v *snapshot, of *callers, most, enough int) (refusal error) {
	var needed []rerun

	read := 0
	for ; read < most && len(needed) < enough && !v.isLate(); read++ {
		var isNeeded bool
		isNeeded, refusal = b.isNeeded(v, of, b.waiting[read].id)
		if refusal != nil {
			break
		}
		if isNeeded {
			needed = append(needed, b.waiting[read])
		}
	}

	b.waiting = b.waiting[read-len(needed):]
	copy(b.waiting, needed)
	return refusal
}

// isNeeded is consider for a run that was selected earlier, with the doubts that only its whole record tells.
func (b *Reruns) isNeeded(v *snapshot, of *callers, id string) (bool, error) {
	job := v.works().Get(eventlog.PrefixRun + eventlog.Suffix(id))
	if job == nil { // it has been pruned
		return false, nil
	}

	if job.Repeated {
		if latest := v.latestRetry(job.RunID()); latest != nil && latest.Batch == b.batch { // stored after its request had given up
			b.counts.Retried++
			return false, nil
		}
		b.noteRepeated(v, job.RunID())
	}

	_, isNeeded := b.consider(v, of, job.Entry())
	switch {
	case !isNeeded, job.Status == projection.Completed && b.in.Repeat: // the request has asked for completed work
		return isNeeded, nil
	case b.ignoresSteps() && samework.HasProgress(job):
		return false, command.ErrFinishedSteps(job.RunID())
	case b.in.Repeat && b.hasLooked:
		return true, nil
	}

	doubts := b.doubtsOf(v, job)
	b.doubts = append(b.doubts, doubts[:min(len(doubts), api.DoubtsMax-len(b.doubts))]...)
	if len(doubts) > 0 && !b.in.Repeat {
		b.counts.Doubtful++
		return false, nil
	}
	return true, nil
}

func (b *Reruns) doubtsOf(v *snapshot, job *projection.Job) []api.Doubt {
	doubts := v.works().doubts(job, b.in.KeepSteps, b.schedules[job.Target])
	if b.in.Restart {
		doubts = samework.AfterRestart(doubts)
	}

	doubts = append(doubts, lostSignals(v.works().of(job.Entry()), v.works().Get, continuedBy(job, b.in.KeepSteps, job.Live.Data))...)
	if doubt := v.chords().doubtOf(job); doubt != "" {
		doubts = append(doubts, api.Doubt{Run: job.RunID(), Reason: doubt})
	}
	if b.in.KeepSteps {
		doubts = append(doubts, handledFailures(v.works().of(job.Entry()), v.works().Get, v.works().store.Job)...)
	}
	return doubts
}

// ignoresSteps says that the request does not say what becomes of finished steps.
func (b *Reruns) ignoresSteps() bool {
	return !b.in.KeepSteps && !b.in.Restart && !b.in.Repeat && !b.in.SkipDoubtful
}

func (b *Reruns) warnings() string {
	var lines []string
	if b.succeeded > 0 {
		lines = append(lines, plural(b.succeeded, "run")+" left out: the due time was done or waived before; to run it again, select by ids or by status, and set repeat")
	}
	if b.chords > 0 {
		lines = append(lines, plural(b.chords, "chord")+" failed: the failed members are rerun, and the last one runs the body")
	}
	if b.stuckChords > 0 {
		lines = append(lines, plural(b.stuckChords, "chord")+" left out, as a rerun would fail again: rerun the unsuccessful members in the family, or send the chord again")
	}
	if b.otherUser > 0 {
		lines = append(lines, fmt.Sprintf("%d of the reruns run as %s and not as their schedule's user, so their due times stay missing: "+
			"an operator can backfill or settle them", b.otherUser, b.runAs))
	}
	return strings.Join(lines, "\n")
}

func schedulesByTarget(st *projection.State) map[string][]*projection.Trigger {
	schedules := map[string][]*projection.Trigger{}
	for t := range st.Triggers {
		schedules[t.Target()] = append(schedules[t.Target()], new(t.Copy()))
	}
	return schedules
}

func (v *snapshot) latestRetry(of string) *projection.Entry {
	return first(v.newestFirst(selection{runs: true, scope: new(projection.OfRetry(of))}, projection.Cursor{}))
}

// references returns a function that reports whether the function and the user of a run still exist. The user does not
// matter if the request names another.
func references(st *projection.State, namesUser bool) func(*projection.Entry) bool {
	known := map[string]bool{}
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation, eventlog.EntityUser} {
		for _, found := range st.Records(entity) {
			known[found.Header().ID] = true
		}
	}
	for _, id := range st.UsersWithSuccessors() {
		known[id] = true
	}
	return func(e *projection.Entry) bool {
		return known[e.Target] && (known[e.Runner] || namesUser)
	}
}
