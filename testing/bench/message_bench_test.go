package bench

import (
	"bytes"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// ask sends a request, and returns the answer unless it is an error.
func ask(nc *nats.Conn, verb string, body []byte) ([]byte, error) {
	m, err := nc.Request("belfry.api.admin."+verb, body, time.Minute)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", verb, err)
	}
	if m.Header.Get(api.HeaderError) != "" {
		return nil, fmt.Errorf("%s: %s", verb, m.Data)
	}
	return m.Data, nil
}

// mustAsk sends a request, whose answer must contain a text. It returns how long that took.
func mustAsk(b *testing.B, nc *nats.Conn, verb, body, want string) time.Duration {
	b.Helper()
	start := time.Now()
	answer, err := ask(nc, verb, []byte(body))
	took := time.Since(start)
	if err != nil || !bytes.Contains(answer, []byte(want)) {
		b.Fatalf("%s %s is answered with %.300s, want %s in it: %v", verb, body, answer, want, err)
	}
	return took
}

// many returns a request with a list of api.ManyMax entries, which are numbered from first on.
func many(field string, first int, entry func(n int) []byte) []byte {
	entries := make([][]byte, api.ManyMax)
	for n := range entries {
		entries[n] = entry(first + n)
	}
	return fmt.Appendf(nil, `{%q:[%s]}`, field, bytes.Join(entries, []byte(",")))
}

// perSecond shares some calls among connections, each with one call at a time. It returns the calls per second.
func perSecond(b *testing.B, conns []*nats.Conn, calls int, call func(nc *nats.Conn, n int) error) float64 {
	b.Helper()
	var load sync.WaitGroup
	start := time.Now()
	for c, nc := range conns {
		load.Go(func() {
			for n := c; n < calls; n += len(conns) {
				if err := call(nc, n); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	load.Wait()
	return float64(calls) / time.Since(start).Seconds()
}

// lead returns a message with the same data as the item of create.
func lead(n int) []byte {
	return fmt.Appendf(nil, `{"subject":"crm.lead.created","data":{"target_email":"someone@example.com","lead":%d,"note":"%0100d"}}`, n, n)
}

// measureMessages measures creates and messages from 64 clients, and messages in bulk from four. Each message makes an
// item with a key. They take turns, so that each meets the same load of the machine and about the same size of the state.
func measureMessages(b *testing.B, connect func(client int) *nats.Conn) {
	b.Helper()
	const clients, bulkClients, rounds = 64, 4, 4
	each := setting.Number(b, "BENCH_MESSAGES", 32_000) / rounds / api.ManyMax * api.ManyMax
	conns := make([]*nats.Conn, clients)
	for c := range conns {
		conns[c] = connect(c)
	}
	mustAsk(b, conns[0], "rule.create", `{"name":"r","subject":"crm.lead.created","key":"lead/{{ event.lead }}","after":"1d","function":"f","cancel_on":[{"subject":"crm.lead.closed"}]}`, "rul_")
	var creates, sends, bulk float64
	for round := range rounds {
		first := 2 * round * each
		creates += perSecond(b, conns, each, create) / rounds
		sends += perSecond(b, conns, each, func(nc *nats.Conn, n int) error {
			_, err := ask(nc, "message.send", lead(first+n))
			return err
		}) / rounds
		bulk += api.ManyMax * perSecond(b, conns[:bulkClients], each/api.ManyMax, func(nc *nats.Conn, n int) error {
			_, err := ask(nc, "message.send_many", many("messages", first+each+n*api.ManyMax, lead))
			return err
		}) / rounds
	}
	mustAsk(b, conns[0], "rule.get", `{"id":"r"}`, fmt.Sprintf(`"open":%d`, 2*rounds*each))
	b.ReportMetric(creates, "creates/s")
	b.ReportMetric(sends, "send/s")
	b.ReportMetric(bulk, "send_many/s")
	b.ReportMetric(sends/creates, "send/create")
	b.ReportMetric(bulk/creates, "send_many/create")
	b.ReportMetric(0, "ns/op")
}

// BenchmarkMessagesOneNode measures how many messages a node turns into items per second.
func BenchmarkMessagesOneNode(b *testing.B) {
	for b.Loop() {
		p := startWithFunction(b)
		measureMessages(b, func(int) *nats.Conn { return p.Conn() })
	}
}

// BenchmarkMessagesThreeNodes measures the same for a cluster, with all clients at the leader, and spread over the nodes.
func BenchmarkMessagesThreeNodes(b *testing.B) {
	for _, at := range []string{"leader", "spread"} {
		b.Run(at, func(b *testing.B) {
			for b.Loop() {
				m, leader := startThreeWithFunction(b)
				measureMessages(b, func(client int) *nats.Conn {
					if at == "leader" {
						return leader.Conn()
					}
					return m.Nodes[client%len(m.Nodes)].Conn()
				})
			}
		})
	}
}

// startThreeWithFunction starts a cluster that has the function "f". It returns when one node leads the cluster and the stream.
func startThreeWithFunction(b *testing.B) (m *cluster.Members, leader *cluster.Process) {
	b.Helper()
	m = cluster.NewMembers(b, 3)
	m.Start()
	c := m.Client(api.Admin)
	if _, err := c.Functions().Create(wait.Context(b), api.FunctionInput{Name: new("f"), Code: new(code)}); err != nil {
		b.Fatal(err)
	}
	wait.Until(b, "one node leads the cluster and the stream", func() bool {
		status, err := c.ClusterStatus(wait.Context(b))
		for _, p := range m.Nodes {
			if err == nil && p.Name == status.Leader && p.Name == status.Stream.Leader {
				leader = p
			}
		}
		return leader != nil
	})
	return m, leader
}
