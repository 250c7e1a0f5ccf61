package bench

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
)

// BenchmarkRestart measures how long a node with 100,000 queued items takes to start: after kill -9, without a
// snapshot, and after a clean stop. It also measures how long writing a snapshot delays requests.
func BenchmarkRestart(b *testing.B) {
	const items = 100_000
	for b.Loop() {
		p := startWithFunction(b)
		nc := p.Conn()
		createInBulk(b, nc, items, farAhead)
		// Create items while snapshots are written.
		for i := range 5000 {
			if err := create(nc, i); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(metric(b, p, "belfry_snapshot_stall_max_seconds")*1000, "stall-max-ms")
		b.ReportMetric(metric(b, p, "belfry_snapshot_stalls_total"), "stalls")
		b.ReportMetric(float64(residentMemory(b, p.Pid()))/(1<<20), "resident-MiB")
		p.Kill()
		p.Start()
		b.ReportMetric(float64(p.Startup.Milliseconds()), "ready-after-kill-ms")
		if err := os.Remove(p.Dir + "/snapshot"); err != nil {
			b.Fatal(err)
		}
		p.Kill()
		p.Start()
		b.ReportMetric(float64(p.Startup.Milliseconds()), "ready-from-nothing-ms")
		if err := p.Stop(); err != nil {
			b.Fatal(err)
		}
		p.Start()
		b.ReportMetric(float64(p.Startup.Milliseconds()), "ready-after-stop-ms")
	}
	b.ReportMetric(0, "ns/op")
}

// metric returns a metric of the node.
func metric(b *testing.B, p *cluster.Process, name string) float64 {
	b.Helper()
	answer, err := http.Get("http://" + p.HTTP + "/metrics")
	if err != nil {
		b.Fatal(err)
	}
	defer answer.Body.Close()
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		if value, found := strings.CutPrefix(lines.Text(), name+" "); found {
			v, err := strconv.ParseFloat(value, 64)
			if err != nil {
				b.Fatal(err)
			}
			return v
		}
	}
	b.Fatalf("the node has no metric %s", name)
	return 0
}

// residentMemory returns the resident memory of a process in bytes.
func residentMemory(b *testing.B, pid int) int64 {
	b.Helper()
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		b.Fatal(err)
	}
	pages, err := strconv.ParseInt(strings.Fields(string(raw))[1], 10, 64)
	if err != nil {
		b.Fatal(err)
	}
	return pages * int64(os.Getpagesize())
}
