package bench

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// The fields of /proc/PID/status with the resident memory of a process.
const (
	resident = "VmRSS"
	peak     = "VmHWM"
)

// memoryOf returns a field of the status of a process, in MiB.
func memoryOf(b *testing.B, p *cluster.Process, field string) float64 {
	b.Helper()
	mib, err := memoryIn(strconv.Itoa(p.Pid()), "status", field)
	if err != nil {
		b.Fatal(err)
	}
	return mib
}

// memoryIn returns a field of a file in /proc/PID, in MiB.
func memoryIn(pid, file, field string) (float64, error) {
	text, err := os.ReadFile("/proc/" + pid + "/" + file)
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), field+":")
	var kib float64
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		return 0, fmt.Errorf("the %s of the process has no %s: %w", file, field, err)
	}
	return kib / 1024, nil
}

// useDefaultCollector keeps the settings of Go's garbage collector from the nodes that the benchmark starts. A setting
// that speeds up the compiler would multiply their memory.
func useDefaultCollector(b *testing.B) {
	b.Helper()
	for _, name := range []string{"GOGC", "GOMEMLIMIT"} {
		b.Setenv(name, "") // restores the variable at the end
		if err := os.Unsetenv(name); err != nil {
			b.Fatal(err)
		}
	}
}

// reportIdleMemory reports the memory of a node that has had no request for BENCH_IDLE_SECONDS. NATS keeps blocks for
// 10 s, and Go returns memory slowly.
func reportIdleMemory(b *testing.B, p *cluster.Process) {
	b.Helper()
	time.Sleep(time.Duration(setting.Number(b, "BENCH_IDLE_SECONDS", 20)) * time.Second) // real processes, real time
	b.ReportMetric(memoryOf(b, p, resident), "idle-MiB")
}

// reportPeaks reports the most memory and the longest turn of the loop since the node started.
func reportPeaks(b *testing.B, p *cluster.Process, name string) {
	b.Helper()
	b.ReportMetric(memoryOf(b, p, peak), name+"-peak-MiB")
	if seconds, found := metric(b, p, "belfry_turn_max_seconds"); found { // earlier releases lack it
		b.ReportMetric(seconds*1000, name+"-turn-ms")
	}
}

// reportRestart kills a node right after it has stored new items, so that its start has events to fold. It reports how
// long that start takes, and checks that the node still gives the count of a request.
func reportRestart(b *testing.B, p *cluster.Process, verb, body string, count int) {
	b.Helper()
	const unsaved = 10_000
	nc := p.Conn()
	createInBulk(b, nc, unsaved, farAhead)
	nc.Close()
	p.Kill()
	p.Start()
	b.ReportMetric(p.Startup.Seconds(), "ready-after-kill-s")
	reportPeaks(b, p, "start")
	took := mustAsk(b, p.Conn(), verb, body, counted(count))
	b.ReportMetric(took.Seconds()*1000, "first-count-ms")
}

// metric returns a metric of the node.
func metric(b *testing.B, p *cluster.Process, name string) (value float64, found bool) {
	b.Helper()
	answer, err := http.Get("http://" + p.HTTP + "/metrics")
	if err != nil {
		b.Fatal(err)
	}
	defer answer.Body.Close()
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		if text, found := strings.CutPrefix(lines.Text(), name+" "); found {
			if value, err = strconv.ParseFloat(text, 64); err != nil {
				b.Fatal(err)
			}
			return value, true
		}
	}
	return 0, false
}
