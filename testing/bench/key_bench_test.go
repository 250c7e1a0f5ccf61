package bench

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/setting"
)

// BenchmarkKeys measures how long a client waits for a look-up by key, and for a selection by prefix, among 1,000,000 open
// items with keys. Each lead has ten items, which were created far apart.
func BenchmarkKeys(b *testing.B) {
	const perLead, lookUps, selections = 10, 3000, 30
	items := setting.Number(b, "BENCH_KEYS", 1_000_000)
	leads, random := items/perLead, rand.New(rand.NewPCG(1, 2))
	keyOf := func(n int) string { return fmt.Sprintf("lead/%d/step-%d", n%leads, n/leads) }
	for b.Loop() {
		p := startWithFunction(b)
		nc := p.Conn()
		perSecond(b, []*nats.Conn{nc, p.Conn()}, items/api.ManyMax, func(nc *nats.Conn, n int) error {
			// The client repeats a request that times out on a busy machine.
			_, err := client.New(nc, api.Admin).Forward(b.Context(), "", "item", "create_many", many("items", n*api.ManyMax, func(n int) []byte {
				return fmt.Appendf(nil, `{"name":"follow-up","key":%q,"after":"30d","function":"f"}`, keyOf(n))
			}))
			return err
		})
		mustAsk(b, nc, "item.count", `{"key":"lead/*","status":"Queued"}`, fmt.Sprintf(`"count":%d`, items))
		measure := func(name string, times int, once func(n int) time.Duration) {
			took, before := make([]time.Duration, times), processorTimeOf(b, p.Pid())
			for n := range took {
				took[n] = once(n)
			}
			report(b, name, took)
			b.ReportMetric((processorTimeOf(b, p.Pid())-before).Seconds()*1000/float64(times), name+"-cpu-ms")
		}
		measure("get", lookUps, func(int) time.Duration {
			key := keyOf(random.IntN(items))
			return mustAsk(b, nc, "item.get", fmt.Sprintf(`{"key":%q}`, key), key)
		})
		prefix := func(n int) string { return fmt.Sprintf(`{"key":"lead/%d/*"}`, n*leads/selections) }
		measure("count", selections, func(n int) time.Duration {
			return mustAsk(b, nc, "item.count", prefix(n), fmt.Sprintf(`"count":%d`, perLead))
		})
		measure("list", selections, func(n int) time.Duration { return mustAsk(b, nc, "item.list", prefix(n), "/step-0") })
		measure("cancel_many", selections, func(n int) time.Duration {
			return mustAsk(b, nc, "item.cancel_many", prefix(n), fmt.Sprintf(`"canceled":%d`, perLead))
		})
		b.ReportMetric(float64(residentMemory(b, p.Pid()))/(1<<20), "resident-MiB")
	}
	b.ReportMetric(0, "ns/op")
}

// processorTimeOf returns how much processor time a process has used. Other load on the machine changes it far less than
// the time that a client waits.
func processorTimeOf(b *testing.B, pid int) (used time.Duration) {
	b.Helper()
	const tick, user, system = 10 * time.Millisecond, 13, 14 // the unit and the places in the file
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		b.Fatal(err)
	}
	for _, field := range strings.Fields(string(raw))[user : system+1] {
		ticks, err := strconv.Atoi(field)
		if err != nil {
			b.Fatal(err)
		}
		used += time.Duration(ticks) * tick
	}
	return used
}
