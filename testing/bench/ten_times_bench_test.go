package bench

import (
	"bytes"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// growthMax is how many times the processor time may grow for ten times the work. Indexes, caches and the garbage
	// collector explain somewhat more than ten.
	growthMax = 15
	// measurableMin is the least time, in seconds, from which growth is computed. The kernel counts in steps of 10 ms.
	measurableMin = 0.1
)

// dataSet is a node's content, which its features share.
type dataSet struct {
	name     string
	usual    int // its size, such as the number of runs
	fill     func(b *testing.B, s *sizedNode)
	features []feature
}

// feature is a row of the table.
type feature struct {
	name   string
	use    func(b *testing.B, s *sizedNode)
	rounds int     // the figures are their medians; defaults to 1
	bound  float64 // of the wall time at ten times the size, in seconds; 0 for none
}

func dataSets() []dataSet {
	return []dataSet{
		{"runs", 20_000, fillRuns, []feature{
			{name: "audit-events", use: listEvents},
			{name: "audit-verify", use: verifyLog},
		}},
		{"tasks", 200, fillTasks, []feature{{name: "apply", use: applyChanges}}},
		{"schedules", 500, fillSchedules, []feature{{name: "apply", use: applyChanges}}},
		{"rows", 5_000, fillSheets, []feature{
			{name: "preview-csv", use: previewOf(csvFile), rounds: 5, bound: 1.5},
			{name: "preview-xlsx", use: previewOf(workbookFile), rounds: 5},
			{name: "create-many", use: createRows},
		}},
		{"items", 10_000, fillItems, []feature{
			{name: "update-many", use: moveItems},
			{name: "cancel-many", use: cancelItems},
		}},
		{"waits", 100, fillWaits, []feature{{name: "one-run", use: runWaits}}},
		{"groups", 1_000, fillGroups, []feature{{name: "drain", use: drainGroups}}},
	}
}

// BenchmarkTenTimes uses each feature as users do, at its usual size and at ten times that. It fails if the processor time
// of the node or of the client grows clearly faster than the work. To run one row: -bench TenTimes/runs/audit-verify.
func BenchmarkTenTimes(b *testing.B) {
	useDefaultCollector(b)

	for _, set := range dataSets() {
		b.Run(set.name, func(b *testing.B) {
			usual := set.start(b, set.usual)
			large := set.start(b, 10*set.usual)

			for _, f := range set.features {
				b.Run(f.name, func(b *testing.B) { f.compare(b, usual, large) })
			}
		})
	}
}

// sizedNode is a node with a data set of one size.
type sizedNode struct {
	*cluster.Process
	size int
	dir  string // of the user's files

	clientTime time.Duration // the processor time of all commands so far
}

func (set dataSet) start(b *testing.B, size int) *sizedNode {
	s := &sizedNode{Process: startWithFunction(b), size: size, dir: b.TempDir()}
	set.fill(b, s)
	return s
}

// command runs the CLI in the directory of the user's files, and returns all that it has printed.
func (s *sizedNode) command(b *testing.B, args ...string) []byte {
	b.Helper()
	cmd := exec.Command(cluster.Binary(b), args...)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "BELFRY_NATS="+s.URL)

	output, err := cmd.CombinedOutput()
	if err != nil {
		b.Fatalf("belfry %v: %v: %s", args, err, tailOf(output))
	}

	s.clientTime += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	return output
}

func mustContain(b *testing.B, output []byte, text string, times int) {
	b.Helper()
	if found := bytes.Count(output, []byte(text)); found != times {
		b.Fatalf("the output has %q %d times, want %d: %s", text, found, times, tailOf(output))
	}
}

func tailOf(output []byte) []byte { return output[max(0, len(output)-1000):] }

// settledTime returns the processor time of the node and its workers, once it has done the work that it defers, such as
// checkpoints.
func (s *sizedNode) settledTime(b *testing.B) (used time.Duration) {
	const look, idleMax = 300 * time.Millisecond, 20 * time.Millisecond

	wait.Until(b, "the node is idle", func() bool {
		before := processorTimeOfTree(s.Pid())
		time.Sleep(look) // real processes, real time
		used = processorTimeOfTree(s.Pid())
		return used-before <= idleMax
	})
	return used
}

// costs has the seconds of each round, by "wall", "node" and "client".
type costs map[string][]float64

func (c costs) measure(b *testing.B, f feature, s *sizedNode) {
	nodeBefore := s.settledTime(b)
	clientBefore := s.clientTime
	began := time.Now()

	f.use(b, s)

	c["wall"] = append(c["wall"], time.Since(began).Seconds())
	c["node"] = append(c["node"], (s.settledTime(b) - nodeBefore).Seconds())
	c["client"] = append(c["client"], (s.clientTime - clientBefore).Seconds())
}

func (c costs) processor() float64 { return median(c["node"]) + median(c["client"]) }

func (f feature) compare(b *testing.B, usualNode, largeNode *sizedNode) {
	usual := costs{}
	large := costs{}

	for range max(f.rounds, 1) { // the sizes take turns, since the speed of the machine varies
		usual.measure(b, f, usualNode)
		large.measure(b, f, largeNode)
	}

	// A benchmark that fails prints no metrics, so the log has them too.
	for _, part := range []string{"wall", "node", "client"} {
		from := median(usual[part])
		to := median(large[part])

		b.ReportMetric(from, "1x-"+part+"-s")
		b.ReportMetric(to, "10x-"+part+"-s")
		b.Logf("%s: %.2f s for %d, and %.2f s for %d", part, from, usualNode.size, to, largeNode.size)

		if part != "wall" && to > growthMax*max(from, measurableMin) {
			b.Errorf("the %s needs more than %d times the processor time for ten times the work", part, growthMax)
		}
	}

	b.ReportMetric(large.processor()/usual.processor(), "growth")
	b.ReportMetric(0, "ns/op")

	if took := median(large["wall"]); f.bound > 0 && took > f.bound {
		b.Errorf("ten times the size takes %.2f s, want at most %.2f s", took, f.bound)
	}
}
