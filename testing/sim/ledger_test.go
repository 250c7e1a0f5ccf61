package sim

import (
	"bytes"
	"slices"
	"testing"
	"testing/cryptotest"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/testing/setting"
)

// TestLedgerControls proves that judgeLedgers finds a ledger that differs from the log. Each case changes the log of the model.
func TestLedgerControls(t *testing.T) {
	setting.Long(t)
	unnoticed := [][2]string{
		{`"cron_schedule":"*/20 `, `"cron_schedule":"*/10 `},
		{`belfry.trigger.paused`, `belfry.trigger.ignored`},
		{`belfry.trigger.skipped`, `belfry.trigger.ignored`},
		{`"retry_of"`, `"ignored"`},
	}

	for seed := uint64(1); seed <= worldsMax && len(unnoticed) > 0; seed++ {
		cryptotest.SetGlobalRandom(t, seed)
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(seed)
			if w.plan.scale != time.Second {
				return
			}

			w.plan.crons = []string{"*/20 * * * * *"}
			w.plan.commands = 200 // so that one world usually has all cases
			w.plan.ledgers = true
			w.live()
			defer w.stop()

			v := w.judge()
			if len(w.failures) > 0 {
				t.Fatal(w.failures)
			}

			unnoticed = slices.DeleteFunc(unnoticed, func(change [2]string) bool {
				commits := w.commits()
				for n := range commits {
					commits[n].Body = bytes.ReplaceAll(commits[n].Body, []byte(change[0]), []byte(change[1]))
				}

				before := len(w.failures)
				w.judgeLedgers(commits, v)
				return len(w.failures) > before
			})
		})
	}

	if len(unnoticed) > 0 {
		t.Errorf("no ledger in %d worlds differed after the changes %q", worldsMax, unnoticed)
	}
}
