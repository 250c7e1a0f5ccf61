package bench

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// queuesMax is the aim for the median of run.queues.
const queuesMax = 100 * time.Millisecond

// BenchmarkTableOfQueues measures run.queues at the leader and at another of three nodes, with BENCH_ITEMS queued items. These
// are in the future; then as many more are blocked, due, and in the groups of a limit.
func BenchmarkTableOfQueues(b *testing.B) {
	items := setting.Number(b, "BENCH_ITEMS", 1_000_000)
	useDefaultCollector(b)

	for b.Loop() {
		m, leader := startCluster(b)
		nc := leader.Conn()
		follower := m.Nodes[slices.IndexFunc(m.Nodes, func(p *cluster.Process) bool { return p != leader })]
		measure := func(name, want string) {
			measureQueues(b, nc, name+"-leader", want)
			measureQueues(b, follower.Conn(), name+"-follower", want)
		}

		createFunction(b, nc, "stuck", `import time\ndef execute(current_user, **kwargs): time.sleep(3600)`)
		mustAsk(b, nc, "function.update", `{"id":"stuck","timeout":"1h"}`, `"id"`)
		mustAsk(b, nc, "function.pause", `{"id":"stuck"}`, `"id"`)

		queueStuck(b, nc, items, time.Now().Add(24*time.Hour))
		measure("future", fmt.Sprintf(`"later":%d`, items))

		queueStuck(b, nc, items, time.Now().Add(-time.Hour))
		measure("blocked", fmt.Sprintf(`"function_paused":%d`, items))

		mustAsk(b, nc, "function.resume", `{"id":"stuck"}`, `"id"`)
		measure("due", `"oldest_due"`)

		createLimit(b, nc, "stuck", `"group_by":"data.shop","group_concurrency":1`)
		measure("groups", `"oldest_due"`)
	}
	b.ReportMetric(0, "ns/op")
}

// queueStuck creates items that are due a millisecond after each other, ten for each shop.
func queueStuck(b *testing.B, nc *nats.Conn, items int, first time.Time) {
	b.Helper()
	for n := 0; n < items; n += api.ManyMax {
		createMany(b, nc, n, func(n int) []byte {
			due := first.Add(time.Duration(n) * time.Millisecond).UTC().Format(time.RFC3339Nano)
			return fmt.Appendf(nil, `{"name":"order %d","function":"stuck","run_date_time":%q,"data":{"shop":%d}}`, n, due, n/10)
		})
	}
}

func measureQueues(b *testing.B, nc *nats.Conn, name, want string) {
	b.Helper()
	wait.Until(b, "run.queues has "+want, func() bool {
		response, err := ask(nc, "run.queues", []byte(`{}`))
		return err == nil && strings.Contains(string(response), want)
	})

	took := make([]time.Duration, readTimes)
	for n := range took {
		took[n] = mustAsk(b, nc, "run.queues", `{}`, want)
	}
	report(b, name, took)

	slices.Sort(took)
	if median := took[len(took)/2]; median > queuesMax {
		b.Errorf("%s: run.queues takes %v, want at most %v", name, median, queuesMax)
	}
}
