package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Trigger is a Schedule Trigger Setting.
type Trigger struct {
	eventlog.Meta
	eventlog.TriggerSpec
	PauseReason string        `json:"pause_reason"`
	PausedUntil eventlog.Time `json:"paused_until,omitzero"` // 0 unless Belfry resumes it
	// DecidedUpTo: every occurrence up to here has its outcome, or needs none. It goes back only
	// when an Updated says so, after the clock was ahead.
	DecidedUpTo eventlog.Time `json:"decided_up_to"`
	// LastRun is the newest run, by schedule or by hand but not of a backfill, and LastFor its time.
	LastRun string        `json:"last_run"`
	LastFor eventlog.Time `json:"last_for"`
	// LastStatus is how LastRun has ended, and Queued until then. The run may end with history.
	LastStatus Status `json:"last_status"`
	// SetRevision is that of the last event that changed a field callers set.
	SetRevision uint64 `json:"set_revision"`
	// Born is the revision of its creation: 1, or more if it was deleted before.
	Born uint64 `json:"born"`
	// FailuresInARow counts the runs that have failed since the last recovery: a completed run that began after LastFailure.
	FailuresInARow int `json:"failures_in_a_row"`
	LastFailure    End `json:"last_failure,omitzero"`
	// RecoveredBy is the last run that has completed after failures.
	RecoveredBy string `json:"recovered_by"`

	// Freed is when the last run ended for which occurrences had to wait.
	Freed eventlog.Time `json:"freed,omitzero"`
	// Served is the latest time of the schedule that has had a run, as it was before a calendar moved it.
	// It is ahead of DecidedUpTo only if that run has moved back.
	Served eventlog.Time `json:"served,omitzero"`
	// RescheduleAfter is set from a change of the calendar until the TriggerRescheduled that follows. NextRun is stale
	// meanwhile: the first occurrence after this time replaces it.
	RescheduleAfter eventlog.Time `json:"reschedule_after,omitzero"`
	Backfill        Backfill      `json:"backfill,omitzero"`
	Skips           Skips         `json:"skips,omitzero"`
	Expired         Expired       `json:"expired,omitzero"`

	days  *Calendar     // the one that Calendar names
	wake  eventlog.Time // when the leader has something to decide: see State.schedule
	place int32         // in the index of schedules, plus one; 0 when not in it
}

func (t *Trigger) clone() Record { c := t.Copy(); return &c }

func (t *Trigger) due() eventlog.Time { return t.wake }
func (t *Trigger) id() string         { return t.ID }
func (t *Trigger) rank() uint64       { return 0 }
func (t *Trigger) slot() *int32       { return &t.place }

// Days returns the trigger's calendar, or nil. Its value never changes.
func (t *Trigger) Days() *Calendar { return t.days }

// Runner is the user that the trigger's runs run as.
func (t *Trigger) Runner() string { return cmp.Or(string(t.RunningUser), t.CreatedBy) }

// Fired says whether an open run is of the trigger as it is now, not as it was before a deletion.
func (t *Trigger) Fired(job *Job) bool { return t != nil && job.Live.FiredBy > t.Born }

// Copy is a copy that later events do not change.
func (t *Trigger) Copy() Trigger {
	c := *t
	c.wake = 0
	c.place = 0
	return c
}

func (t *Trigger) apply(e *eventlog.Event) {
	t.noteSkips(e)

	switch d := e.Data.(type) {
	case *eventlog.TriggerFired:
		if d.Backfill != nil { // a past day must not hide how the last occurrence went
			t.Backfill.fired(d)
			if d.MovedFrom > e.Time {
				t.Served = max(t.Served, d.MovedFrom)
			}
			return
		}
		t.LastRun, t.LastFor, t.LastStatus = d.Run, d.ScheduledFor, Queued
		if !d.Manual {
			t.decided(d.ScheduledFor, d.NextRun)
			t.Served = max(t.Served, cmp.Or(d.MovedFrom, d.ScheduledFor))
		}
		return
	case *eventlog.BackfillStarted:
		t.Backfill = Backfill{Span: d.Span, Next: d.From, Missing: d.Missing, OnlyNeeded: d.OnlyNeeded, TimeZone: cmp.Or(t.TimeZone, "UTC")}
		return
	case *eventlog.BackfillSkipped:
		t.Backfill.Next = d.Next
		t.Backfill.Skipped++
		return
	case *eventlog.BackfillEnded:
		t.Backfill.Missing = nil
		t.Backfill.OnlyNeeded = nil
		t.Backfill.Rest = t.Backfill.Next
		t.Backfill.Next, t.Backfill.Finished, t.Backfill.Reason = 0, e.Time, d.Reason
		return
	case *eventlog.TriggerSettled:
		return
	case *eventlog.TriggerRescheduled:
		t.NextRun, t.RescheduleAfter = d.NextRun, 0
		return
	case *eventlog.TriggerSkipped:
		t.decided(d.To, d.NextRun)
		return
	case *eventlog.TriggerCreated:
		t.Name, t.TriggerSpec, t.Born = d.Name, d.TriggerSpec, e.Revision
		t.DecidedUpTo = e.Time
	case *eventlog.Updated:
		t.updated(d)
		if d.Has("decided_up_to") || d.Has("cron_schedule") || d.Has("time_zone") { // the clock was ahead, or the times are new
			t.Served = min(t.Served, t.DecidedUpTo)
		}
		if !d.Has("cron_schedule") {
			break
		}
		t.DecidedUpTo = max(t.DecidedUpTo, e.Time)
	case *eventlog.TriggerPaused:
		t.Active, t.PauseReason, t.PausedUntil, t.NextRun = false, d.Reason, d.Until, 0
	case *eventlog.TriggerResumed:
		t.Active, t.PauseReason, t.PausedUntil, t.NextRun = true, "", 0, d.NextRun
		if d.Since != 0 {
			t.DecidedUpTo = max(t.DecidedUpTo, d.Since-1)
		} else {
			t.DecidedUpTo = max(t.DecidedUpTo, e.Time)
		}
	}
	t.SetRevision = e.Revision
}

