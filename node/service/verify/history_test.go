package verify_test

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/service/verify"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// withCut returns a log with a cleared cut that is not purged yet, and the mark of that cut.
func withCut(t *testing.T) (log *memlog.Log, s *scheduler.Scheduler, mark uint64) {
	t.Helper()
	log = memlog.New(memlog.Faults{})
	startScheduler(t, log, 5, "").Stop()
	s = scheduler.New(scheduler.Config{
		Node: "local", Process: "B", Version: "test", Alone: true, Log: log, Stream: "01STREAM", Bus: noBus{},
		CutGrace: time.Second, Logger: slog.New(slog.DiscardHandler),
	})
	if err := s.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Stop)
	erase := command.EraseHistory{By: command.By{User: api.Admin, Now: eventlog.TimeOf(time.Now()), CauseIndex: -1}, ID: s.NewID("")}
	if _, err := s.Do(t.Context(), scheduler.Request{Commands: []command.Command{erase}}); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Minute)
	if err := s.Read(t.Context(), func(state *projection.State) { mark = state.History().Cleared }); err != nil || mark < 5 {
		t.Fatalf("history is cleared before %d, want a cut: %v", mark, err)
	}
	return log, s, mark
}

// A log may begin anywhere up to its cut. The verdict says what that leaves out.
func TestALogWithoutItsBeginning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, s, mark := withCut(t)
		for _, first := range []uint64{3, mark} {
			_ = log.Purge(t.Context(), first)
			v := verdictOf(t, log, s, 2) // the request is older than the cut
			if v.Status != api.VerifyClean || v.FirstSeq != first || v.Compared != 1 || len(v.Notes) != 1 || slices.Contains(v.Properties, "M1") {
				t.Errorf("the verdict from %d on is %+v, want clean, compared, with a note and without M1", first, v)
			}
		}
		if v := verdictOf(t, log, wrongHash{s}, s.LastSeq()); v.ViolationCount != 1 || v.Violations[0].Property != "P1" {
			t.Errorf("the verdict on a wrong state is %+v, want P1", v)
		}
		_ = log.Purge(t.Context(), mark+1)
		if v := verdictOf(t, log, s, s.LastSeq()); v.ViolationCount != 1 || v.Violations[0].Property != "L3" {
			t.Errorf("the verdict without the mark is %+v, want L3", v)
		}
	})
}

// purgedWhileRead purges a log after each message that it delivers.
type purgedWhileRead struct {
	*memlog.Log
	before uint64
}

func (l purgedWhileRead) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	return l.Log.Follow(ctx, seq, func(m eventlog.Message) error {
		_ = l.Purge(ctx, l.before)
		return deliver(m)
	})
}

func TestAPurgeRestartsAVerification(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, s, mark := withCut(t)
		if v := verdictOf(t, purgedWhileRead{log, mark}, s, s.LastSeq()); v.Status != api.VerifyClean || v.FirstSeq != mark {
			t.Errorf("the verdict is %+v, want clean from %d on", v, mark)
		}
	})
}

func TestASealIsCheckedBeforeAndAfterAPurge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, s, mark := withCut(t)
		var right eventlog.Seal
		for seq := uint64(1); seq <= mark+1; seq++ {
			m, _ := log.Get(t.Context(), seq)
			right = right.Next(seq, m.Body)
		}
		for _, first := range []uint64{1, mark} {
			_ = log.Purge(t.Context(), first)
			for seal, want := range map[eventlog.Seal]string{right: "", {Seq: right.Seq}: "it was changed", {Seq: 999}: "it was shortened"} {
				v, err := verify.Config{}.Verify(t.Context(), log, s, verify.Scope{Target: s.LastSeq(), Seal: &seal}, ignore)
				if err != nil || v.Seal != seal.String() || v.ViolationCount != min(len(want), 1) || want != "" && !strings.Contains(v.Violations[0].Text, want) {
					t.Errorf("from %d on, the verdict on %s is %+v, error %v, want %q", first, seal, v, err, want)
				}
			}
		}
	})
}
