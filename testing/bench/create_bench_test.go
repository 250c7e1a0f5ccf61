package bench

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/natstest"
)

const code = "def execute(current_user, **kwargs):\n    return {\"status\": \"success\"}\n"

// startWithFunction starts a node that has the function "f".
func startWithFunction(b *testing.B) *cluster.Process {
	b.Helper()
	p := cluster.New(b)
	p.Start()
	if _, err := p.Client(api.Admin).Functions().Create(b.Context(), api.FunctionInput{Name: new("f"), Code: new(code)}); err != nil {
		b.Fatal(err)
	}
	return p
}

// farAhead is the time of items that stay queued.
const farAhead = "2100-01-01T00:00:00Z"

// item returns the JSON of an item with about 200 bytes of data.
func item(id int, due string) string {
	return fmt.Sprintf(`{"name":"follow-up %d","run_date_time":"%s","function":"f","data":{"target_email":"someone@example.com","lead":%d,"note":"%0100d"}}`, id, due, id, id)
}

// create creates an item with a NATS request.
func create(nc *nats.Conn, id int) error {
	return request(nc, "item.create", item(id, farAhead))
}

// createInBulk creates items with as few requests as possible. The count is a multiple of api.ManyMax.
func createInBulk(b *testing.B, nc *nats.Conn, count int, due string) {
	b.Helper()
	items := make([]string, api.ManyMax)
	for n := 0; n < count; n += len(items) {
		for i := range items {
			items[i] = item(n+i, due)
		}
		if err := request(nc, "item.create_many", `{"items":[`+strings.Join(items, ",")+`]}`); err != nil {
			b.Fatal(err)
		}
	}
}

// request sends a request as the user admin. It returns a refusal as an error.
func request(nc *nats.Conn, verb, body string) error {
	m, err := nc.Request("belfry.api.admin."+verb, []byte(body), 20*time.Second)
	if err != nil {
		return err
	}
	if m.Header.Get(api.HeaderError) != "" {
		return fmt.Errorf("%s", m.Data)
	}
	return nil
}

func percentile(sorted []time.Duration, p float64) time.Duration {
	return sorted[min(len(sorted)-1, int(float64(len(sorted))*p))]
}

// report adds the 50th and 99th percentile to the results, in milliseconds.
func report(b *testing.B, name string, all []time.Duration) (p50 time.Duration) {
	b.Helper()
	slices.Sort(all)
	p50 = percentile(all, 0.5)
	b.ReportMetric(float64(p50.Microseconds())/1000, name+"-p50-ms")
	b.ReportMetric(float64(percentile(all, 0.99).Microseconds())/1000, name+"-p99-ms")
	return p50
}

// floor measures what JetStream alone takes, with fsync, to store messages of the size of an event. No create can
// be faster.
func floor(b *testing.B, n int) []time.Duration {
	b.Helper()
	s := natstest.Start(b, server.Options{JetStream: true, StoreDir: b.TempDir(), SyncAlways: true})
	nc, err := nats.Connect(s.ClientURL())
	if err != nil {
		b.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		b.Fatal(err)
	}
	if _, err := js.CreateStream(b.Context(), jetstream.StreamConfig{Name: "FLOOR", Subjects: []string{"floor"}, Storage: jetstream.FileStorage}); err != nil {
		b.Fatal(err)
	}
	body := make([]byte, 600)
	took := make([]time.Duration, n)
	for i := range took {
		start := time.Now()
		if _, err := js.Publish(b.Context(), "floor", body); err != nil {
			b.Fatal(err)
		}
		took[i] = time.Since(start)
	}
	return took
}

// BenchmarkCreateOneClient measures how long one client waits for the answer to each create.
func BenchmarkCreateOneClient(b *testing.B) {
	const n = 3000
	p := startWithFunction(b)
	nc := p.Conn()
	for b.Loop() {
		took := make([]time.Duration, n)
		for i := range took {
			start := time.Now()
			if err := create(nc, i); err != nil {
				b.Fatal(err)
			}
			took[i] = time.Since(start)
		}
		p50 := report(b, "create", took)
		floorP50 := report(b, "floor", floor(b, n))
		b.ReportMetric(float64(p50)/float64(floorP50), "times-floor")
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkCreate64Clients measures how many items 64 clients create per second, each with one request at a time.
func BenchmarkCreate64Clients(b *testing.B) {
	p := startWithFunction(b)
	for b.Loop() {
		createAtOnce(b, 1500, func(int) *nats.Conn { return p.Conn() })
		report(b, "floor", floor(b, 1000))
	}
	b.ReportMetric(0, "ns/op")
}

// createAtOnce lets each of 64 clients create items, with one request at a time. It reports the rate and the latency.
func createAtOnce(b *testing.B, each int, connect func(client int) *nats.Conn) {
	b.Helper()
	const clients = 64
	var load sync.WaitGroup
	took := make([][]time.Duration, clients)
	start := time.Now()
	for c := range clients {
		nc := connect(c)
		load.Go(func() {
			for i := range each {
				asked := time.Now()
				if err := create(nc, c*each+i); err != nil {
					b.Error(err)
					return
				}
				took[c] = append(took[c], time.Since(asked))
			}
		})
	}
	load.Wait()
	b.ReportMetric(float64(clients*each)/time.Since(start).Seconds(), "creates/s")
	report(b, "create", slices.Concat(took...))
}
