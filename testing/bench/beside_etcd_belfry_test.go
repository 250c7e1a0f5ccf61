package bench

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// belfrySystem is three nodes and three executors with their default settings. Each executor has a long run.
type belfrySystem struct {
	b         *testing.B
	cluster   *cluster.Members
	executors []*cluster.Process
	client    *client.Client
	journal   string
	repeats   int // that judgeRepeats has reported
}

func startBelfry(b *testing.B) *belfrySystem {
	b.Helper()
	s := &belfrySystem{b: b, cluster: cluster.NewMembers(b, members, "--no-exec"), journal: filepath.Join(b.TempDir(), "journal")}
	s.cluster.SlowDisks(0)
	s.cluster.Start()

	for k := range members {
		s.executors = append(s.executors, s.cluster.Executor(fmt.Sprint("x", k+1)))
	}
	s.cluster.StartOf(s.executors...)
	b.Cleanup(s.logOutput)

	s.client = s.cluster.Client(api.Admin)
	s.create("function", map[string]any{"name": "f", "code": cluster.LongJournalCode, "timeout": "2h"})
	cluster.StartLongRuns(b, s.client, s.journal, members, func(data map[string]any) string {
		return s.create("item", map[string]any{"name": "long", "function": "f", "after": "0s", "data": data})
	})
	return s
}

// create creates a record and returns its id.
func (s *belfrySystem) create(entity string, fields map[string]any) string {
	response, err := s.client.Ask(wait.Context(s.b), entity, "create", fields)
	if err != nil {
		s.b.Fatal(err)
	}

	var record struct {
		ID string `json:"id"`
	}
	if err := json.Unmarshal(response, &record); err != nil {
		s.b.Fatal(err)
	}
	return record.ID
}

// logOutput shows the log of each process since its last start, if the benchmark has failed.
func (s *belfrySystem) logOutput() {
	if !s.b.Failed() {
		return
	}

	for _, p := range slices.Concat(s.cluster.Nodes, s.executors) {
		fmt.Fprintln(os.Stderr, p.Stderr())
	}
}

func (s *belfrySystem) pid(member int) int { return s.cluster.Nodes[member].Pid() }

func (s *belfrySystem) kill(member int) { s.cluster.Nodes[member].Kill() }

func (s *belfrySystem) restart(member int) { s.cluster.Nodes[member].Start() }

func (s *belfrySystem) setSyncDelay(delay time.Duration) { s.cluster.SlowDisks(delay) }

func (s *belfrySystem) write(member, id int, timeout time.Duration) error {
	header := http.Header{api.HeaderRequestID: {fmt.Sprint(id)}, "Belfry-No-Retry": {"true"}} // as valstorm sends them
	_, err := postJSON("http://"+s.cluster.Nodes[member].HTTP+"/api/item/create", item(id, farAhead), header, timeout)
	return err
}

func (s *belfrySystem) leader() (member int, isSettled bool) {
	ctx, cancel := context.WithTimeout(s.b.Context(), tryFor)
	defer cancel()

	status, err := s.client.ClusterStatus(ctx)
	if err != nil || status.Stream.CurrentReplicas < members || len(status.Executors) < members {
		return 0, false
	}

	member = slices.IndexFunc(s.cluster.Nodes, func(p *cluster.Process) bool { return p.Name == status.Leader })
	return member, settled(status) && !slices.ContainsFunc(status.Nodes, func(n api.NodeStatus) bool { return !n.Alive })
}

// judgeRepeats returns how many runs have begun again since its last call, and fails the benchmark if any have.
func (s *belfrySystem) judgeRepeats() string {
	repeats := cluster.Repeats(cluster.JournalLines(s.b, s.journal))[s.repeats:]
	s.repeats += len(repeats)

	for _, r := range repeats {
		s.b.Errorf("%s began again at %s, although its executor was healthy", r.Later.ID, r.Later.Start.Format(time.TimeOnly))
	}
	return fmt.Sprint(len(repeats))
}

// startEnqueuers starts Python clients with default settings. stop ends them, and waits until each of their items has run.
func (s *belfrySystem) startEnqueuers() (stop func() (stored int, raised []string)) {
	wheel, problem, status := s.cluster.Nodes[0].Belfry("sdk", s.b.TempDir())
	if status != 0 {
		s.b.Fatal(problem)
	}

	cmd := exec.CommandContext(s.b.Context(), "python3", "-B", "testdata/enqueuers.py", s.journal)
	for _, p := range s.cluster.Nodes {
		cmd.Args = append(cmd.Args, "http://"+p.HTTP)
	}

	var output strings.Builder
	cmd.Env = append(os.Environ(), "PYTHONPATH="+strings.TrimSpace(wheel))
	cmd.Stdout = &output
	cmd.Stderr = os.Stderr
	input, _ := cmd.StdinPipe() // it fails only after Start
	if err := cmd.Start(); err != nil {
		s.b.Fatal(err)
	}
	wait.Until(s.b, "an item of the Python clients has run", s.hasNewRun())

	return func() (stored int, raised []string) {
		_ = input.Close() // Wait reports a process that has ended early
		if err := cmd.Wait(); err != nil {
			s.b.Fatal(err)
		}

		var items []string
		for line := range strings.Lines(output.String()) {
			outcome, detail, _ := strings.Cut(strings.TrimSpace(line), " ")
			if outcome == "stored" {
				items = append(items, detail)
			} else {
				raised = append(raised, detail)
			}
		}

		s.waitForRuns(items)
		return len(items), raised
	}
}

// hasNewRun returns a condition that holds once one more run has begun.
func (s *belfrySystem) hasNewRun() func() bool {
	begun := len(cluster.JournalLines(s.b, s.journal))
	return func() bool { return len(cluster.JournalLines(s.b, s.journal)) > begun }
}

// waitForRuns waits until the journal has the end of each item.
func (s *belfrySystem) waitForRuns(items []string) {
	wait.Until(s.b, "each enqueued item has run", func() bool {
		ended := map[string]bool{}
		for _, line := range cluster.JournalLines(s.b, s.journal) {
			ended["sci_"+strings.TrimPrefix(line.ID, "run_")] = line.Ended
		}
		return !slices.ContainsFunc(items, func(id string) bool { return !ended[id] })
	})
}
