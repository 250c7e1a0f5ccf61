package projection

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// atOnce is a time that has passed on every clock.
const atOnce eventlog.Time = 1

// schedule gives a trigger its place in the index of schedules. A trigger whose occurrences wait is due when the first
// of them expires. Invariant: command.FireTrigger has an event for each trigger that is due there.
func (s *State) schedule(t *Trigger) {
	t.days = s.Calendar(t.Calendar.ID)
	switch {
	case t.RescheduleAfter != 0 || s.BackfillGoesOn(t):
		t.wake = atOnce
	case !bool(t.Active):
		t.wake = t.PausedUntil
	case s.Waits(t) && t.NextRun != 0:
		t.wake = t.NextRun + eventlog.Time(time.Duration(t.CatchUpWindow).Milliseconds()) + 1
	default:
		t.wake = t.NextRun
	}
	s.schedules.keep(t, t.wake != 0)
}

// Wakes is when the leader has something to decide for a trigger of the state; 0 if only an event can bring that about.
func (t *Trigger) Wakes() eventlog.Time { return t.wake }

// queues says that the trigger's occurrences wait for any of its open runs.
func (t *Trigger) queues() bool {
	return t.Overlap == eventlog.OverlapQueue || t.CatchUp == eventlog.CatchUpAll
}

// Waits says that the occurrences of a trigger stay undecided until one of its runs ends, or they expire.
func (s *State) Waits(t *Trigger) bool {
	return (t.queues() || t.Backfill.Open && t.Overlap != eventlog.OverlapAllow) && !s.hasRoom(t)
}

// hasRoom says that the trigger's overlap allows a further run now.
func (s *State) hasRoom(t *Trigger) bool {
	open := s.CountOpenRuns(t.ID)
	return open == 0 || t.Overlap == eventlog.OverlapAllow && open < eventlog.TriggerOpenRunsMax
}

// wakeTrigger lets what has waited for a run go on, if that run or one of its successors has just ended.
func (s *State) wakeTrigger(job *Job) {
	if !job.Status.Final() {
		return
	}

	first, last := s.endOfWork(job)
	part := job.partOf()
	ownTrigger := cmp.Or(job.Trigger, part.Trigger)

	id := ownTrigger
	if id == "" && first != nil {
		id = first.Trigger
	}

	t := s.Trigger(id)
	if t == nil || !t.queues() && !t.Backfill.UnderWay() && !t.Backfill.Open {
		return
	}

	t = s.triggers.edit(t.ID)
	endsBackfillRun := first != nil && t.Backfill.Run == first.ID && (t.Backfill.Open || first == last)
	wasAwaited := t.queues() && ownTrigger != "" || endsBackfillRun || t.Backfill.Open && t.Backfill.Run == part.Run
	if t.Overlap != eventlog.OverlapAllow && wasAwaited {
		t.Freed = job.Live.Modified
	}
	if endsBackfillRun {
		t.Backfill.ended(last)
	}
	s.schedule(t)
}
