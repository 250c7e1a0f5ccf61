//go:build linux

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	// roundLength is how long a round of `make chaos` throws faults.
	roundLength = time.Minute
	// shortRound is the same if CHAOS_MINUTES is not set.
	shortRound = 12 * time.Second
	// callerCount is the number of callers that send requests at the same time.
	callerCount = 3
	// lateMax is how late a run may start when there is no fault. Many runs may wait for few slots, and Python starts
	// slowly on a busy machine.
	lateMax = 15 * time.Second
	// faultsMin is the least number of faults in a round.
	faultsMin = 2
	// diskMegabytes is enough for a round, and small enough to fill quickly.
	diskMegabytes = 192
)

// storm is one round of load and faults, on one node with a separate executor.
type storm struct {
	t        *testing.T
	seed     uint64
	random   *rand.Rand
	node     *cluster.Process
	executor *cluster.Process // a separate one, in addition to the node's own or instead of it
	disk     *cluster.Disk    // nil if this machine allows no loop-mounted disks
	journal  string           // the file in which functions record their runs
	nemesis  *caller          // sends the requests that faults need
	callers  []*caller
	length   time.Duration // how long faults are thrown
	began    time.Time

	answers answers
	faults  []check.Fault
	ready   []check.Readiness // of the node, after each fault
	errors  []string          // the first line of each error
}

// TestStorm proves that a node keeps all properties of testing/README.md while faults hit its processes and its disk.
// It runs rounds for CHAOS_MINUTES, from the seed CHAOS_SEED on, or one short round. A seed fixes the faults and their
// order, but not their exact times, since real processes differ in speed.
func TestStorm(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	seed, minutes := setting.Seed(t, "CHAOS_SEED"), setting.Number(t, "CHAOS_MINUTES", 0)
	began, length, total := time.Now(), roundLength, tally{thrown: map[string]int{}}
	if minutes == 0 {
		length = shortRound
	}
	var errors []string
	for ; total.rounds == 0 || time.Since(began) < time.Duration(minutes)*time.Minute; seed++ {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			s := newStorm(t, seed)
			s.length = length
			s.run()
			total.add(s, s.judge())
			errors = s.errors
		})
		if total.rounds++; t.Failed() {
			break
		}
	}
	fmt.Printf("chaos: %s\n%s", time.Since(began).Round(time.Second), &total)
	for _, line := range errors { // repeated here, so that they are at the end of the output
		t.Error(line)
	}
}

func newStorm(t *testing.T, seed uint64) *storm {
	t.Helper()
	s := &storm{
		t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 1)), node: cluster.New(t, "--slots", "4", "--executor-timeout", "5s"),
		journal: filepath.Join(t.TempDir(), "journal"), began: time.Now(),
	}
	disk, err := cluster.NewDisk(t, diskMegabytes)
	if err != nil {
		cluster.LeftOut("chaos: power loss, disk full", err)
	} else {
		s.disk, s.node.Dir = disk, filepath.Join(disk.Dir, "data")
	}
	s.executor = s.node.Executor(executorName, "--slots", "4")
	if s.random.IntN(3) == 0 {
		s.node.Args, s.executor.Args = []string{"--no-exec"}, []string{"--slots", "8"}
	}
	s.node.Start()
	s.executor.Start()
	s.nemesis = connect(t, s.node, &s.answers, "nemesis", s.journal, seed)
	for n := range callerCount {
		s.callers = append(s.callers, connect(t, s.node, &s.answers, fmt.Sprint("caller", n), s.journal, seed+uint64(n)<<32))
	}
	s.nemesis.createJournal(t)
	return s
}

func (s *storm) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// errorf fails the test. It keeps the first line of the error, which TestStorm repeats at the end.
func (s *storm) errorf(format string, args ...any) {
	s.t.Helper()
	text := fmt.Sprintf(format, args...)
	s.t.Error(text)
	line, _, _ := strings.Cut(text, "\n")
	s.errors = append(s.errors, line)
}

// run sends requests and throws faults for the length of the round. Then it waits until all items and runs have ended.
func (s *storm) run() {
	ctx, stop := context.WithTimeout(s.t.Context(), s.length)
	defer stop()
	var load sync.WaitGroup
	for _, c := range s.callers {
		load.Go(func() { c.work(ctx) })
	}
	ofNode, ofExecutor := s.shuffled(s.nodeFaults()), s.shuffled(executorFaults())
	for n := 0; ctx.Err() == nil || len(s.faults) < faultsMin; n++ {
		time.Sleep(500*time.Millisecond + s.randomUpTo(2500*time.Millisecond))
		kind := ofNode[n%len(ofNode)]
		if n%3 == 0 { // every third fault is one of the executor
			kind = ofExecutor[n/3%len(ofExecutor)]
		}
		s.throw(s.t.Context(), kind)
		s.ready = append(s.ready, s.node.Readiness())
	}
	load.Wait()
	s.waitEnded()
}

// waitEnded deletes all triggers, and waits until all runs and items have ended.
func (s *storm) waitEnded() {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	for {
		page, err := s.nemesis.client.Triggers().List(ctx, api.TriggerList{})
		if err == nil && len(page.Records) == 0 {
			break
		}
		for _, x := range page.Records {
			s.nemesis.ask(ctx, "trigger", "delete", map[string]any{"id": x.ID})
		}
		if ctx.Err() != nil {
			s.t.Fatalf("there are still triggers two minutes after the last fault: %v", err)
		}
	}
	cluster.WaitRuns(s.t, s.node, 0)
	for {
		st, err := s.nemesis.client.ClusterStatus(ctx)
		if err == nil && !st.Partial && st.Items[api.Queued]+st.Items[api.Processing] == 0 {
			return
		}
		if ctx.Err() != nil {
			s.t.Fatalf("there are still open items two minutes after the last fault: %v, %v", st.Items, err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}
