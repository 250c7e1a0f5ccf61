package exec_test

import (
	"context"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// inSeries starts r0 on one slot, with r1 to r3 reserved. All came in one message, and one of another function behind them.
func inSeries(t *testing.T, test func(h *harness, series exec.Series)) {
	t.Helper()
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		message, other := h.run("r0", 100), h.run("other", 100)
		for _, id := range []string{"r1", "r2", "r3"} {
			own := message.Own()
			own.Run = id
			message.Add(2, new(message.With(own)))
		}
		message.Add(3, &other.RunSpec)
		h.runtime.ignoreCancel(true) // the context of r0 ends with Next
		h.send(message)
		h.runtime.ignoreCancel(false)
		series := h.runtime.call("r0").callbacks.Series
		var reserved []string
		for _, spec := range series.Reserve(16) {
			if reserved = append(reserved, spec.Run); spec.Code != "code of r0" {
				t.Errorf("%s has the code %q, want that of r0", spec.Run, spec.Code)
			}
		}
		if want := []string{"r1", "r2", "r3"}; !slices.Equal(reserved, want) {
			h.t.Fatalf("got %v reserved, want %v", reserved, want)
		}
		test(h, series)
	})
}

func TestASeriesReportsInOneMessage(t *testing.T) {
	inSeries(t, func(h *harness, series exec.Series) {
		for range 3 {
			series.Next(success())
		}
		series.Release(0)
		h.settle()
		if reports := h.takeReports(); len(reports) != 3 || h.reportMessages != 1 {
			t.Errorf("got %d reports in %d messages, want 3 in 1", len(reports), h.reportMessages)
		}
		answer := h.ask(h.leader, h.epoch)
		h.wantAnswer(answer, map[string]wire.AttemptState{"r0": "ended", "r1": "ended", "r2": "ended", "r3": "running", "other": "queued"})
		if answer.Busy != 1 {
			t.Errorf("got %d busy slots, want 1", answer.Busy)
		}
		h.complete("r0")
	})
}

func TestReleasedAttemptsComeFirstAndAreNotReservedAgain(t *testing.T) {
	inSeries(t, func(h *harness, series exec.Series) {
		series.Release(3)
		h.complete("r0")
		if again := h.runtime.call("r1").callbacks.Series.Reserve(16); len(again) > 0 {
			t.Errorf("got %d attempts reserved a second time, want none", len(again))
		}
		for _, id := range []string{"r1", "r2", "r3"} {
			h.complete(id)
		}
		if got, want := h.runtime.started(), []string{"r0", "r1", "r2", "r3", "other"}; !slices.Equal(got, want) {
			t.Errorf("got the order %v, want %v", got, want)
		}
	})
}

func TestACancelReachesReservedAttempts(t *testing.T) {
	inSeries(t, func(h *harness, series exec.Series) {
		h.sendCancel("r1", 1)
		h.sendCancel("r3", 1)
		if reports := h.takeReports(); len(reports) > 0 {
			t.Errorf("got %+v for attempts that may have begun, want no report", reports)
		}
		series.Release(2)
		h.settle()
		if got := h.wantReport(wire.Canceled).Data.Run; got != "r3" {
			t.Errorf("got %s canceled, want r3", got)
		}
		if ctx, _ := series.Next(success()); ctx.Err() == nil {
			t.Error("r1 was canceled, and its context goes on")
		}
		h.complete("r0")
	})
}

func TestAStopReachesReservedAttempts(t *testing.T) {
	inSeries(t, func(h *harness, series exec.Series) {
		ended, cancel := context.WithCancel(h.t.Context())
		cancel()
		stopped := make(chan error)
		go func() { stopped <- h.exec.Stop(ended) }()
		h.settle()
		series.Release(2)
		if next, _ := series.Next(wire.Outcome{Kind: wire.Canceled}); next.Err() == nil {
			t.Error("r1 goes on after the stop")
		}
		h.complete("r0")
		if err := <-stopped; err != nil {
			t.Error(err)
		}
		h.settle()
		var handedBack []string
		for _, r := range h.takeReports() {
			if r.Data.Kind == wire.HandedBack {
				handedBack = append(handedBack, r.Data.Run)
			}
		}
		if slices.Sort(handedBack); !slices.Equal(handedBack, []string{"other", "r2", "r3"}) {
			t.Errorf("got %v handed back, want other, r2 and r3", handedBack)
		}
	})
}
