package bench

import (
	"encoding/json/v2"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// largeFileCode attaches a file and reads it back. It returns metrics.
const largeFileCode = `import os, resource, time
import valstorm

def execute(current_user, mib, in_memory, **kwargs):
    if in_memory:
        content = os.urandom(mib << 20)
    else:
        content = "large.bin"
        with open(content, "wb") as file:
            for _ in range(mib):
                file.write(os.urandom(1 << 20))

    began = time.time()
    reference = valstorm.attach("large.bin", content)
    attached = time.time()
    with valstorm.open(reference) as file:
        while file.read(1 << 16):
            pass

    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    return {"attach-s": attached - began, "open-s": time.time() - attached, "worker-peak-MiB": peak}
`

// BenchmarkLargeFile measures the lateness of 50 items a second, while a run attaches and reads a file of FILE_MIB. It fails if
// the p99 is above 100 ms. With FILE_IN_MEMORY=1, the function does not first write the file to the node's disk.
func BenchmarkLargeFile(b *testing.B) {
	useDefaultCollector(b)
	b.Run("one node", func(b *testing.B) {
		for b.Loop() {
			p := cluster.New(b, "--max-file-size", "1GiB")
			p.Start()
			measureBesideFile(b, p)
		}
	})
	b.Run("three nodes", func(b *testing.B) {
		for b.Loop() {
			_, leader := startCluster(b)
			measureBesideFile(b, leader)
		}
	})
}

func measureBesideFile(b *testing.B, p *cluster.Process) {
	b.Helper()
	const target = 100 * time.Millisecond

	nc := p.Conn()
	mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"clock","code":%q}`, clockCode), "clock")
	mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"large","timeout":"10m","code":%q}`, largeFileCode), "large")

	idle := func() { time.Sleep(3 * time.Second) }
	latenessDuring(b, p, idle) // starts the workers
	metrics := map[string]float64{"idle-p99-ms": latenessDuring(b, p, idle).Seconds() * 1000}
	metrics["node-before-MiB"] = memoryOf(b, p, "VmHWM")

	var run api.Run
	var err error
	c := p.Client(api.Admin)
	data := fmt.Appendf(nil, `{"mib":%d,"in_memory":%d}`, setting.Number(b, "FILE_MIB", 100), setting.Number(b, "FILE_IN_MEMORY", 0))
	p99 := latenessDuring(b, p, func() { run, err = c.RunFunction(b.Context(), api.Call{ID: "large", Data: data, Wait: "10m"}) })

	if err != nil || json.Unmarshal(run.Result, &metrics) != nil {
		b.Fatal(err, run.Error)
	}

	metrics["p99-ms"] = p99.Seconds() * 1000
	metrics["node-peak-MiB"] = memoryOf(b, p, "VmHWM")
	for unit, value := range metrics {
		b.ReportMetric(value, unit)
	}
	if p99 > target {
		b.Errorf("the p99 of the lateness is %v, want at most %v: %v", p99, target, metrics)
	}
}

// latenessDuring creates items until do returns, and returns the p99 of their lateness. They are due at a steady rate, so a
// stall counts for each item that it delays.
func latenessDuring(b *testing.B, p *cluster.Process, do func()) time.Duration {
	b.Helper()
	const every, ahead = 20 * time.Millisecond, 100 * time.Millisecond

	nc := p.Conn()
	journal := filepath.Join(b.TempDir(), "journal")
	os.WriteFile(journal, nil, 0o600)

	done := make(chan struct{}, 1)
	go func() {
		do()
		done <- struct{}{}
	}()

	items := 0
	for at := time.Now(); items == 0 || len(done) == 0; at = at.Add(every) {
		time.Sleep(time.Until(at))
		createDue(b, nc, at.Add(ahead), journal)
		items++
	}
	<-done

	wait.Until(b, "all runs", func() bool { return len(lateness(b, journal)) >= items })
	return slices.Sorted(slices.Values(lateness(b, journal)))[items*99/100]
}
