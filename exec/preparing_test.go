package exec_test

import (
	"context"
	"encoding/json/v2"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// fakePackages takes 20 s for all that it does.
type fakePackages struct {
	down, built              atomic.Bool
	builds, resolves, sweeps atomic.Int64
}

func (r *fakeRuntime) Packages() exec.Packages { return &r.packages }

func (*fakePackages) Works() bool                   { return true }
func (p *fakePackages) Sweep(context.Context) error { p.sweeps.Add(1); return nil }

func (p *fakePackages) work(ctx context.Context) error {
	select {
	case <-time.After(20 * time.Second):
	case <-ctx.Done():
	}
	if p.down.Load() {
		return errors.New("the index is down")
	}
	return ctx.Err()
}

func (p *fakePackages) Resolve(ctx context.Context, _ wire.Resolve) (string, error) {
	p.resolves.Add(1)
	return "a lock", p.work(ctx)
}

func (p *fakePackages) Build(ctx context.Context, _ string) error {
	p.builds.Add(1)
	err := p.work(ctx)
	p.built.Store(err == nil)
	return err
}

// runWithLock sends a run of a version whose packages must be built, and returns its outcome.
func (h *harness) runWithLock(id string, seq uint64, version int, kind wire.OutcomeKind) wire.Outcome {
	h.t.Helper()
	h.runtime.mu.Lock()
	h.runtime.onRun = func(*wire.RunSpec, exec.Callbacks) wire.Outcome {
		if !h.runtime.packages.built.Load() {
			return wire.Outcome{Kind: wire.HandedBack, Preparing: true}
		}
		return success()
	}
	h.runtime.mu.Unlock()
	r := h.run(id, seq)
	r.Version, r.Lock = version, "a lock"
	h.send(r)
	defer h.sendStored(firstAttempt(id))
	return h.wantReport(kind).Data
}

func TestALockIsBuiltOnceAndListedAsPreparingUntilThen(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		h.sleep(wire.HeartbeatEvery / 2)
		first, second := h.runWithLock("a", 1, 1, wire.HandedBack), h.runWithLock("b", 2, 2, wire.HandedBack)
		h.sleep(20*time.Second - time.Millisecond)
		if !first.Preparing || !second.Preparing || len(h.heartbeat.Preparing) != 2 || h.heartbeat.Busy != 0 {
			h.t.Errorf("got the heartbeat %+v, want two versions that are prepared outside of the slot", h.heartbeat)
		}
		h.sleep(2 * time.Millisecond)
		if len(h.heartbeat.Preparing) != 0 || h.runtime.packages.builds.Load() != 1 {
			h.t.Errorf("after %d builds it still lists %v, want one build and a heartbeat at once", h.runtime.packages.builds.Load(), h.heartbeat.Preparing)
		}
		h.runWithLock("c", 3, 1, wire.Completed)
		if h.runtime.packages.sweeps.Load() != 1 {
			h.t.Error("the executor has not looked for unused packages")
		}
	})
}

func TestRunsFailAfterTenMinutesOfFailedBuildsUntilOneSucceeds(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1, HeartbeatEvery: time.Minute}, func(h *harness) {
		h.runtime.packages.down.Store(true)
		h.runWithLock("a", 1, 1, wire.HandedBack)
		h.sleep(9 * time.Minute)
		h.runWithLock("b", 2, 1, wire.HandedBack)
		if got := h.heartbeat.Preparing; len(got) != 1 || got[0].Failing || got[0].Error != "the index is down" {
			h.t.Errorf("it lists %+v, want the error of the last try", got)
		}
		h.sleep(2 * time.Minute)
		got := h.runWithLock("c", 3, 1, wire.Failed).Error
		if want := (wire.Error{Type: "PackagesUnavailable", Message: "the packages cannot be installed: the index is down"}); *got != want || !h.heartbeat.Preparing[0].Failing {
			h.t.Errorf("got %+v and %+v, want %+v", got, h.heartbeat.Preparing, want)
		}
		h.runtime.packages.down.Store(false)
		h.sleep(time.Minute)
		h.runWithLock("d", 4, 1, wire.Completed)
	})
}

func TestFailingBuildsEndAnHourAfterTheLastRun(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1, HeartbeatEvery: time.Minute}, func(h *harness) {
		h.runtime.packages.down.Store(true)
		h.runWithLock("a", 1, 1, wire.HandedBack)
		h.sleep(62 * time.Minute)
		if len(h.heartbeat.Preparing) != 0 {
			h.t.Errorf("it still lists %+v", h.heartbeat.Preparing)
		}
	})
}

func TestAResolutionOutlastsItsRequests(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		ask := func() (answer wire.Resolved) {
			body, _ := json.Marshal(wire.Resolve{Dependencies: []string{"greet"}})
			ctx, cancel := context.WithTimeout(h.t.Context(), 2*time.Second)
			defer cancel()
			reply, err := h.nc.RequestWithContext(ctx, wire.DefaultPrefix.ExecSubject(name, wire.VerbResolve), body)
			if err != nil {
				h.t.Fatal(err)
			}
			h.decode(reply.Data, &answer)
			return answer
		}
		got := []wire.Resolved{ask(), ask()}
		h.sleep(30 * time.Second)
		if got = append(got, ask()); !slices.Equal(got, []wire.Resolved{{Pending: true}, {Pending: true}, {Lock: "a lock"}}) || h.runtime.packages.resolves.Load() != 1 {
			h.t.Errorf("got %+v from %d resolutions, want the lock of one", got, h.runtime.packages.resolves.Load())
		}
		if !ask().Pending {
			h.t.Error("a later caller gets the old result")
		}
	})
}
