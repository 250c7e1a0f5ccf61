package python

import (
	"context"
	"errors"
	"time"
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
	failed   bool        // such a worker of the current import could not start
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

	if s.standby.failed || s.standby.starting > 0 {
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

	s.mu.Lock()
	s.standby.starting--
	isFirstFailure := err != nil && !errors.Is(err, errParent) && !s.closed && !s.standby.failed
	s.standby.failed = s.standby.failed || isFirstFailure
	s.mu.Unlock()

	if isFirstFailure {
		s.cfg.Logger.Warn("cannot start a further worker for short tasks, and tries none until a reload: see what it has printed", "error", err)
	}
	if err == nil {
		s.put(w)
	}
}
