package projection

import "github.com/belfryhq/belfry/eventlog"

// WaitsForRetry says that a job is queued to repeat code that has begun: after a failure, a snooze or a lost executor.
func (job *Job) WaitsForRetry() bool {
	r := job.Live.Run
	return job.Status == Queued && job.Waiting() == nil && r != nil && (r.Failures+r.Snoozes+r.Losses > 0 || r.RetryAt != 0)
}

// snoozedUntil is when the snooze of a gate ends, or 0 if it has ended. l is the gate's limit, or nil.
func (r gateRow) snoozedUntil(l *Limit, group *string, now eventlog.Time) eventlog.Time {
	if r.SnoozedUntil <= now || r.snoozeIsVoid(l, group, now) {
		return 0
	}
	return r.SnoozedUntil
}

// snoozeIsVoid says that a wrong clock has stored the snooze, or that its grouping has ended. A limit may have rows for a
// million groups, so the end of a grouping cannot visit them.
func (r gateRow) snoozeIsVoid(l *Limit, group *string, now eventlog.Time) bool {
	regrouped := group != nil && r.SnoozedRevision != 0 && (l == nil || r.SnoozedRevision < l.GroupingRevision)
	return regrouped || r.Snoozed > now+ClockJump
}

// snooze blocks a gate until a time, unless an earlier snooze blocks it longer.
func (s *State) snooze(d *eventlog.Snoozed, now eventlog.Time) {
	key := gateKey(d.Holds, d.Group)
	row := s.gates.get(key)

	if d.Until > row.SnoozedUntil || row.snoozeIsVoid(s.Limit(d.Holds), d.Group, now) {
		row.Snoozed = now
		row.SnoozedUntil = d.Until
	}
	row.SnoozedRevision = d.HoldsRevision
	row.SnoozedBy = d.TaskHash

	s.gates.put(key, row)
}

// endSnoozeBy follows an event of a function or a limit. Only a resume and a deletion end the snooze.
func (s *State) endSnoozeBy(e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.Deleted, *eventlog.FunctionResumed:
		s.endSnooze(e.Subject)
	case *eventlog.LimitResumed:
		s.endSnooze(gateKey(e.Subject, d.Group))
	case *eventlog.Updated:
		ofOldRelease := s.gates.get(e.Subject).SnoozedRevision == 0 // see eventlog.Snoozed
		if e.Entity == eventlog.EntityFunction && (ofOldRelease || d.Has(eventlog.FieldResumed)) {
			s.endSnooze(e.Subject)
		}
	}
}

func (s *State) endSnooze(key string) {
	row := s.gates.get(key)
	if row.Snoozed == 0 {
		return
	}

	row.Snoozed = 0
	row.SnoozedUntil = 0
	row.SnoozedRevision = 0
	row.SnoozedBy = ""
	s.gates.put(key, row)
}
