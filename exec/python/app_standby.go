package python

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// standbyMax bounds the standby workers of a large machine. Each may have a connection to a database, so a slot has only one.
const standbyMax = 12

// standby has the state of the workers beyond an application's slots: see wire.Heartbeat.Standby.
type standby struct {
	places   chan struct{} // holds a value for each process, until that is dead
	announce func()        // says that standbyOffer may have changed

	waiting  int // runs beyond the slots that have no worker
	starting int
	needed   bool        // there were runs beyond the slots within Config.IdleFor
	unneeded *time.Timer // ends that
	failed   bool        // there are none until the next import
}

// standbyFor is the number of standby slots. A single slot has none, because its workers keep the connections of the import.
func standbyFor(slots int) int {
	if slots == 1 {
		return 0
	}
	return min(slots, standbyMax)
}

// standbyOffer leaves out the workers that start, since runs would wait for them.
func (s *appWorkers) standbyOffer() int {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch {
	case s.standby.failed:
		return 0
	case s.standby.starting > 0:
		return max(0, len(s.standby.places)-s.standby.starting)
	}
	return cap(s.standby.places)
}

// keepStandby lets the standby workers stay for Config.IdleFor from now.
func (s *appWorkers) keepStandby() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.standby.needed = true
	if s.standby.unneeded == nil {
		s.standby.unneeded = time.AfterFunc(s.cfg.IdleFor, s.retireStandby)
	}
	s.standby.unneeded.Reset(s.cfg.IdleFor)
}

// retireStandby retires the idle standby workers now, and the busy ones after their runs.
func (s *appWorkers) retireStandby() {
	s.mu.Lock()
	s.standby.needed = false
	s.mu.Unlock()

	for range len(s.idle) {
		select {
		case w := <-s.idle:
			s.put(w)
		default:
		}
	}
}

// awaitStandby asks for a worker for a run, until done is called. The worker starts in the background, since a busy worker mostly
// becomes idle sooner, and a crash would fail the run that waits.
func (s *appWorkers) awaitStandby() (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.standby.waiting++
	if s.standby.starting < s.standby.waiting && cap(s.standby.places) > 0 && !s.standby.failed {
		s.standby.starting++
		go s.startStandby()
	}

	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.standby.waiting--
	}
}

// startStandby adds an idle worker. A failure leaves the slots at work: a database may only refuse a further connection.
func (s *appWorkers) startStandby() {
	s.standby.announce()
	defer s.standby.announce()

	s.standby.places <- struct{}{}
	w, err := s.start(context.Background(), s.standby.places) // the end of its generation kills it
	if err != nil && !errors.Is(err, errParent) && s.giveUpStandby() {
		s.cfg.Logger.Warn("cannot start a further worker for short tasks, and has none until a reload: see what it has printed", "error", err)
	}

	s.mu.Lock()
	s.standby.starting--
	s.mu.Unlock()

	if err == nil {
		s.put(w)
	}
}

// noteFailure ends the standby workers if a task has lacked a connection. They may have taken it, and a worker without one
// fails its tasks faster than the others complete theirs.
func (s *appWorkers) noteFailure(g *generation, o *wire.Outcome) {
	if o.Error == nil || cap(s.standby.places) == 0 || g != s.generation() {
		return
	}

	if lacksConnections(o.Error.Message+o.Error.Traceback) && s.giveUpStandby() { // the traceback has the causes
		s.cfg.Logger.Warn("a task has failed for too many connections, so there are no further workers for short tasks until a reload")
	}
}

// lacksConnections knows the errors of PostgreSQL, PgBouncer, MySQL and Redis for a connection beyond their limit.
func lacksConnections(text string) bool {
	text = strings.ToLower(text)
	phrases := []string{
		"too many clients", "too many connections", "remaining connection slots", "max_client_conn", "max_user_connections",
		"max number of clients",
	}
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}

// giveUpStandby retires the standby workers until the next import. It returns false if they had ended before.
func (s *appWorkers) giveUpStandby() bool {
	s.mu.Lock()
	hadEnded := s.standby.failed || s.closed
	s.standby.failed = true
	s.mu.Unlock()

	if hadEnded {
		return false
	}

	s.standby.announce()
	s.retireStandby()
	return true
}
