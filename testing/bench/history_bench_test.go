package bench

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func statusOf(b *testing.B, p *cluster.Process) api.ClusterStatus {
	b.Helper()
	nc := p.Conn()
	defer nc.Close()
	status, err := client.New(nc, api.Admin).ClusterStatus(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	return status
}

// BenchmarkHistory has a node do 200 runs a second for BENCH_MINUTES, under a limit of bytes. Between two cuts it takes the
// highest size of the data directory, and the median of the memory. Soon after each cut it times a start after kill -9.
// It reports how far each of the three varies from the second cut on.
func BenchmarkHistory(b *testing.B) {
	const rate, keepBytes, settled = 200, 256 << 20, 20 * time.Second
	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		if _, err := p.Client(api.Admin).SetHistory(b.Context(), api.HistorySet{KeepBytes: new(eventlog.Size(keepBytes))}); err != nil {
			b.Fatal(err)
		}
		var disks, memories, starts, memory []float64
		var disk float64
		var cutAt time.Time
		nc, begin, first, items := p.Conn(), time.Now(), uint64(1), make([]string, rate)
		seconds := 60 * setting.Number(b, "BENCH_MINUTES", 30)
		for second := range seconds {
			now := begin.Add(time.Duration(second) * time.Second)
			time.Sleep(time.Until(now)) // real processes, real time
			for n := range items {
				items[n] = item(second*rate+n, now.Add(time.Second+time.Duration(n)*time.Second/rate).UTC().Format(time.RFC3339Nano))
			}
			if err := request(nc, "item.create_many", `{"items":[`+strings.Join(items, ",")+`]}`); err != nil {
				b.Fatal(err)
			}
			status := statusOf(b, p)
			disk, memory = max(disk, float64(status.History.DiskBytes)/(1<<20)), append(memory, memoryOf(b, p, resident))
			if status.History.FirstSeq != first {
				slices.Sort(memory)
				disks, memories = append(disks, disk), append(memories, memory[len(memory)/2])
				first, cutAt, disk, memory = status.History.FirstSeq, time.Now(), 0, nil
			}
			if len(starts) < len(disks) && time.Since(cutAt) > settled {
				nc.Close()
				p.Kill()
				p.Start()
				nc, starts = p.Conn(), append(starts, p.Startup.Seconds())
				n := len(starts) - 1
				b.Logf("cut %d after %v: before it %.0f MiB of disk and %.0f MiB of memory; a start takes %.2f s; items %v",
					n+1, cutAt.Sub(begin).Round(time.Second), disks[n], memories[n], starts[n], status.Items)
			}
		}
		if len(starts) < 5 {
			b.Fatalf("history was cut %d times, want 5 at least: give it more minutes", len(starts))
		}
		for name, figures := range map[string][]float64{"disk": disks[1:], "memory": memories[1:], "start": starts[1:]} {
			b.ReportMetric(100*(slices.Max(figures)/slices.Min(figures)-1), name+"-spread-%")
		}
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkSweep measures single creates while the leader restates 100,000 items, and before that.
func BenchmarkSweep(b *testing.B) {
	useDefaultCollector(b)
	program := cluster.QuickCuts(b)
	for b.Loop() {
		p := cluster.New(b)
		p.Program = program
		p.Start()
		nc, c := p.Conn(), p.Client(api.Admin)
		if _, err := c.Functions().Create(b.Context(), api.FunctionInput{Name: new("f"), Code: new(code)}); err != nil {
			b.Fatal(err)
		}
		createInBulk(b, nc, 100_000, farAhead)
		createUntil := func(done func() bool) (took []time.Duration) {
			for n := 0; n%50 != 0 || !done(); n++ {
				began := time.Now()
				if err := create(nc, n); err != nil {
					b.Fatal(err)
				}
				took = append(took, time.Since(began))
				time.Sleep(time.Until(began.Add(5 * time.Millisecond)))
			}
			return took
		}
		began := time.Now()
		report(b, "before", createUntil(func() bool { return time.Since(began) > 5*time.Second }))
		if _, err := c.CutHistory(b.Context()); err != nil {
			b.Fatal(err)
		}
		began = time.Now()
		report(b, "sweep", createUntil(func() bool { return statusOf(b, p).History.FirstSeq > 1 }))
		b.ReportMetric(time.Since(began).Seconds(), "until-cut-s")
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}
