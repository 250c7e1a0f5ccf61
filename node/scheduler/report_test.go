package scheduler_test

import (
	"encoding/json/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// An executor drops the lines of an acknowledged report, unless the leader says that no event has them.
func TestTheAcknowledgementSaysIfNoEventHasTheOutput(t *testing.T) {
	for name, c := range map[string]struct {
		kind   wire.OutcomeKind
		commit time.Duration
		void   bool
		want   bool
	}{
		"completed": {kind: wire.Completed},
		"completed, and repeated during a slow commit": {kind: wire.Completed, commit: 1500 * time.Millisecond},
		"lost with its worker":                         {kind: wire.Lost, want: true},
		"void":                                         {kind: wire.Completed, void: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t, delayAppends(c.commit))
				h.boot()
				defer h.Stop()

				printing := func(r wire.Run) (wire.Outcome, time.Duration) {
					if !r.HoldsOutput {
						t.Error("the run does not let its executor hold the output")
					}
					return wire.Outcome{Kind: c.kind, Logs: []wire.LogLine{{Time: time.Now(), Stream: "stdout", Text: "a"}}}, time.Millisecond
				}
				e := h.startExecutor("local", "i1", 1, printing, func(e *executor) {
					if c.void {
						e.changeReport = func(o *wire.Outcome) { o.Attempt += 100 }
					}
				})
				defer e.kill()

				first := make(chan wire.Stored, 1)
				e.subscribe(wire.DefaultPrefix.ExecSubject("local", wire.VerbStored), func(body []byte) {
					var s wire.Stored
					_ = json.Unmarshal(body, &s)
					select {
					case first <- s:
					default:
					}
				})

				h.createFunction("hello", "code")
				h.do(h.newItem("0000000000000001", "hello", 0))
				if got := <-first; (len(got.WithoutOutput) > 0) != c.want {
					t.Errorf("got %+v, want an attempt without output: %t", got, c.want)
				}
			})
		})
	}
}
