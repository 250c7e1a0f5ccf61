package bench

import (
	"io/fs"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// startCluster starts three nodes that have the function "f". It returns when the leaders have stopped moving.
func startCluster(b *testing.B) (m *cluster.Members, leader *cluster.Process) {
	b.Helper()
	m = cluster.NewMembers(b, 3)
	m.Start()
	c := m.Client(api.Admin)
	if _, err := c.Functions().Create(b.Context(), api.FunctionInput{Name: new("f"), Code: new(code)}); err != nil {
		b.Fatal(err)
	}
	wait.Until(b, "the cluster has settled", func() bool {
		status, err := c.ClusterStatus(b.Context())
		if err != nil || !settled(status) {
			return false
		}
		leader = m.Nodes[slices.IndexFunc(m.Nodes, func(p *cluster.Process) bool { return p.Name == status.Leader })]
		return true
	})
	return m, leader
}

// settled reports whether the leader decides and leads the event stream. BELFRY_PROGRAM may name a release in which
// all nodes decide. Such a cluster has settled when each node has its partitions.
func settled(status api.ClusterStatus) bool {
	deciding := slices.DeleteFunc(slices.Clone(status.Nodes), func(n api.NodeStatus) bool { return n.Partitions == 0 })
	if len(deciding) == 1 {
		return deciding[0].Name == status.Leader && status.Stream.Leader == status.Leader
	}
	return len(deciding) == len(status.Nodes) && status.Leader != ""
}

// BenchmarkClusterCreates measures how many items 64 clients create per second on three nodes. The clients connect
// to the leader, or to all nodes in equal shares.
func BenchmarkClusterCreates(b *testing.B) {
	const each = 400
	for _, to := range []string{"leader", "spread"} {
		b.Run(to, func(b *testing.B) {
			m, leader := startCluster(b)
			for b.Loop() {
				createAtOnce(b, each, func(client int) *nats.Conn {
					if to == "leader" {
						return leader.Conn()
					}
					return m.Nodes[client%len(m.Nodes)].Conn()
				})
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// BenchmarkClusterQueue measures how fast one client queues 100,000 items in bulk on three nodes, and how much memory
// and disk the items take.
func BenchmarkClusterQueue(b *testing.B) {
	const items = 100_000
	for b.Loop() {
		m, leader := startCluster(b)
		start := time.Now()
		createInBulk(b, leader.Conn(), items, farAhead)
		b.ReportMetric(items/time.Since(start).Seconds(), "items/s")
		standby := m.Nodes[(slices.Index(m.Nodes, leader)+1)%len(m.Nodes)]
		b.ReportMetric(memoryOf(b, leader, resident), "leader-MiB")
		b.ReportMetric(memoryOf(b, standby, resident), "standby-MiB")
		b.ReportMetric(float64(bytesBelow(b, leader.Dir))/(1<<20), "disk-MiB")
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkClusterRuns measures how many runs three nodes complete per second if 20,000 items are due at one moment.
func BenchmarkClusterRuns(b *testing.B) {
	for b.Loop() {
		_, leader := startCluster(b)
		measureBurst(b, leader, 20_000, 10*time.Second)
	}
	b.ReportMetric(0, "ns/op")
}

// bytesBelow returns the size of all files below a directory. It skips files that the node deletes meanwhile.
func bytesBelow(b *testing.B, dir string) (size int64) {
	b.Helper()
	err := filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			size += info.Size()
		}
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}
	return size
}
