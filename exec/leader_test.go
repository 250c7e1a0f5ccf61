package exec_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// A new leader learns of all attempts, gets their reports, and cannot start one again.
func TestANewLeaderTakesOverTheAttemptsUnderWay(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		ended, running, queued := h.run("ended", 100), h.run("running", 101), h.run("queued", 102)
		h.send(ended)
		h.complete("ended")
		h.send(running, queued)
		h.takeReports()
		h.wantAnswer(h.elect("node-b", 20), map[string]wire.AttemptState{
			"ended": wire.AttemptEnded, "running": wire.AttemptRunning, "queued": wire.AttemptQueued,
		})
		sendAgain := func() {
			for _, r := range []wire.Run{ended, running, queued} {
				r.Epoch = 20
				h.send(r)
			}
		}
		sendAgain()
		h.wantIgnored("already here", 3)
		h.complete("running")
		h.complete("queued")
		h.sleep(wire.ReportEvery)
		reported := map[string]bool{}
		for _, r := range h.takeReports() {
			reported[r.Data.Run] = r.Data.Kind == wire.Completed
		}
		if len(reported) != 3 || !reported["ended"] || !reported["running"] || !reported["queued"] {
			t.Errorf("got reports of %v, want that each run is completed", reported)
		}
		h.sendStored(firstAttempt("ended"), firstAttempt("running"), firstAttempt("queued"))
		h.wantAttempts(map[string]wire.AttemptState{})
		sendAgain()
		h.wantIgnored("already stored", 3)
		if got := fmt.Sprint(h.runtime.started()); got != "[ended running queued]" {
			t.Errorf("got started runs %s, want each once", got)
		}
	})
}

func TestAFormerLeaderIsIgnored(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		h.elect("node-b", 20)
		if h.ask("node-a", 10) != nil {
			t.Error("got an answer to a former leader")
		}
		h.sendAlive("node-a", stream, 10)
		h.wantIgnored("a past epoch", 2)
		h.sleep(wire.HeartbeatEvery)
		h.wantWindow("node-b", 4)
	})
}

// The first message of a new leader may be any.
func TestARunRaisesTheEpoch(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		newer := h.run("newer", 100)
		newer.Epoch = 20
		h.send(newer, h.run("older", 101))
		h.wantIgnored("a past epoch", 1)
		h.wantAnswer(h.elect("node-b", 20), map[string]wire.AttemptState{"newer": wire.AttemptRunning})
	})
}

func TestANodeWithoutAnEpochGetsAnAnswerAndDoesNotLead(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		if h.sendAsk(wire.Ask{Owner: "node-b", Stream: stream}) == nil {
			t.Error("got no answer")
		}
		h.sleep(wire.HeartbeatEvery)
		h.wantWindow("node-a", 4)
	})
}

func TestRunsBeforeTheFirstAskAndMessagesWithoutAStreamAreIgnored(t *testing.T) {
	inBubble(t, exec.Config{Slots: 4}, func(h *harness) {
		if err := h.exec.Stop(h.t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := h.exec.Start(h.t.Context()); err != nil {
			t.Fatal(err)
		}
		h.settle()
		h.send(h.run("r1", 100))
		h.sendAlive("node-a", "", 10)
		h.wantIgnored("another stream", 2)
	})
}

// An executor accepts another event stream, or a restored older copy of its own, only after the leader was silent for
// wire.LostAfter. Then it forgets all attempts of the old one.
func TestAnExecutorChangesStreamsAfterSilence(t *testing.T) {
	for next, why := range map[string]string{"stream-2": "another stream", stream: "a past epoch"} {
		t.Run(why, func(t *testing.T) { changeStream(t, next, why) })
	}
}

func changeStream(t *testing.T, next, why string) {
	t.Helper()
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		h.send(h.run("r1", 100), h.run("r2", 101))
		h.sleep(wire.LostAfter - time.Second)
		h.sendStored() // any message shows that the leader lives
		h.sleep(wire.LostAfter - time.Second)
		other := wire.Ask{Owner: "node-x", Stream: next, Epochs: wire.OneEpoch(3), Replaces: h.epoch}
		if h.sendAsk(other) != nil {
			t.Fatal("got an answer to another stream while the leader of the current one is alive")
		}
		h.sendAlive("node-x", next, 3)
		h.wantIgnored(why, 2)
		h.sleep(time.Second)
		h.takeReports()
		h.wantAnswer(h.sendAsk(other), map[string]wire.AttemptState{})
		h.sleep(wire.ReportEvery)
		if n := len(h.takeReports()); n != 0 {
			t.Errorf("got %d reports for the old stream, want none", n)
		}
		fresh := h.run("r1", 7) // claims, epochs, code and attempts of the old stream do not count
		fresh.Stream, fresh.Epoch = next, 3
		h.send(fresh)
		if got := fmt.Sprint(h.runtime.started()); got != "[r1 r1]" {
			t.Errorf("got started runs %v, want r1 of each stream", got)
		}
		missing := h.run("r2", 8)
		missing.Stream, missing.Epoch, missing.Code = next, 3, ""
		h.send(missing)
		h.wantReport(wire.CodeMissing)
	})
}

// A former leader may not know of the election yet. If the executor took it for the leader of a restored stream, it would
// forget its attempts, and the next leader would send them again.
func TestAFormerLeaderIsIgnoredAlsoAfterSilence(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		h.send(h.run("r1", 100))
		h.sleep(wire.LostAfter + time.Second)
		h.sendAlive("node-x", stream, 3)
		if h.sendAsk(wire.Ask{Owner: "node-x", Stream: stream, Epochs: wire.OneEpoch(3)}) != nil {
			t.Error("got an answer to a former leader")
		}
		answer := h.sendAsk(wire.Ask{Owner: "node-x", Stream: stream, Epochs: wire.OneEpoch(h.epoch + 1)})
		if h.wantAnswer(answer, map[string]wire.AttemptState{"r1": wire.AttemptRunning}); answer.Epoch != h.epoch+1 {
			t.Errorf("the executor says that it follows the epoch %d, want %d", answer.Epoch, h.epoch+1)
		}
	})
}
