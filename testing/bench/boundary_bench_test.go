package bench

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// BenchmarkBoundary measures what a retention boundary costs while 1,000,000 items are queued. Two bursts of items run, and
// a boundary lies between the creation and the start of the second.
func BenchmarkBoundary(b *testing.B) {
	const queued, burst = 1_000_000, 50_000
	useDefaultCollector(b)
	// Otherwise the queued items would cause boundaries at moments of their own.
	program := cluster.BuildChanged(b, cluster.Change{File: "node/scheduler/history.go", Old: "k.endsSection(r)", New: "false"})

	for b.Loop() {
		p := cluster.New(b)
		p.Program = program
		p.Start()
		createFunction(b, p.Conn(), "f", `def execute(current_user, **kwargs): pass`)
		createInBulk(b, p.Conn(), queued, farAhead)

		measureHeldBurst(b, p, "plain", burst, func() {})
		measureHeldBurst(b, p, "crossing", burst, func() { measureBoundary(b, p) })
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// measureBoundary causes a boundary with a limit that prunes nothing. The reported bytes include the event of that limit.
func measureBoundary(b *testing.B, p *cluster.Process) {
	b.Helper()
	before := streamBytes(b, p)
	if _, err := p.Client(api.Admin).SetHistory(b.Context(), api.HistorySet{KeepBytes: new(eventlog.Size(1 << 40))}); err != nil {
		b.Fatal(err)
	}

	time.Sleep(5 * time.Second) // real processes, real time
	b.ReportMetric(streamBytes(b, p)-before, "boundary-B")
}

// measureHeldBurst creates due items during a drain, calls meanwhile, and lets them run.
func measureHeldBurst(b *testing.B, p *cluster.Process, name string, items int, meanwhile func()) {
	b.Helper()
	nc := p.Conn()
	c := p.Client(api.Admin)
	bytes := streamBytes(b, p)
	done := statusOf(b, c).Items[api.Completed]

	mustAsk(b, nc, "cluster.drain", `{}`, "")
	createInBulk(b, nc, items, time.Now().UTC().Format(time.RFC3339))
	meanwhile()

	began := time.Now()
	mustAsk(b, nc, "cluster.drain", `{"undo":true}`, "")
	for all := done + items; done < all; {
		before := done
		wait.Until(b, "more items are completed", func() bool {
			time.Sleep(100 * time.Millisecond) // more frequent requests would slow down the node
			done = statusOf(b, c).Items[api.Completed]
			return done > before
		})
	}

	b.ReportMetric(float64(items)/time.Since(began).Seconds(), name+"-runs/s")
	b.ReportMetric((streamBytes(b, p)-bytes)/float64(items), name+"-B/run")
}

func streamBytes(b *testing.B, p *cluster.Process) float64 {
	b.Helper()
	return float64(statusOf(b, p.Client(api.Admin)).Stream.Bytes)
}
