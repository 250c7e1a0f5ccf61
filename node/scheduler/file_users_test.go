package scheduler_test

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/memlog"
)

func TestCodeWithFilesPrefersACurrentExecutor(t *testing.T) {
	for code, usesFiles := range map[string]bool{
		"return valstorm.attach('a', b'')":       true,
		"valstorm.open(report)":                  true,
		"from valstorm import (\nrun,\nattach)":  true,
		"from valstorm import run\nopen('a')":    false,
		"mail.attach(part)  # valstorm.attach()": false,
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t, memlog.Faults{})
			h.boot()
			defer h.Stop()

			serve := func(name string) *executor {
				return newPlayer(h).start(name, "i1", func(e *executor) {
					e.changeHeartbeat = func(b *wire.Heartbeat) { b.Choices = name == "new" }
					e.run = func(wire.Run) (wire.Outcome, time.Duration) { return wire.Outcome{Kind: wire.Completed}, time.Second }
				})
			}
			old := serve("old")
			current := serve("new")
			time.Sleep(10 * time.Second)

			h.createFunction("f", code)
			for n := range 20 {
				h.do(h.newItem(strconv.Itoa(n), "f", 0))
			}
			time.Sleep(time.Minute)
			if got := len(current.runs()); (got == 20) != usesFiles {
				t.Errorf("%q: the current executor has got %d of 20 runs", code, got)
			}

			current.kill()
			time.Sleep(time.Minute)
			h.do(h.newItem("last", "f", 0))
			time.Sleep(time.Minute)
			if len(old.runs()["run_last"]) == 0 {
				t.Errorf("%q: the only executor has not got the run", code)
			}
		})
	}
}
