package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const failingCode = "def execute(current_user, **kwargs):\n    raise ValueError(\"no route\")\n"

// BenchmarkEnded measures one node with BENCH_ENDED runs that have ended, of which one in a thousand has failed: memory,
// the longest turn of the loop, the reads of runs, and the start after kill -9.
func BenchmarkEnded(b *testing.B) {
	runs := setting.Number(b, "BENCH_ENDED", 2_000_000)
	if runs == 0 || runs%api.ManyMax != 0 {
		b.Fatalf("BENCH_ENDED is %d: set it to a multiple of %d", runs, api.ManyMax)
	}
	failed := runs / rareEvery
	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		nc := p.Conn()
		mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"rare","code":%q}`, failingCode), `"id"`)
		start := time.Now()
		runItems(b, p, runs)
		b.ReportMetric(float64(runs)/time.Since(start).Seconds(), "runs/s")
		reportPeaks(b, p, "run")
		reportIdleMemory(b, p)
		b.ReportMetric(float64(bytesBelow(b, p.Dir))/(1<<20), "disk-MiB")
		measurePages(b, nc, "newest", "run.list", "")
		measurePages(b, nc, "failed", "run.list", `"status":"Failed"`)
		measurePages(b, nc, "rare-function", "run.list", `"function":"rare"`)
		measurePages(b, nc, "items", "item.list", `"order":"due"`)
		for _, r := range []read{
			{"count-completed", "run.count", `{"status":"Completed"}`, counted(runs - failed)},
			{"count-function", "run.count", `{"function":"f"}`, counted(runs - failed)},
			{"stats", "run.stats", `{}`, fmt.Sprintf(`"completed":%d,"failed":%d`, runs-failed, failed)},
			{"stats-rare", "run.stats", `{"function":"rare"}`, fmt.Sprintf(`"failed":%d`, failed)},
			{"health", "function.health", `{}`, fmt.Sprintf(`"failed":%d`, failed)},
			{"failures", "run.failures", `{}`, fmt.Sprintf(`"count":%d`, failed)},
			{"timeline", "run.timeline", `{}`, fmt.Sprintf(`"ended":%d`, runs)},
		} {
			r.measure(b, nc)
		}
		reportPeaks(b, p, "all")
		reportRestart(b, p, "run.count", `{"status":"Failed"}`, failed)
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// runItems creates items that are due at once, and returns when all have ended. It keeps the backlog short, so that the
// peak of the memory is that of ended runs.
func runItems(b *testing.B, p *cluster.Process, items int) {
	b.Helper()
	const backlog = 10_000
	nc, c := p.Conn(), p.Client(api.Admin)
	waitForEnded := func(want int) {
		wait.Until(b, fmt.Sprintf("%d items have ended", want), func() bool {
			time.Sleep(50 * time.Millisecond) // more frequent requests would slow down the node
			status, err := c.ClusterStatus(b.Context())
			return err == nil && status.Items[api.Completed]+status.Items[api.Failed] >= want
		})
	}
	for first := 0; first < items; first += api.ManyMax {
		if first%backlog == 0 {
			waitForEnded(first - backlog)
		}
		createMany(b, nc, first, func(n int) []byte {
			function := "f"
			if n%rareEvery == 0 {
				function = "rare"
			}
			return fmt.Appendf(nil, `{"name":"follow-up %d","after":"0s","function":%q,"data":{"lead":%d,"note":"%0100d"}}`, n, function, n, n)
		})
	}
	waitForEnded(items)
}
