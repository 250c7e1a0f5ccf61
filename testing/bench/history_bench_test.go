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
// highest size of the data directory, and the median of the memory. Soon after each cut it copies the directory as a kill
// would leave it, and at the end it times starts on these copies. It reports how far the three vary after the second cut.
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
		var copies []string
		nc, begin, first, items := p.Conn(), time.Now(), uint64(1), make([]string, rate)
		for second := range 60 * setting.Number(b, "BENCH_MINUTES", 30) {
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
				disks, memories = append(disks, disk), append(memories, median(memory))
				b.Logf("cut %d after %d s: before it %.1f MiB of disk and %.1f MiB of memory; items %v", len(disks), second, disk, median(memory), status.Items)
				first, cutAt, disk, memory = status.History.FirstSeq, time.Now(), 0, nil
			}
			if len(copies) < len(disks) && time.Since(cutAt) > settled {
				copies = append(copies, b.TempDir())
				p.Freeze()
				cluster.Copy(b, copies[len(copies)-1], p.Dir)
				p.Thaw()
			}
		}
		if p.Kill(); len(copies) < 5 {
			b.Fatalf("history was cut %d times, want 5 at least: give it more minutes", len(copies))
		}
		for _, dir := range copies {
			starts = append(starts, startOn(b, dir))
		}
		b.Logf("the starts take %.2f s", starts)
		for name, figures := range map[string][]float64{"disk": disks[2:], "memory": memories[2:], "start": starts[1:]} {
			b.ReportMetric(100*(slices.Max(figures)/slices.Min(figures)-1), name+"-spread-%")
		}
	}
	b.ReportMetric(0, "ns/op")
}

// startOn returns the median of some starts on copies of a data directory, in seconds.
func startOn(b *testing.B, dir string) float64 {
	b.Helper()
	var took []float64
	for range 5 {
		p := cluster.New(b)
		cluster.Copy(b, p.Dir, dir)
		p.Start()
		took = append(took, p.Startup.Seconds())
		p.Kill()
	}
	return median(took)
}

func median(figures []float64) float64 { return slices.Sorted(slices.Values(figures))[len(figures)/2] }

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
