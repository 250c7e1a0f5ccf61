package command

import (
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// LimitHistory changes the limits of history. A field that is nil stays, and zero removes its limit.
type LimitHistory struct {
	By
	ID        string // a new one, for the event's subject
	Keep      *eventlog.Duration
	KeepBytes *eventlog.Size
}

// DecodeHistorySet reads a request of history.set.
func DecodeHistorySet(body []byte) (in api.HistorySet, err error) {
	if err := decode(body, &in, callerValues); err != nil {
		return in, err
	}
	return in, must(in.Keep != nil || in.KeepBytes != nil, api.Invalid, "keep", `a limit is missing: give keep, such as "90d", or keep_bytes, such as "50GiB"; "0" removes one`)
}

// Target implements Command.
func (c LimitHistory) Target() (eventlog.Entity, string) { return eventlog.EntityHistory, c.ID }

func (c LimitHistory) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityHistory, "set")
}

// Limits returns the limits that follow from the command.
func (c LimitHistory) Limits(old eventlog.HistoryLimits) (eventlog.HistoryLimits, error) {
	if c.Keep != nil {
		old.Keep = *c.Keep
	}
	if c.KeepBytes != nil {
		old.KeepBytes = *c.KeepBytes
	}
	switch {
	case old.Keep > storedDurationMax:
		return old, checkStoredDuration("keep", old.Keep)
	case old.Keep != 0 && old.Keep < api.KeepMin:
		return old, api.Errorf(api.Invalid, "keep", "keep is %s: use at least %s", old.Keep.InDays(), api.KeepMin)
	case old.KeepBytes != 0 && old.KeepBytes < api.KeepBytesMin:
		return old, api.Errorf(api.Invalid, "keep_bytes", "keep_bytes is %s: use at least %s", old.KeepBytes, api.KeepBytesMin)
	}
	return old, nil
}

func (c LimitHistory) decide(state *projection.State) ([]eventlog.Event, error) {
	limits, err := c.Limits(state.History().Limits)
	if err != nil || limits == state.History().Limits {
		return nil, err
	}
	return []eventlog.Event{c.HistoryEvent(c.ID, &eventlog.HistoryLimited{HistoryLimits: limits})}, nil
}

// EraseHistory asks for a cut of all history so far. The leader then pads, marks and cuts by itself.
type EraseHistory struct {
	By
	ID string // a new one, for the event's subject
}

// Target implements Command.
func (c EraseHistory) Target() (eventlog.Entity, string) { return eventlog.EntityHistory, c.ID }

func (c EraseHistory) asks(*projection.State) access.Request {
	return c.wants(eventlog.EntityHistory, "cut")
}

func (c EraseHistory) decide(*projection.State) ([]eventlog.Event, error) {
	return []eventlog.Event{c.HistoryEvent(c.ID, new(eventlog.HistoryErasureRequested))}, nil
}

// HistoryEvent makes an event of the entity history.
func (by By) HistoryEvent(subject string, p eventlog.Payload) eventlog.Event {
	return by.event(eventlog.EntityHistory, subject, 1, p)
}

// Restating makes the events of restatements. Those of a record have its id as their subject, others their kind.
func Restating(now eventlog.Time, all []*eventlog.HistoryRestated) (events []eventlog.Event) {
	for _, d := range all {
		subject := d.Kind
		if d.Kind == eventlog.RestatedJob || eventlog.Entity(d.Kind).Known() {
			subject = d.Key
		}
		for _, part := range projection.InParts(d) {
			events = append(events, BySystem(now).HistoryEvent(subject, part))
		}
	}
	return events
}

// Retention decides when history is sealed, marked and cut.
type Retention struct {
	*projection.History
	Now eventlog.Time
	// Uptime is History.Uptime as of now.
	Uptime eventlog.Duration
	// Grace is how old a mark must be for a cut, since a repeated request is answered from its commit.
	Grace time.Duration
}

// marksPerLimit is how many marks divide a limit. History then has between three and five quarters of it.
const marksPerLimit = 4

func (r Retention) age(t eventlog.Time) eventlog.Duration {
	return eventlog.Duration(r.Now.Std().Sub(t.Std()))
}

// SealDue is true once an hour. Under a short Keep it is true more often, since seals note how marks ripen.
func (r Retention) SealDue() bool {
	every := eventlog.Duration(time.Hour)
	if r.Limits.Keep != 0 {
		every = min(every, r.Limits.Keep/20)
	}
	return r.age(r.Sealed) >= every || r.age(r.Sealed) <= -every // a clock that was ahead must not end the seals
}

// MarkDue also says whether the mark needs padding: an age or an erasure promises that the bytes go, too.
func (r Retention) MarkDue() (due, padded bool) {
	last, limits := r.LastMark(), r.Limits
	switch age := max(r.age(last.Time), -r.age(last.Time)); {
	case r.Erasing, limits.Keep != 0 && (last.Seq == 0 || age >= limits.Keep/marksPerLimit):
		return true, true
	case limits.KeepBytes == 0:
		return false, false
	default: // each mark costs restatements, so they keep a distance
		return last.Seq == 0 || r.Bytes-last.Bytes >= int64(limits.KeepBytes)/marksPerLimit && age >= eventlog.Duration(r.Grace/10), false
	}
}

// NextCut returns the mark at which history should begin now, and why. The reason is "" if no cut is due.
func (r Retention) NextCut() (at projection.Mark, reason string) {
	for n, m := range r.Marks {
		// An erasure must not wait for the time of a clock that was ahead.
		if age, grace := r.age(m.Time), eventlog.Duration(r.Grace); m.Seq <= r.First.Seq || age < grace && (!m.Erases || age > -grace) {
			continue
		}
		before := r.First // history would begin here without this mark
		if n > 0 {
			before = r.Marks[n-1]
		}
		switch {
		case m.Erases:
			at, reason = m, eventlog.CutByErasure
		case r.Limits.KeepBytes != 0 && r.Bytes-before.Bytes > int64(r.Limits.KeepBytes):
			at, reason = m, eventlog.CutByKeepBytes
		case r.Limits.Keep != 0 && r.age(m.Time) >= r.Limits.Keep && m.Ripe && r.Uptime >= max(m.Due, r.AgeCutDue):
			at, reason = m, eventlog.CutByKeep
		}
	}
	if slices.ContainsFunc(r.Marks, func(m projection.Mark) bool { return m.Erases && m.Seq > r.First.Seq && m.Seq <= at.Seq }) {
		reason = eventlog.CutByErasure
	}
	return at, reason
}
