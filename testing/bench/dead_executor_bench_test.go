package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// BenchmarkDeadExecutor kills the larger of two executors, and creates items a second later. It fails unless the code of
// each begins within half a second.
func BenchmarkDeadExecutor(b *testing.B) {
	b.Run("one node", func(b *testing.B) {
		for b.Loop() {
			p := cluster.New(b, "--no-exec")
			p.Start()
			measureAfterDeath(b, p.Conn(), p.Executor)
		}
	})
	b.Run("three nodes", func(b *testing.B) {
		for b.Loop() {
			m := cluster.NewMembers(b, 3, "--no-exec")
			m.Start()
			measureAfterDeath(b, m.Conn(), m.Executor)
		}
	})
}

func measureAfterDeath(b *testing.B, nc *nats.Conn, executor func(name string, args ...string) *cluster.Process) {
	b.Helper()
	const items, target = 20, 500 * time.Millisecond

	executor("small", "--slots", "4").Start()
	large := executor("large", "--slots", "8")
	large.Start()
	mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"clock","code":%q}`, clockCode), "clock")

	large.Kill()
	time.Sleep(time.Second)

	journal := filepath.Join(b.TempDir(), "journal")
	for range items {
		createDue(b, nc, time.Now(), journal)
	}
	wait.Until(b, "all runs", func() bool {
		lines, _ := os.ReadFile(journal)
		return strings.Count(string(lines), "\n") >= items
	})

	latest := slices.Max(lateness(b, journal))
	b.ReportMetric(latest.Seconds()*1000, "start-max-ms")
	if latest > target {
		b.Errorf("an item began after %v, want at most %v", latest, target)
	}
}
