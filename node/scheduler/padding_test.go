package scheduler_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/memlog"
)

func TestPaddingOnAFullDiskWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, memlog.Faults{})
		h.Scheduler = scheduler.New(scheduler.Config{
			Node: "local", Process: "A", Log: h.log, Alone: true, Stream: streamID, Bus: h.bus, Logger: h.logger,
			PadBytes: 400_000, Room: func() int64 { return 300_000 },
		})
		if err := h.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer h.Stop()
		h.SetDiskFull("disk full")
		h.limitHistory(time.Hour, 0)
		time.Sleep(time.Minute)
		if past, err := h.history(), h.CheckHistory(); past.Padded > 0 || len(past.Marks) > 0 || !strings.Contains(fmt.Sprint(err), "padding") {
			t.Errorf("on a full disk history is %+v, want no padding, and a problem that says so: %v", past, err)
		}
		h.SetDiskFull("")
		time.Sleep(time.Minute)
		if past, err := h.history(), h.CheckHistory(); len(past.Marks) != 1 || err != nil {
			t.Errorf("with room history is %+v, want a mark: %v", past, err)
		}
	})
}
