package scheduler_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/memlog"
)

// A command whose event some members cannot read is refused with their names, and stores nothing. Other commands go on.
func TestANewTypeOfEventWaitsForAllMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var upgraded atomic.Bool
		h, newType := newHarness(t, memlog.Faults{}), eventlog.Type("belfry.cluster.backed_up")
		h.eventLevel = func() (int, []string) {
			if upgraded.Load() {
				return newType.Level(), nil
			}
			return newType.Level() - 1, []string{"local", "n3"}
		}
		h.boot()
		defer h.Stop()
		needsIt := command.RecordBackup{By: h.by("admin"), ID: h.NewID(""), Backup: api.RecordBackup{Seq: 1}}

		answer, err := h.Do(t.Context(), scheduler.Request{Commands: []command.Command{needsIt, h.newUser("ann")}})
		if err != nil {
			t.Fatal(err)
		}
		for _, refused := range []error{answer.Results[0].Err, h.CheckRelease()} {
			if !api.Is(refused, api.UpgradePending) || !strings.Contains(refused.Error(), "local, n3") {
				t.Errorf("got error %v, want %s with the names of the old members", refused, api.UpgradePending)
			}
		}
		if other := answer.Results[1]; other.Err != nil || other.Events != 1 {
			t.Errorf("the other command has the result %+v, want one event", other)
		}
		for _, c := range h.commits() {
			if strings.Contains(string(c.Body), string(newType)) {
				t.Errorf("the log has the new type: %s", c.Body)
			}
		}

		upgraded.Store(true)
		h.do(needsIt)
		if err := h.CheckRelease(); err != nil {
			t.Errorf("after the upgrade, the node counts as old: %v", err)
		}
	})
}

func TestAnExecutorOfAnUnsupportedReleaseGetsNoRuns(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		old := h.startExecutor("old", "i1", 4, succeed(time.Second), func(e *executor) {
			e.changeHeartbeat = func(b *wire.Heartbeat) { b.FailureSettings = false }
		})
		defer old.kill()
		h.createFunction("f", "code")
		h.do(h.newItem("one", "f", 0))
		time.Sleep(time.Minute)

		current := h.startExecutor("current", "i1", 1, succeed(time.Second))
		defer current.kill()
		time.Sleep(time.Minute)

		if len(old.runs()) != 0 || len(current.runs()) != 1 {
			t.Errorf("the old executor got %d runs and the current one %d, want 0 and 1", len(old.runs()), len(current.runs()))
		}
	})
}
