package scheduler_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

func TestACrashDuringTheCommitOfAClaimFailsNoRunIfThatIsCertain(t *testing.T) {
	for name, c := range map[string]struct {
		acknowledged func(claim uint64) uint64
		want         projection.Status
	}{
		"the claim was not acknowledged":    {func(claim uint64) uint64 { return claim - 1 }, projection.Completed},
		"it was, so its run may have begun": {func(claim uint64) uint64 { return claim }, projection.Failed},
		"the record is out of date":         {func(claim uint64) uint64 { return claim - 2 }, projection.Failed},
		"the machine has restarted":         {func(uint64) uint64 { return 0 }, projection.Failed},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var hangs atomic.Bool
				h := newHarness(t, memlog.Faults{BeforeAppend: func(string, string) memlog.Fault {
					if hangs.Swap(false) {
						return memlog.Fault{Kind: memlog.AckLost, Delay: time.Minute}
					}
					return memlog.Fault{}
				}})

				old := h.boot()
				executor := h.serve(1, succeed(time.Second), "f")
				h.updateFunction("f", api.FunctionInput{OnExecutorLoss: new("fail")})
				h.do(h.newItem("0000000000000001", "f", time.Second))

				hangs.Store(true)
				time.Sleep(time.Second + time.Millisecond)
				h.lastAcknowledged = c.acknowledged(old.LastSeq() + 1)

				executor.kill()
				old.Fail(errors.New("killed"))
				old.Stop()

				defer h.boot().Stop()
				defer h.startExecutor("local", "i2", 1, succeed(time.Second)).kill()
				time.Sleep(10 * time.Second)

				if got := h.status("0000000000000001"); got != c.want {
					t.Errorf("the item is %v, want %v", got, c.want)
				}
				h.judge()
			})
		})
	}
}
