package sim

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
)

// executorTimeout is the silence that an executor may keep without losing its runs, in units of time. The simulation does
// not take it from the product, whose default it checks.
const executorTimeout = 60

// silences records what each node's process could know of each executor. It counts the heartbeats that the network has
// delivered, so it does not depend on which faults have caused a silence.
type silences struct {
	timeout time.Duration

	mu        sync.Mutex
	executors map[string]*condition // by incarnation
	ended     map[*condition]time.Time
	hearings  map[listener]hearing
	appends   map[string]appended // by the id of the commit
}

// listener is a node's process that listens to an executor.
type listener struct{ node, executor *condition }

type hearing struct {
	last     time.Time // of a heartbeat
	timedOut time.Time // when a silence first reached the timeout; zero if none has
}

// appended says which process has decided a commit, and when. The time in an event follows a clock that may be wrong.
type appended struct {
	by *condition
	at time.Time
}

func newSilences(scale time.Duration) *silences {
	return &silences{
		timeout:   executorTimeout * scale,
		executors: map[string]*condition{},
		ended:     map[*condition]time.Time{},
		hearings:  map[listener]hearing{},
		appends:   map[string]appended{},
	}
}

func (s *silences) noteStart(incarnation string, executor *condition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.executors[incarnation] = executor
}

// noteEnd records that an executor is killed or told to stop.
func (s *silences) noteEnd(executor *condition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended[executor] = time.Now()
}

// noteDelivery records a message if it is a heartbeat of an executor.
func (s *silences) noteDelivery(subject string, from, to *condition) {
	if !strings.HasPrefix(subject, wire.DefaultPrefix.HeartbeatSubject("")) {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	l := listener{node: to, executor: from}
	h := s.hearingUntil(l, time.Now())
	h.last = time.Now()
	s.hearings[l] = h
}

// hearingUntil includes the silence since the last heartbeat. The lock is held.
func (s *silences) hearingUntil(l listener, now time.Time) hearing {
	h, heard := s.hearings[l]
	if !heard {
		h.last = l.node.born
		if l.executor.born.After(h.last) {
			h.last = l.executor.born
		}
	}

	if h.timedOut.IsZero() && now.Sub(h.last) >= s.timeout {
		h.timedOut = h.last.Add(s.timeout)
	}
	return h
}

// mayBeLost says that an executor had ended, or had been silent for the timeout, when a commit was decided.
func (s *silences) mayBeLost(incarnation, commit string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	executor := s.executors[incarnation]
	decided := s.appends[commit]
	isPast := func(at time.Time) bool { return !at.IsZero() && !at.After(decided.at) }

	return isPast(s.ended[executor]) || isPast(s.hearingUntil(listener{decided.by, executor}, decided.at).timedOut)
}

// timedLog records the first append of each commit.
type timedLog struct {
	eventlog.Log
	silences *silences
	process  *condition
}

// Append implements eventlog.Log.
func (l timedLog) Append(ctx context.Context, node string, after uint64, id string, body []byte) error {
	l.silences.mu.Lock()
	if _, known := l.silences.appends[id]; !known {
		l.silences.appends[id] = appended{by: l.process, at: time.Now()}
	}
	l.silences.mu.Unlock()

	return l.Log.Append(ctx, node, after, id, body)
}

// judgeLosses checks that an executor that is only silent for less than the timeout loses no run (R10).
func (w *World) judgeLosses() {
	incarnations := map[string]string{} // of the last claim, by item or run

	for _, m := range w.messages() {
		events, _ := eventlog.Decode(m.Body) // eventlog/check reports a damaged commit

		for _, e := range events {
			if claim, is := e.Data.(*eventlog.Claimed); is {
				incarnations[e.Subject] = claim.Incarnation
			}

			if isLoss(e.Data) && !w.silences.mayBeLost(incarnations[e.Subject], m.ID) {
				w.fail("R10: in commit %d, at %s, node %s takes %s from an executor that lives and was silent for less than %s",
					m.Seq, e.Time, m.Node, e.Subject, w.silences.timeout)
			}
		}
	}
}

// isLoss says that an event ends an attempt because its executor is gone.
func isLoss(data eventlog.Payload) bool {
	switch data := data.(type) {
	case *eventlog.Interrupted:
		return data.Reason == eventlog.InterruptionLost && data.SharedBy == 0
	case *eventlog.Failed:
		return data.Error.Type == "ExecutorLost" && !strings.HasPrefix(data.Error.Message, "its worker died") // it has no SharedBy
	}
	return false
}
