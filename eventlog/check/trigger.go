package check

import (
	"maps"
	"slices"
	"time"
)

// The statuses of a trigger.
const (
	active  = "active"
	paused  = "paused"
	deleted = "deleted"
)

// changed is the reason for a skip before an update of the schedule.
const changed = "changed"

// openRunsMax is how many runs of a trigger may be open.
const openRunsMax = 500

// Values of overlap and of catch_up.
const (
	catchUpAll   = "all"
	overlapAllow = "allow"
	overlapSkip  = "skip"
	overlapQueue = "queue"
)

// Trigger is a trigger, with the occurrences of its last life.
type Trigger struct {
	ID     string
	Status string
	// Fired counts occurrences that became runs, ByHand other runs, and Skipped occurrences
	// without a run, by reason.
	Fired, ByHand    int
	Skipped          map[string]int
	Pauses, Resumes  int
	Overlap, CatchUp string
	Window, Jitter   time.Duration

	target   string // the id of its function or automation
	content  content
	fired    time.Time // the time of the last event that fired an occurrence
	plan     plan
	found    []outcome  // since plan.after
	decided  time.Time  // the latest occurrence with an outcome
	last     time.Time  // the latest occurrence with an outcome, whatever the clock did
	other    *time.Time // the next run, if it is by another database of time zones
	leftOut  int        // occurrences by another database
	open     []*Run     // runs that may not have ended
	resumed  []uint64   // the sequences of its resumptions and of its creations after a deletion
	freed    time.Time  // when the last run ended for which occurrences had to wait
	until    time.Time  // the end of its pause
	ranAhead time.Time  // the latest time of its expression whose run has moved back
	stale    bool       // its calendar has changed, and it has not stated its next run since
	backfill backfill
	// A trigger with the same id was created after this one. Its runs point to it still.
	replaced bool

	// Of the current commit:
	next                *time.Time
	stopped, skippedFor string
	rewound             bool      // its decided time went back, and it is to be resumed
	caughtUp, missed    []outcome // occurrences with which a run catches up; occurrences skipped as missed
}

func (t *Trigger) place(seq uint64) place { return place{seq, t.ID, Partition(t.ID)} }

// outcome is the outcome of a range of occurrences.
type outcome struct {
	from, to time.Time
	count    int
	fired    bool
	seq      uint64
	// The schedule and catch_up of the trigger at that time; only for missed occurrences.
	plan    plan
	catchUp string
}

// openRuns returns the runs whose work has not ended.
func (t *Trigger) openRuns() []*Run {
	open := t.open[:0]
	for _, r := range t.open {
		if !r.workEnded() {
			open = append(open, r)
		}
	}
	t.open = open
	return open
}

// queues says that occurrences wait for any open run.
func (t *Trigger) queues() bool { return t.Overlap == overlapQueue || t.CatchUp == catchUpAll }

// waits says that occurrences stay undecided until a run ends.
func (t *Trigger) waits() bool {
	if t.Overlap == overlapAllow {
		return t.queues() && len(t.openRuns()) >= openRunsMax
	}
	return t.queues() && len(t.openRuns()) > 0 || t.backfill.isOpen()
}

// hasOpenOccurrence says that a run of an occurrence has not ended.
func (t *Trigger) hasOpenOccurrence() bool {
	for _, r := range t.openRuns() {
		if !r.Manual {
			return true
		}
	}
	return false
}

// stop applies a pause or a deletion. It explains why occurrences were skipped.
func (t *Trigger) stop(status string) {
	t.Status, t.stopped, t.next, t.other = status, status, nil, nil
	if t.skippedFor == status {
		t.skippedFor = ""
	}
}

// expectNextRun keeps the next run in an event, which judgeCommit judges.
func (t *Trigger) expectNextRun(e *Event) {
	if t.Status == active {
		t.next = new(time.Time)
		if e.Data.NextRun != nil {
			*t.next = *e.Data.NextRun
		}
	}
}

// AllResolved judges C7: no active trigger refers to a deleted record. Call it when no commit
// is under way. Two nodes may delete a function and change its trigger at the same moment, and
// then the trigger is paused a little later. Likewise, no call is queued whose caller has ended (S6).
func (v *Verdict) AllResolved() {
	for _, l := range v.jobs.all {
		v.jobs.steps.judgeOrphan(l)
	}
	for _, id := range slices.Sorted(maps.Keys(v.Triggers)) {
		t := v.Triggers[id]
		if t.Status != active {
			continue
		}
		for _, to := range []key{{"function", t.target}, {"automation", t.target}, {"user", t.content.runner}} {
			if c := v.chains.byKey[to]; c != nil && c.gone != 0 {
				v.fail("C7", t.place(c.gone), "trigger %s is active, and its %s %s was deleted at %d", t.ID, to.entity, to.subject, c.gone)
			}
		}
	}
}
