package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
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
