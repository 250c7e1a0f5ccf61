package bench

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// pauseMax is how long a prepared upgrade may stop a single node.
const pauseMax = 10 * time.Second

// BenchmarkUpgrade upgrades a single node of the last release that has BENCH_ENDED runs. BENCH_DATA names a data directory
// to copy instead. If that is missing, the benchmark keeps its own there.
func BenchmarkUpgrade(b *testing.B) {
	useDefaultCollector(b)
	data := dataOfLastRelease(b)

	for _, c := range []struct {
		name    string
		measure func(*testing.B, *cluster.Process)
	}{{"prepared", measurePrepared}, {"unprepared", measureUnprepared}} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				p := cluster.New(b)
				p.Program = cluster.LastRelease(b)
				cluster.Copy(b, p.Dir, data)
				p.Start()

				c.measure(b, p)
				p.Kill()
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

func dataOfLastRelease(b *testing.B) string {
	b.Helper()
	kept := os.Getenv("BENCH_DATA")
	if _, err := os.Stat(kept); err == nil {
		return kept
	}

	p := cluster.New(b)
	p.Program = cluster.LastRelease(b)
	if kept != "" {
		p.Dir = kept
	}
	p.Start()

	nc := p.Conn()
	mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"f","code":%q}`, code), `"id"`)
	mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"rare","code":%q}`, failingCode), `"id"`)
	runItems(b, p, setting.Number(b, "BENCH_ENDED", 1_000_000))

	if err := p.Stop(); err != nil {
		b.Fatal(err)
	}
	return p.Dir
}

// measurePrepared kills three preparations and completes the fourth, while the old program takes and runs items.
func measurePrepared(b *testing.B, p *cluster.Process) {
	b.Helper()
	before := itemsOf(b, p)
	stopLoad := createSteadily(b, p)

	begun := time.Now()
	for _, life := range []time.Duration{500 * time.Millisecond, 3 * time.Second, 10 * time.Second} {
		ctx, cancel := context.WithTimeout(b.Context(), life)
		_ = prepareCommand(ctx, b, p).Run() // it is killed, unless the log is short
		cancel()
	}

	last := prepareCommand(b.Context(), b, p)
	if out, err := last.CombinedOutput(); err != nil || bytes.Contains(out, []byte("beginning again")) {
		b.Fatalf("the preparation ends with %v, want it to continue: %s", err, out)
	}
	b.ReportMetric(time.Since(begun).Seconds(), "prepare-s")
	b.ReportMetric((last.ProcessState.UserTime() + last.ProcessState.SystemTime()).Seconds(), "prepare-cpu-s")

	took := stopLoad()
	report(b, "create", took)

	pause := upgradeNode(b, p)
	if got, want := itemsOf(b, p), before+len(took)+1; got != want {
		b.Errorf("the node has %d items after the upgrade, want %d", got, want)
	}
	if pause > pauseMax || strings.Contains(p.Stderr(), "reading the whole event log") {
		b.Errorf("the node has paused for %s, want at most %s: %s", pause, pauseMax, p.Stderr())
	}
}

func measureUnprepared(b *testing.B, p *cluster.Process) {
	b.Helper()
	upgradeNode(b, p)

	var read, written float64
	counters, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", p.Pid())) // only Linux has them
	if _, err := fmt.Sscanf(string(counters), "rchar: %f\nwchar: %f", &read, &written); err == nil {
		b.ReportMetric(written/(1<<20), "written-MiB")
	}
}

func prepareCommand(ctx context.Context, b *testing.B, p *cluster.Process) *exec.Cmd {
	b.Helper()
	return exec.CommandContext(ctx, cluster.Binary(b), "upgrade", "prepare", "--data", p.Dir)
}

// upgradeNode restarts a node with this program. It returns the time from SIGTERM until the node has stored an item.
func upgradeNode(b *testing.B, p *cluster.Process) time.Duration {
	b.Helper()
	begun := time.Now()
	if err := p.Stop(); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(time.Since(begun).Seconds(), "stop-s")

	p.Program = ""
	err := p.Try()
	for err != nil && p.Runs() { // a rebuild outlasts the usual wait
		err = p.Ready()
	}
	if err == nil {
		err = create(p.Conn(), 0)
	}
	if err != nil {
		b.Fatal(err)
	}

	pause := time.Since(begun)
	b.ReportMetric(pause.Seconds(), "pause-s")
	return pause
}

// createSteadily creates 20 items a second that are due at once. stop returns how long each request took.
func createSteadily(b *testing.B, p *cluster.Process) (stop func() []time.Duration) {
	b.Helper()
	ctx, cancel := context.WithCancel(b.Context())
	nc := p.Conn()

	var took []time.Duration
	var creator sync.WaitGroup
	creator.Go(func() {
		for ctx.Err() == nil {
			begun := time.Now()
			if err := request(nc, "item.create", `{"name":"meanwhile","after":"0s","function":"f"}`); err != nil {
				b.Errorf("a create fails during the preparation: %v", err)
			}
			took = append(took, time.Since(begun))
			time.Sleep(50 * time.Millisecond)
		}
	})

	return func() []time.Duration {
		cancel()
		creator.Wait()
		return took
	}
}

func itemsOf(b *testing.B, p *cluster.Process) (items int) {
	b.Helper()
	for _, count := range statusOf(b, p.Client(api.Admin)).Items {
		items += count
	}
	return items
}
