package scheduler

import (
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/node/command"
)

// New runs avoid an executor from the first sign of its death until its next heartbeat. For the runs that it has, see
// silence.go.

// trackingBus is a Bus that reports messages without a subscriber, as broker.Messenger does.
type trackingBus interface {
	Track(undelivered func(id uint64)) (publish func(subject string, body []byte, id uint64) error, stop func(), err error)
}

// runPublisher publishes the messages with runs, and numbers them.
type runPublisher struct {
	bus     Bus
	tracked func(subject string, body []byte, id uint64) error // nil unless bus is a trackingBus
	lastID  uint64
}

// start must return before the first publish. Another goroutine calls undelivered.
func (p *runPublisher) start(undelivered func(id uint64)) (stop func(), err error) {
	bus, tracks := p.bus.(trackingBus)
	if !tracks {
		return func() {}, nil
	}

	p.tracked, stop, err = bus.Track(undelivered)
	return stop, err
}

func (p *runPublisher) publish(subject string, body []byte) (id uint64, err error) {
	p.lastID++
	if p.tracked == nil {
		return p.lastID, p.bus.Publish(subject, body)
	}
	return p.lastID, p.tracked(subject, body, p.lastID)
}

// undelivered handles a message with runs that had no subscriber. It undoes the claims that no other message has contained.
func (t *attempts) undelivered(message uint64) {
	if !t.decider.decides() {
		return
	}

	for _, a := range t.open {
		if a.message != message {
			continue
		}

		t.executors.noteUnreachable(a)
		if a.sends == 1 && !a.inherited {
			t.end(a, command.EndedHandedBack, command.Reported{Unstarted: true})
		}
	}
}

// noteUnreachable keeps new runs from the executor of an undelivered attempt.
func (x *executors) noteUnreachable(a *attempt) {
	e := x.of(a)
	if e == nil {
		return
	}

	if !e.suspect {
		x.log(slog.LevelWarn, "an executor is not connected: it gets no new runs until it is back", e.id.name)
	}
	e.suspect = true
	clear(e.sentCode) // the message may have contained code
	x.backOff(a)      // its heartbeats may continue, if NATS refuses only its subscription
}

// noteRival follows a heartbeat of another process with the executor's name. After a crash and a quick restart, that process
// receives the executor's runs and ignores them, so NATS reports nothing.
func (e *executor) noteRival(incarnation string) {
	if e.rival != incarnation { // a duplicate must not interrupt a living executor each second
		e.rival = incarnation
		e.suspect = true
	}
}

// suspectLate keeps new runs from the executors that have missed a heartbeat. NATS reports nothing if a machine pauses or
// loses its power, or if a wildcard subscription also matches the runs.
func (x *executors) suspectLate(now time.Time) {
	for _, e := range x.byName {
		if now.Sub(e.seen) > x.cfg.lateAfter() {
			e.suspect = true
		}
	}
}
