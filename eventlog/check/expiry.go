package check

import "time"

// reasonExpired is that of Belfry's cancel of a run that has not begun within its start_within.
const reasonExpired = "expired"

// expiries judges Q5: a run begins within its start_within, or is canceled after it.
type expiries struct {
	findings *Findings
	within   map[*Job]time.Duration // of those that have not begun, counted from their Due
}

// event judges an event that the other parts have applied. l is its item or run, or the run that it fires.
func (x *expiries) event(e *Event, l *Job) {
	if l == nil {
		return
	}
	within := x.within[l]
	switch late := within > 0 && e.Time.Sub(l.Due) > within; {
	case e.Data.StartWithin != nil:
		x.within[l] = durationOf(e.Data.StartWithin)
	case e.verb == "claimed" && late:
		x.findings.fail("Q5", e.place(), "%s %s, due at %s, begins at %s, and had to begin within %s", l.Kind, l.ID, timeText(l.Due), timeText(e.Time), within)
	case expires(e) && !late:
		x.findings.fail("Q5", e.place(), "%s %s is canceled as expired at %d, and has begun or still may", l.Kind, l.ID, e.Seq)
	}
	handedBack := e.verb == "interrupted" && e.Data.Reason == "handed_back"
	if l.ended() || e.verb == "step_ended" || e.Data.Executor != "" && e.verb != "claimed" && !handedBack { // an attempt had begun
		delete(x.within, l)
	}
}

func expires(e *Event) bool {
	return e.verb == "canceled" && e.Actor == system && e.Data.Reason == reasonExpired
}
