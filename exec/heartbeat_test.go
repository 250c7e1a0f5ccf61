package exec_test

import (
	"context"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// Each heartbeat describes the executor and lists its attempts.
func TestHeartbeats(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		if h.heartbeat.Version != wire.Version || h.heartbeat.Name != name || h.heartbeat.Pool != "default" || h.heartbeat.Slots != 4 ||
			h.heartbeat.Python != "3.99" || len(h.heartbeat.Incarnation) != 26 || h.heartbeat.Draining {
			t.Errorf("got first heartbeat %+v, want the settings of the executor and an incarnation", h.heartbeat)
		}
		h.send(h.run("r1", 100))
		for range 5 {
			h.heartbeat = wire.Heartbeat{}
			h.sleep(wire.HeartbeatEvery)
			if h.heartbeat.Busy != 1 || len(h.heartbeat.Attempts) != 1 {
				t.Fatalf("got heartbeat %+v, want one busy slot and one attempt", h.heartbeat)
			}
		}
	})
}

func TestEachStartHasANewIncarnation(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		first := h.heartbeat.Incarnation
		if err := h.exec.Start(h.t.Context()); err != nil {
			t.Fatal(err)
		}
		h.settle()
		if h.heartbeat.Incarnation != first {
			t.Error("Start of a running executor changed its incarnation")
		}
		if err := h.exec.Stop(h.t.Context()); err != nil {
			t.Fatal(err)
		}
		h.sleep(time.Millisecond)
		if err := h.exec.Start(h.t.Context()); err != nil {
			t.Fatal(err)
		}
		h.settle()
		if h.heartbeat.Incarnation == first || h.heartbeat.Draining {
			t.Errorf("got heartbeat %+v after a restart, want a new incarnation that is not draining", h.heartbeat)
		}
		old := h.run("r1", 100)
		old.Incarnation = first
		h.ask("node-a", 10)
		h.send(old)
		h.wantIgnored("another incarnation", 1)
	})
}

func TestInvalidConfigsAreRejected(t *testing.T) {
	for _, cfg := range []exec.Config{
		{}, {Name: "UPPER"}, {Name: "-a"}, {Name: "a.b"}, {Name: "a234567890123456789012345678901234"},
		{Name: "a", Pool: "no good"}, {Name: "a", Slots: -1}, {Name: "a", Slots: 5000}, {Name: "a", Grace: -1},
	} {
		if _, err := exec.New(cfg, nil, nil); err == nil {
			t.Errorf("accepted the invalid config %+v", cfg)
		}
	}
}

// fakeApp is a runtime with one task.
type fakeApp struct{ *fakeRuntime }

func (fakeApp) Standby() int { return 2 }

func (fakeApp) Tasks() *wire.App { return wire.NewApp("shop", []string{"default"}, []string{"add"}) }

func (fakeApp) TasksChanged() <-chan struct{} { return nil }

func (fakeApp) Relay(context.Context, exec.OutboxSender) {}

func (fakeApp) Slots() int { return 1 }

func TestOnlyAnAnswerListsTheTasks(t *testing.T) {
	withApp := func(r *fakeRuntime) exec.Runtime { return fakeApp{r} }
	inBubbleWith(t, exec.Config{Slots: 1}, withApp, func(h *harness) {
		h.sleep(2 * wire.HeartbeatEvery)
		brief := h.heartbeat.App

		whole := h.sendAsk(wire.Ask{Owner: "standby", Stream: stream}).App
		if len(brief.Tasks) != 0 || len(whole.Tasks) != 1 || brief.Digest != whole.Digest {
			h.t.Errorf("the heartbeat has %+v and the answer %+v, want one digest, and the task only in the answer", brief, whole)
		}
	})
}
