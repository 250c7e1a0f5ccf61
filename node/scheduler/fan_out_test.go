package scheduler_test

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// The calls end between a mark and its sweep, so a fold from that mark must know their caller.
func TestTheResultsOfAFanOutOutlastItsPrunedCalls(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, _ *player) {
		h.createFunction("child", "valstorm.sleep 90s\nreturn 100000")
		h.begin("valstorm.call_each child 4 spills\nvalstorm.wait_for go")
		time.Sleep(time.Minute)
		for range 2 {
			h.erase()
			h.rebuild()
		}

		h.after(0, "Queued: wait 1 Completed, wait 2 Waiting")
		if calls := h.calls(); calls != "map[]" {
			t.Errorf("the calls are %s, want them pruned", calls)
		}
		h.see(func(s *projection.State) {
			for n := 1; n <= 4; n++ {
				if row := s.CallRow(s.Job("sci_one"), n); len(row.Result) < 100_000 {
					t.Errorf("row %d has a result of %d bytes", n, len(row.Result))
				}
			}
		})
	})
}

func TestARerunFailsBeforeItsCodeIfItsKeptCallsArePruned(t *testing.T) {
	withHistory(t, func(t *testing.T, h *harness, p *player) {
		h.createFunction("child", "return 100000")
		h.begin("valstorm.call_each child 4 spills")
		h.after(time.Minute, "Completed: wait 1 Completed")
		h.wantStoresFit()
		h.do(h.edit(eventlog.EntityFunction, `{"id":"fun_f","code":"valstorm.call_each child 4\nvalstorm.step more"}`))

		of := h.job("sci_one")
		rerun, err := command.NewRetry(h.by("admin"), api.Call{Repeat: true}, of, "run_again")
		if err == nil {
			h.see(func(s *projection.State) { err = rerun.KeepWork(s, of, s.Journal(of)) })
		}
		if err != nil {
			t.Fatal(err)
		}

		h.erase()
		h.do(rerun)
		time.Sleep(time.Minute)

		p.wantBegan("")
		if job := h.job("run_again"); job.Status != projection.Failed || !strings.Contains(job.Live.Run.Error.Message, "retention") {
			t.Errorf("the rerun is %v: %+v", job.Status, job.Live.Run)
		}
	})
}
