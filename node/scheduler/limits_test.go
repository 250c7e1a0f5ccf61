package scheduler_test

import (
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// runOf returns the record of an item's run, read from the log.
func (h *harness) runOf(item string) api.Run {
	h.t.Helper()
	id := eventlog.PrefixItem + item
	var run api.Run
	if err := h.Read(h.t.Context(), func(s *projection.State) {
		events, seqs, err := eventlog.History(h.t.Context(), h.log, id, s.Job(id).Seq)
		if err != nil {
			h.t.Error(err)
			return
		}
		i := projection.JobFromLog(events, seqs)
		run = *record.Run(&i, s)
	}); err != nil {
		h.t.Fatal(err)
	}
	return run
}

// An executor gets the function's limits at the time of the claim. The run's record says in which sandbox it ran
// and how it was stopped.
func TestLimitsReachTheExecutor(t *testing.T) {
	withScheduler(t, func(t *testing.T, h *harness) {
		e := h.startExecutor("local", "i1", 1, func(r wire.Run) (wire.Outcome, time.Duration) {
			o := wire.Outcome{Kind: wire.Completed, Result: []byte("1"), Sandbox: "restricted"}
			if r.Fresh {
				o = wire.Outcome{Kind: wire.TimedOut, Error: &wire.Error{Type: "Timeout", Message: "too long"}, Sandbox: r.Sandbox, Stopped: "killed"}
			}
			return o, time.Millisecond
		})
		defer e.kill()
		h.createFunction("f", "code")
		h.do(h.newItem("0000000000000001", "f", time.Second))
		time.Sleep(2 * time.Second)
		change, err := command.NewUpdate(h.by("admin"), eventlog.EntityFunction, command.ReadBody(request(api.FunctionInput{
			ID: eventlog.PrefixFunction + "f", Isolation: new("fresh"), Sandbox: new("isolated"), CPULimit: new("1500ms"),
			ProcessLimit: new(8), FileLimit: new(32), FileSizeLimit: new("3MiB"), OutputLimit: new("2KiB"), Env: &[]string{"KEY", "B"},
		})), "")
		if err != nil {
			t.Fatal(err)
		}
		h.do(change, h.newItem("0000000000000002", "f", time.Second))
		time.Sleep(2 * time.Second)

		runs := e.runs()
		if r := runs["run_0000000000000001"][0]; r.Fresh || r.Sandbox != "" || r.CPULimitMS != 0 || r.ProcessLimit != 64 || r.FileLimit != 256 || r.FileSizeLimit != 0 || r.OutputLimit != wire.OutputBytesMax || len(r.Env) > 0 {
			t.Errorf("a function without limits was sent as %+v, want the defaults", r)
		}
		if r := runs["run_0000000000000002"][0]; !r.Fresh || r.Sandbox != "isolated" || r.CPULimitMS != 1500 || r.ProcessLimit != 8 || r.FileLimit != 32 || r.FileSizeLimit != 3<<20 || r.OutputLimit != 2048 || !slices.Equal(r.Env, []string{"KEY", "B"}) {
			t.Errorf("a function with limits was sent as %+v, want its limits", r)
		}
		if r := runs["run_0000000000000002"][0]; r.Version != 1 || r.Code != "" {
			t.Errorf("after an update of the limits, the run has version %d and the code %q, want version 1 without its code", r.Version, r.Code)
		}
		if r := h.runOf("0000000000000001"); r.Status != api.Completed || r.Sandbox != "restricted" || r.Stopped != "" {
			t.Errorf("the first run is %s in the sandbox %q, stopped %q; want Completed, restricted, not stopped", r.Status, r.Sandbox, r.Stopped)
		}
		if r := h.runOf("0000000000000002"); r.Status != api.Failed || r.Sandbox != "isolated" || r.Stopped != "killed" {
			t.Errorf("the second run is %s in the sandbox %q, stopped %q; want Failed, isolated, killed", r.Status, r.Sandbox, r.Stopped)
		}
		h.judge()
	})
}

// Callers can set the output limit of a function as high as executors support.
func TestTheLargestOutputLimit(t *testing.T) {
	if api.OutputLimitMax != wire.OutputBytesMax {
		t.Errorf("the API allows %d bytes of output, executors keep %d; want the same", api.OutputLimitMax, wire.OutputBytesMax)
	}
}
