package bench

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func statusOf(b *testing.B, c *client.Client) api.ClusterStatus {
	b.Helper()
	status, err := c.ClusterStatus(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	return status
}

// BenchmarkHistory has a node do 200 runs a second for BENCH_MINUTES, under a limit of bytes. It measures the data directory
// and the memory ten times a second. It also copies the directory as a kill would leave it, at several moments, and at the end
// times starts on these copies. It takes the medians and peaks from one cut to the next, and reports how far they vary after
// the second cut.
func BenchmarkHistory(b *testing.B) {
	const rate, keepBytes, looks, copyEvery = 200, 256 << 20, 10, 23
	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		nc, c := p.Conn(), p.Client(api.Admin)
		if _, err := c.SetHistory(b.Context(), api.HistorySet{KeepBytes: new(eventlog.Size(keepBytes))}); err != nil {
			b.Fatal(err)
		}
		figures := map[string][]float64{}
		note := func(name string, all []float64) {
			figures[name], figures[name+"-peak"] = append(figures[name], median(all)), append(figures[name+"-peak"], slices.Max(all))
		}
		var disks, memories []float64
		var copies []string
		var copiesAtCut []int
		begin, first, cuts, items := time.Now(), uint64(1), 0, make([]string, rate)
		for second := range 60 * setting.Number(b, "BENCH_MINUTES", 30) {
			now := begin.Add(time.Duration(second) * time.Second)
			for n := range items {
				items[n] = item(second*rate+n, now.Add(time.Second+time.Duration(n)*time.Second/rate).UTC().Format(time.RFC3339Nano))
			}
			if err := request(nc, "item.create_many", `{"items":[`+strings.Join(items, ",")+`]}`); err != nil {
				b.Fatal(err)
			}
			for look := range time.Duration(looks) {
				disks, memories = append(disks, float64(disk.Usage(p.Dir))/(1<<20)), append(memories, memoryOf(b, p, resident))
				time.Sleep(time.Until(now.Add((look + 1) * time.Second / looks))) // real processes, real time
			}
			if status := statusOf(b, c); status.History.FirstSeq != first {
				if cuts++; cuts > 2 {
					note("disk", disks)
					note("memory", memories)
					copiesAtCut = append(copiesAtCut, len(copies))
				}
				b.Logf("cut %d after %d s; items %v", cuts, second, status.Items)
				first, disks, memories = status.History.FirstSeq, nil, nil
			}
			if cuts >= 2 && second%copyEvery == 0 {
				copies = append(copies, b.TempDir())
				p.Freeze()
				cluster.Copy(b, copies[len(copies)-1], p.Dir)
				p.Thaw()
			}
		}
		if p.Kill(); cuts < 5 {
			b.Fatalf("history was cut %d times, want 5 at least: give it more minutes", cuts)
		}
		starts, from := startsOn(b, copies), 0
		for _, to := range copiesAtCut {
			if from == to {
				b.Fatalf("two cuts came within %d s, so no start was timed between them: copy more often", copyEvery)
			}
			note("start", starts[from:to])
			from = to
		}
		for _, name := range slices.Sorted(maps.Keys(figures)) {
			b.Logf("%s: %.2f", name, figures[name])
			b.ReportMetric(100*(slices.Max(figures[name])/slices.Min(figures[name])-1), name+"-spread-%")
		}
	}
	b.ReportMetric(0, "ns/op")
}

// startsOn returns for each data directory the median of some starts on its copies, in seconds. The directories take turns,
// since the speed of the machine varies.
func startsOn(b *testing.B, dirs []string) (medians []float64) {
	b.Helper()
	took := make([][]float64, len(dirs))
	for range 3 {
		for n, dir := range dirs {
			p := cluster.New(b)
			cluster.Copy(b, p.Dir, dir)
			p.Start()
			took[n] = append(took[n], p.Startup.Seconds())
			p.Kill()
			_ = os.RemoveAll(p.Dir) // else the copies take gigabytes until the end
		}
	}
	for _, all := range took {
		medians = append(medians, median(all))
	}
	return medians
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
		report(b, "sweep", createUntil(func() bool { return statusOf(b, c).History.FirstSeq > 1 }))
		b.ReportMetric(time.Since(began).Seconds(), "until-cut-s")
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}
