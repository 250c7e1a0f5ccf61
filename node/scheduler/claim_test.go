package scheduler_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// updateFunction changes the given fields of a function.
func (h *harness) updateFunction(id string, in api.FunctionInput) {
	h.t.Helper()
	in.ID = eventlog.PrefixFunction + id
	c, err := command.NewUpdate(h.by("admin"), eventlog.EntityFunction, command.ReadBody(request(in)), "")
	if err != nil {
		h.t.Fatal(err)
	}
	h.do(c)
}

// A run's record has the function version of its claim and times by the leader's clock, whatever the executor
// reports.
func TestTheRecordIgnoresWrongVersionsAndTimesInReports(t *testing.T) {
	year := func(y int) time.Time { return time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC) }
	for name, change := range map[string]func(*wire.Outcome){
		"an old version":         func(o *wire.Outcome) { o.FunctionVersion = 1 },
		"a future version":       func(o *wire.Outcome) { o.FunctionVersion = 99 },
		"a negative version":     func(o *wire.Outcome) { o.FunctionVersion = -1 },
		"a clock an hour behind": func(o *wire.Outcome) { o.Started, o.Finished = o.Started.Add(-time.Hour), o.Finished.Add(-time.Hour) },
		"a clock an hour ahead":  func(o *wire.Outcome) { o.Started, o.Finished = o.Started.Add(time.Hour), o.Finished.Add(time.Hour) },
		"an end before the start": func(o *wire.Outcome) {
			o.Started, o.Finished = o.Finished, o.Started
		},
		"times thousands of years apart": func(o *wire.Outcome) { o.Started, o.Finished = year(2), year(9999) },
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(t *testing.T, h *harness) {
				e := h.startExecutor("local", "i1", 1, succeed(2*time.Second))
				defer e.kill()
				e.changeReport = change
				h.createFunction("hello", "version 1")
				h.updateFunction("hello", api.FunctionInput{Code: new("version 2")})
				created := time.Now()
				h.do(h.newItem("0000000000000001", "hello", 0))
				time.Sleep(10 * time.Second)
				h.judge().AllEnded()
				run := h.runOf("0000000000000001")
				if run.FunctionVersion != 2 {
					t.Errorf("the record has function version %d, want 2", run.FunctionVersion)
				}
				started, finished := run.Started.Std(), run.Finished.Std()
				if started.Before(created) || finished.Before(started) || finished.After(created.Add(4*time.Second)) {
					t.Errorf("the record says that it ran from %[2]v to %[3]v, want a time within 4 s after %[1]v", created, started, finished)
				}
			})
		})
	}
}

// A run's record has the function version of its claim, although the node restarts during the run.
func TestARunKeepsItsFunctionVersionAfterARestart(t *testing.T) {
	for name, change := range map[string]func(*harness){
		"the function stays the same": func(*harness) {},
		"the function is updated":     func(h *harness) { h.updateFunction("hello", api.FunctionInput{Code: new("version 3")}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, memlog.Faults{})
				h.boot()
				e := h.startExecutor("local", "i1", 1, succeed(10*time.Second))
				defer e.kill()
				e.changeReport = func(o *wire.Outcome) { o.FunctionVersion = 7 }
				h.createFunction("hello", "version 1")
				h.updateFunction("hello", api.FunctionInput{Code: new("version 2")})
				h.do(h.newItem("0000000000000001", "hello", 0))
				time.Sleep(2 * time.Second)
				change(h)
				h.Stop()
				h.boot()
				defer h.Stop()
				time.Sleep(20 * time.Second)
				h.judge().AllEnded()
				if run := h.runOf("0000000000000001"); run.FunctionVersion != 2 || h.status("0000000000000001") != projection.Completed {
					t.Errorf("the record has function version %d and status %s, want version 2 and Completed", run.FunctionVersion, run.Status)
				}
			})
		})
	}
}
