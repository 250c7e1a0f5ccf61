package scheduler_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func (h *harness) pauseFunction(name string) {
	h.made(command.NewPauseFunction(h.by("admin"), api.Pause{ID: "fun_" + name}))
}

func (h *harness) resumeFunction(name string) {
	h.made(command.NewResumeFunction(h.by("admin"), api.Pause{ID: "fun_" + name}))
	time.Sleep(5 * time.Second)
}

func TestOnlyAResumeEndsThePauseOfAFunction(t *testing.T) {
	for name, meanwhile := range map[string]func(*harness){
		"new code":  func(h *harness) { h.update(eventlog.EntityFunction, "fun_bill", `"code":"new"`) },
		"a limit":   func(h *harness) { h.createLimit(`"functions":["bill","mail"],"concurrency":1`) },
		"a restart": func(h *harness) { h.restart(0) },
		"pruning": func(h *harness) {
			h.erase()
			h.restart(0)
		},
		"a restore": func(h *harness) {
			h.restore(0)
			h.do(h.endHold(eventlog.OverdueRun))
		},
	} {
		t.Run(name, func(t *testing.T) {
			withScheduler(t, func(_ *testing.T, h *harness) {
				defer func() { h.Stop() }()
				h.serve(1, succeed(time.Millisecond), "bill", "mail")
				h.pauseFunction("bill")
				h.burst("bill", "a", 2)

				meanwhile(h)
				h.burst("mail", "b", 1)
				time.Sleep(10 * time.Second)
				h.wantStatuses(map[string]projection.Status{"a0000": projection.Queued, "b0000": projection.Completed})

				h.resumeFunction("bill")
				h.wantStatuses(map[string]projection.Status{"a0000": projection.Completed, "a0001": projection.Completed})
				h.judge()
			})
		})
	}
}

func TestAPausedFunctionStartsNoRetryAndItsRunsStillExpire(t *testing.T) {
	withScheduler(t, func(_ *testing.T, h *harness) {
		h.serve(1, snoozeFirst("a0000", wire.SnoozeGroup, 10*time.Second), "bill")
		h.burst("bill", "a", 1)
		time.Sleep(5 * time.Second)

		h.pauseFunction("bill")
		h.burst("bill", "b", 1, func(in *api.ItemInput) { in.StartWithin = new("30s") })
		time.Sleep(time.Minute)
		h.wantStatuses(map[string]projection.Status{"a0000": projection.Queued, "b0000": projection.Canceled})

		h.resumeFunction("bill")
		h.wantStatuses(map[string]projection.Status{"a0000": projection.Completed})
		h.judge()
	})
}
