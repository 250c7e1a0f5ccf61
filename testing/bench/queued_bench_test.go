package bench

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	perLead   = 10   // items whose keys have the same prefix; they are created far apart
	rareEvery = 1000 // one in so many items has the function "rare", which a scan finds slowly
	canceled  = 700  // the oldest items, which are canceled before the lists are read
)

// queue is the items of BenchmarkQueued. Each is due a second after the one before.
type queue struct {
	items int
	keyed bool
}

func (q queue) key(n int) string {
	leads := q.items / perLead
	return fmt.Sprintf("lead/%d/step-%d", n%leads, n/leads)
}

func (queue) due(n int) string {
	return time.Date(2100, 1, 1, 0, 0, n, 0, time.UTC).Format(time.RFC3339)
}

func (q queue) item(n int) []byte {
	function, key := "f", ""
	if n%rareEvery == rareEvery-1 {
		function = "rare"
	}
	if q.keyed {
		key = fmt.Sprintf(`"key":%q,`, q.key(n))
	}
	return fmt.Appendf(nil, `{"name":"follow-up %d",%s"run_date_time":%q,"function":%q,"data":{"target_email":"someone@example.com","lead":%d,"note":"%0100d"}}`,
		n, key, q.due(n), function, n, n)
}

// createMany creates api.ManyMax items, from the number first on. The client repeats a request that times out on a busy
// machine.
func createMany(b *testing.B, nc *nats.Conn, first int, item func(n int) []byte) {
	b.Helper()
	if _, err := client.New(nc, api.Admin).Forward(b.Context(), "", "item", "create_many", many("items", first, item)); err != nil {
		b.Fatal(err)
	}
}

// BenchmarkQueued measures one node with BENCH_ITEMS queued items, with and without keys: their creation by one client,
// memory, the longest turn of the loop, lists and counts, and the start after kill -9.
func BenchmarkQueued(b *testing.B) {
	items := setting.Number(b, "BENCH_ITEMS", 1_000_000)
	if items == 0 || items%api.ManyMax != 0 {
		b.Fatalf("BENCH_ITEMS is %d: set it to a multiple of %d", items, api.ManyMax)
	}
	b.Run("keys", queue{items: items, keyed: true}.measure)
	b.Run("plain", queue{items: items}.measure)
}

func (q queue) measure(b *testing.B) {
	useDefaultCollector(b)
	for b.Loop() {
		p := startWithFunction(b)
		nc := p.Conn()
		mustAsk(b, nc, "function.create", fmt.Sprintf(`{"name":"rare","code":%q}`, code), `"id"`)
		start := time.Now()
		for n := 0; n < q.items; n += api.ManyMax {
			createMany(b, nc, n, q.item)
		}
		b.ReportMetric(time.Since(start).Seconds(), "create-s")
		reportPeaks(b, p, "create")
		reportIdleMemory(b, p)
		b.ReportMetric(float64(bytesBelow(b, p.Dir))/(1<<20), "disk-MiB")
		q.measureLists(b, nc)
		if q.keyed {
			q.measureKeys(b, nc)
		}
		reportPeaks(b, p, "all")
		reportRestart(b, p, "item.count", `{"function":"rare"}`, q.items/rareEvery)
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

func (q queue) measureLists(b *testing.B, nc *nats.Conn) {
	b.Helper()
	mustAsk(b, nc, "item.cancel_many", fmt.Sprintf(`{"due_before":%q}`, q.due(canceled)), fmt.Sprintf(`"canceled":%d`, canceled))
	measurePages(b, nc, "newest", "item.list", "")
	measurePages(b, nc, "by-due", "item.list", `"order":"due"`)
	measurePages(b, nc, "queued", "item.list", `"status":"Queued"`)
	measurePages(b, nc, "canceled", "item.list", `"status":"Canceled"`)
	measurePages(b, nc, "function", "item.list", `"function":"f"`)
	measurePages(b, nc, "rare-function", "item.list", `"function":"rare"`)
	for _, r := range []read{
		{"count-queued", "item.count", `{"status":"Queued"}`, counted(q.items - canceled)},
		{"count-function", "item.count", `{"function":"f"}`, counted(q.items - q.items/rareEvery)},
		{"where-all", "item.list", `{"where":{"target_email":"someone@example.com"}}`, `"id"`},
		{"where-none", "item.list", `{"where":{"target_email":"ann@example.com"}}`, `"records":[]`},
	} {
		r.measure(b, nc)
	}
}

// measureKeys measures look-ups by key and selections by prefix. Each request has another key, so that no cache has
// its answer.
func (q queue) measureKeys(b *testing.B, nc *nats.Conn) {
	b.Helper()
	const lookUps = 1000
	random := rand.New(rand.NewPCG(1, 2))
	took := make([]time.Duration, lookUps)
	for n := range took {
		key := q.key(random.IntN(q.items))
		took[n] = mustAsk(b, nc, "item.get", fmt.Sprintf(`{"key":%q}`, key), key)
	}
	report(b, "get-key", took)
	for _, r := range []struct{ action, want string }{{"count", counted(perLead)}, {"list", "/step-0"}, {"cancel_many", `"canceled"`}} {
		took := make([]time.Duration, readTimes)
		for n := range took {
			took[n] = mustAsk(b, nc, "item."+r.action, fmt.Sprintf(`{"key":"lead/%d/*"}`, random.IntN(q.items/perLead)), r.want)
		}
		report(b, "prefix-"+r.action, took)
	}
}
