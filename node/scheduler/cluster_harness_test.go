package scheduler_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// join starts a node of a cluster on the log, until the test ends. The faults apply only to that node's access to the
// log.
func (h *harness) join(name string, faults memlog.Faults) *scheduler.Scheduler {
	h.t.Helper()
	h.processes++
	s := scheduler.New(scheduler.Config{
		Purge: h.log.Purge,
		Node:  name, Process: fmt.Sprint(name, h.processes), Version: "test",
		Log: h.log.With(faults), Stream: streamID, Bus: h.bus, Clock: h.clock,
		Store: h.store, SaveRows: h.saveRows, AuditEvery: h.auditEvery, Logger: h.logger,
	})
	if err := s.Start(h.t.Context()); err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(s.Stop)
	return s
}

// lead makes a node the leader, and returns when it decides. From then on, the harness sends its commands there. The
// function that it returns ends the context of the leader.
func (h *harness) lead(s *scheduler.Scheduler) (end func()) {
	h.t.Helper()
	ctx, end := context.WithCancel(h.t.Context())
	h.t.Cleanup(end)
	go s.Lead(ctx)
	h.waitLeader(s)
	h.Scheduler = s
	return end
}

// waitLeader returns when a node decides.
func (h *harness) waitLeader(s *scheduler.Scheduler) {
	h.t.Helper()
	for begun := time.Now(); s.CheckLeader() != nil; time.Sleep(time.Millisecond) {
		if time.Since(begun) > 10*time.Second {
			h.t.Fatal("the node does not decide after 10 s")
		}
	}
}

// withTimeout returns a context that ends a call that hangs.
func withTimeout(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// decide runs one command on a node, and returns the error if it is refused.
func decide(t *testing.T, s *scheduler.Scheduler, c command.Command) error {
	t.Helper()
	answer, err := s.Do(withTimeout(t), scheduler.Request{Commands: []command.Command{c}})
	if err != nil {
		return err
	}
	return answer.Results[0].Err
}

// wantLeader checks that a node answered unavailable, since another one leads.
func wantLeader(t *testing.T, leader string, err error) {
	t.Helper()
	if !api.Is(err, api.Unavailable) || api.AsError(err).Owner != leader {
		t.Errorf("got the error %+v, want unavailable and the leader %s", err, leader)
	}
}

// hasItem reports whether a node's projection has an item.
func hasItem(t *testing.T, s *scheduler.Scheduler, id string) bool {
	t.Helper()
	var found bool
	if err := s.Read(withTimeout(t), func(state *projection.State) { found = state.Job(eventlog.PrefixItem+id) != nil }); err != nil {
		t.Fatal(err)
	}
	return found
}

// compareStates checks that two nodes have the same state, which is that of the log.
func (h *harness) compareStates(one, other *scheduler.Scheduler) {
	h.t.Helper()
	synctest.Wait()
	if a, b := h.wantStateOfLog(one), h.wantStateOfLog(other); a != b {
		h.t.Errorf("the states differ: %+v and %+v", a, b)
	}
}
