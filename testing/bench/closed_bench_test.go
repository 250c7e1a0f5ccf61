package bench

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

// callers are the clients of a node that is open or closed.
type callers struct {
	node  *cluster.Process
	token string // "" if the node is open
	conns []*nats.Conn
	http  *http.Client
}

func startCallers(b *testing.B, closed bool) *callers {
	b.Helper()
	const clients = 32
	c := &callers{node: cluster.New(b), http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}}
	connect := c.node.Conn
	if closed {
		c.node.Args = append(c.node.Args, "--login")
	}
	c.node.Start()
	if closed {
		c.token = c.node.Token(api.Admin)
		connect = func() *nats.Conn { return c.node.ConnWith(c.token) }
	}
	for range clients {
		c.conns = append(c.conns, connect())
	}
	if err := request(c.conns[0], "function.create", fmt.Sprintf(`{"name":"f","code":%q}`, code)); err != nil {
		b.Fatal(err)
	}
	return c
}

func (c *callers) createOverHTTP(b *testing.B, id int) error {
	r, err := http.NewRequestWithContext(b.Context(), http.MethodPost, "http://"+c.node.HTTP+"/api/item/create", strings.NewReader(item(id, farAhead)))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	reply, err := c.http.Do(r)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if body, err := io.ReadAll(reply.Body); err != nil || reply.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %w", body, err)
	}
	return nil
}

// turn returns how long all clients take for 50 requests each.
func (c *callers) turn(b *testing.B, do func(c *callers, nc *nats.Conn, id int) error) time.Duration {
	var load sync.WaitGroup
	start := time.Now()
	for _, nc := range c.conns {
		load.Go(func() {
			for id := range 50 {
				if err := do(c, nc, id); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	load.Wait()
	return time.Since(start)
}

// BenchmarkClosed measures how much longer the same work takes on a closed node than on an open one. They take turns.
func BenchmarkClosed(b *testing.B) {
	const turns = 60
	for name, do := range map[string]func(c *callers, nc *nats.Conn, id int) error{
		"creates":         func(_ *callers, nc *nats.Conn, id int) error { return create(nc, id) },
		"creates-by-HTTP": func(c *callers, _ *nats.Conn, id int) error { return c.createOverHTTP(b, id) },
		"runs": func(_ *callers, nc *nats.Conn, _ int) error {
			return request(nc, "item.create", `{"name":"now","function":"f","run_date_time":"2020-01-01T00:00:00Z","wait":"15s"}`)
		},
	} {
		b.Run(name, func(b *testing.B) {
			nodes := []*callers{startCallers(b, false), startCallers(b, true)}
			for b.Loop() {
				var ratios []float64
				var took, sum [2]time.Duration
				for turn := range turns {
					for _, n := range []int{turn % 2, 1 - turn%2} { // the second one shares the machine with the first one's cleanup
						took[n] = nodes[n].turn(b, do)
						sum[n] += took[n]
					}
					ratios = append(ratios, float64(took[1])/float64(took[0]))
				}
				slices.Sort(ratios)
				b.ReportMetric(ratios[turns/2], "closed/open-median")
				b.ReportMetric(float64(sum[1])/float64(sum[0]), "closed/open-total")
				b.ReportMetric(float64(turns*50*len(nodes[0].conns))/sum[0].Seconds(), "open/s")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}
