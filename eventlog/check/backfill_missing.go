package check

import (
	"slices"
	"time"
)

// missingTimes are those that a backfill lists in place of its trigger's occurrences.
type missingTimes struct {
	Times []missingTime `json:"times"`
}

type missingTime struct {
	ScheduledFor time.Time   `json:"scheduled_for"`
	MovedFrom    time.Time   `json:"moved_from"`
	Also         []time.Time `json:"also"`
	TimeZone     string      `json:"time_zone"`
}

// onlyNeeded marks a backfill that checks each occurrence at its turn.
type onlyNeeded struct {
	SameDay []missingTime `json:"same_day"`
}

func (o *onlyNeeded) timeOf(scheduledFor, movedFrom time.Time) missingTime {
	found := missingTime{ScheduledFor: scheduledFor, MovedFrom: movedFrom}
	if n := slices.IndexFunc(o.SameDay, func(t missingTime) bool { return t.ScheduledFor.Equal(scheduledFor) }); n >= 0 {
		found.Also = o.SameDay[n].Also
	}
	return found
}

// occurrenceKey names a time of a trigger's schedule, as it was before a calendar moved it.
type occurrenceKey struct {
	trigger string
	millis  int64
}

func occurrenceOf(trigger string, scheduledFor, movedFrom time.Time) occurrenceKey {
	if movedFrom.IsZero() {
		return occurrenceKey{trigger, scheduledFor.UnixMilli()}
	}
	return occurrenceKey{trigger, movedFrom.UnixMilli()}
}

// matches says that a span has the first and the last of the times, and their number.
func (m *missingTimes) matches(o outcome) bool {
	n := len(m.Times)
	return n > 0 && n == o.count && m.Times[0].ScheduledFor.Equal(o.from) && m.Times[n-1].ScheduledFor.Equal(o.to)
}

// listsZone says that the next missing time had a zone then.
func (b *backfill) listsZone(zone string) bool {
	return zone != "" && len(b.missing) > 0 && b.missing[0].TimeZone == zone
}

// noteOccurrence remembers the run that a trigger has fired for a time of its schedule.
func (s *schedules) noteOccurrence(r *Run) {
	if s.occurrences == nil {
		s.occurrences = map[occurrenceKey][]*Run{}
	}

	key := occurrenceOf(r.Trigger, r.ScheduledFor, r.first)
	s.occurrences[key] = append(s.occurrences[key], r)
}

// covers says that the run, or one of its reruns or successors, has done the work or is open.
func (r *Run) covers() bool {
	isDoing := func(l *Job) bool { return !l.ended() || l.Status == completed && !l.handsOn }

	return !r.ended() || isDoing(&r.Job) && !r.otherUser || slices.ContainsFunc(r.successors, isDoing) || slices.ContainsFunc(r.reruns, (*Run).covers)
}

// judgeSuccessor judges C8: a run hands its work on only to an item that it has created.
func (j *jobs) judgeSuccessor(l *Job, e *Event) {
	if e.Data.Successor == "" {
		return
	}

	l.handsOn = true
	if i := j.items[e.Data.Successor]; i != nil && i.scheduledBy != e.Data.Run {
		j.findings.fail("C8", e.place(), "run %s hands its work on to %s at %d, which it has not created", e.Data.Run, i.ID, e.Seq)
	}
}

// missingStep judges C8 of an event that fires or skips a listed time. The times come in order, and exactly those
// without a success or an open run are fired.
func (s *schedules) missingStep(t *Trigger, e *Event) {
	b := &t.backfill
	at := e.Data.ScheduledFor
	if !b.underWay || len(b.missing) == 0 || !b.missing[0].ScheduledFor.Equal(at) {
		s.findings.fail("C8", e.place(), "trigger %s decides %s at %d, which is not the next missing time of a backfill", t.ID, timeText(at), e.Seq)
		return
	}

	listed := b.missing[0]
	b.missing = b.missing[1:]
	s.judgeNeed(t, e, listed)
}

// judgeNeed judges C8: a backfill fires only a time that needs a run, and names only a run that makes one needless.
func (s *schedules) judgeNeed(t *Trigger, e *Event, listed missingTime) {
	at := listed.ScheduledFor

	runs := s.occurrences[occurrenceOf(t.ID, at, listed.MovedFrom)]
	for _, other := range listed.Also {
		runs = slices.Concat(runs, s.occurrences[occurrenceKey{t.ID, other.UnixMilli()}])
	}

	switch named := s.jobs.runs[e.Data.Run]; {
	case e.verb == "fired" && slices.ContainsFunc(runs, (*Run).covers):
		s.findings.fail("C8", e.place(), "trigger %s fires %s as missing at %d, and that time has a success or an open run", t.ID, timeText(at), e.Seq)
	case e.verb == "fired" && s.settled[occurrenceOf(t.ID, at, listed.MovedFrom)]:
		s.findings.fail("C8", e.place(), "trigger %s fires %s as missing at %d, and a user has settled that time", t.ID, timeText(at), e.Seq)
	case e.verb != "fired" && named != nil && !named.covers() && !named.handsOn: // a group may still do its work
		s.findings.fail("C8", e.place(), "trigger %s skips the missing time %s at %d for %s, which has no success", t.ID, timeText(at), e.Seq, named.ID)
	}
}

// settle judges C8: a user assigns only a completed run, and settles only a time without a success or an open run.
func (s *schedules) settle(t *Trigger, e *Event) {
	at := e.Data.ScheduledFor
	key := occurrenceOf(t.ID, at, time.Time{})

	switch assigned := s.jobs.get(e.Data.Run); {
	case e.Data.Undone:
	case slices.ContainsFunc(s.occurrences[key], (*Run).covers):
		s.findings.fail("C8", e.place(), "trigger %s settles %s at %d, and that time has a success or an open run", t.ID, timeText(at), e.Seq)
	case assigned != nil && assigned.Status != completed:
		s.findings.fail("C8", e.place(), "trigger %s assigns %s at %d, which has not completed", t.ID, assigned.ID, e.Seq)
	}

	if s.settled == nil {
		s.settled = map[occurrenceKey]bool{}
	}
	s.settled[key] = !e.Data.Undone
}
