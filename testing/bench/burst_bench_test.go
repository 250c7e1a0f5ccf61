package bench

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// BenchmarkBurst measures how many runs one node completes per second if 100,000 items are due at one moment.
func BenchmarkBurst(b *testing.B) {
	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		measureBurst(b, p, 100_000, 15*time.Second)
		reportPeaks(b, p, "all")
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// measureBurst creates items that are all due after some time, and reports how fast they then complete.
func measureBurst(b *testing.B, leader *cluster.Process, items int, ahead time.Duration) {
	b.Helper()
	due := time.Now().Add(ahead)
	createInBulk(b, leader.Conn(), items, due.UTC().Format(time.RFC3339Nano))
	measureCompletion(b, leader, items, due)
}

// measureCompletion reports how fast items complete from the moment at which all are due.
func measureCompletion(b *testing.B, leader *cluster.Process, items int, due time.Time) {
	b.Helper()
	if late := time.Since(due); late > 0 {
		b.Fatalf("the last item was created %v after it was due", late)
	}
	c := leader.Client(api.Admin)
	time.Sleep(time.Until(due)) // real processes, real time
	for done := 0; done < items; {
		before := done
		wait.Until(b, "more items are completed", func() bool {
			time.Sleep(100 * time.Millisecond) // more frequent requests would slow down the nodes
			if status, err := c.ClusterStatus(b.Context()); err == nil {
				done = status.Items[api.Completed]
			}
			return done > before
		})
	}
	b.ReportMetric(float64(items)/time.Since(due).Seconds(), "runs/s")
}