// countFailure tells the trigger of a run how the run has ended, or the successor to which it has handed its work on.
func (s *State) countFailure(job *Job) {
	if job.HandsOn {
		return
	}

	t := s.Trigger(cmp.Or(job.Trigger, job.SucceededTrigger()))
	isLast := t != nil && (t.LastRun == job.ID || job.Kind == KindItem && t.LastRun == job.Live.Continues)
	if isLast && job.Status.Final() {
		s.triggers.edit(t.ID).LastStatus = job.Status
	}
	switch {
	case t == nil, job.Backfill: // a past day says nothing about the health of the schedule
	case job.Status == Failed:
		t = s.triggers.edit(t.ID)
		t.FailuresInARow++
		t.LastFailure = job.End()
	case job.Status == Completed && t.FailuresInARow > 0 && job.BeganAfter(t.LastFailure):
		t = s.triggers.edit(t.ID)
		t.FailuresInARow, t.RecoveredBy = 0, job.ID
	}
}

func (t *Trigger) decided(upTo, next eventlog.Time) {
	t.DecidedUpTo, t.NextRun = max(t.DecidedUpTo, upTo), next
}

func (t *Trigger) updated(d *eventlog.Updated) {
	t.NextRun = 0
	if d.Has("function") || d.Has("automation") {
		t.Function, t.Automation = eventlog.Ref{}, eventlog.Ref{}
	}
	_ = d.Apply(t) // a field that cannot be read stays as it was: a fold never refuses
	if t.OnClosed == "" {
		t.Calendar = eventlog.Ref{}
	}
}

func (s *State) evolveTrigger(e *eventlog.Event, seq uint64) {
	t := s.triggers.edit(e.Subject)
	if _, deleted := e.Data.(*eventlog.Deleted); deleted {
		if t != nil {
			n := s.triggersByAge.search(t.created())
			s.triggersByAge = slices.Delete(s.triggersByAge, n, n+1)
			s.schedules.remove(t)
			s.triggers.delete(t.ID)
		}
		return
	}
	known := t != nil
	if !known {
		t = new(Trigger)
		s.triggers.put(e.Subject, t)
	}
	fold(t, e, seq)
	if !known {
		s.triggersByAge = slices.Insert(s.triggersByAge, s.triggersByAge.search(t.created()), t)
	}
	if d, fired := e.Data.(*eventlog.TriggerFired); fired {
		job := new(Job)
		job.fired(e, d, seq)
		s.noteArrival(job, e)
		job.CatchUpAll = t.CatchUp == eventlog.CatchUpAll && !d.Manual
		s.addJob(job)
		s.noteOriginal(job)
		s.insertKeptSteps(job, d.Steps)
		s.keepJob(job)
	}
	if _, started := e.Data.(*eventlog.BackfillStarted); started {
		t.Backfill.ArrivedInHold = s.cluster.Hold.Since
	}
	if d, settled := e.Data.(*eventlog.TriggerSettled); settled {
		s.work.settle(e, d, seq)
	}
	s.schedule(t)
}

// adoptTrigger takes a restated trigger.
func (s *State) adoptTrigger(id string, restated *Trigger) {
	t := s.triggers.edit(id)
	if t == nil {
		t = restated
		s.triggers.put(id, t)
		s.triggersByAge = slices.Insert(s.triggersByAge, s.triggersByAge.search(t.created()), t)
	}
	s.schedules.remove(t)
	*t = *restated
	s.schedule(t)
}

// readTriggers needs the calendars and the open runs.
func (s *State) readTriggers() {
	s.triggers.readAll()
	for _, t := range s.triggers.inMemory() {
		s.triggersByAge = append(s.triggersByAge, t)
		s.schedule(t)
	}
	slices.SortFunc(s.triggersByAge, func(a, b *Trigger) int { return a.created().Compare(b.created()) })
}
