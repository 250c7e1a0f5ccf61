//go:build linux

package chaos

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/cluster"
)

// The faults that the nemesis throws at the node.
const (
	killAnywhere          = "kill -9"
	killCreate            = "kill -9 during creates"
	killClaim             = "kill -9 at a claim"
	killRun               = "kill -9 during a run"
	killSave              = "kill -9 during the last save"
	restart               = "SIGTERM and start"
	nodePaused            = "SIGSTOP, SIGCONT"
	workerKilled          = "a Python worker killed"
	pythonKilled          = "all Python killed"
	pythonKilledDuringRun = "all Python killed during a run"
	powerLoss             = "power loss" // not "power cut": the judge takes "cut" for a fault of the network
	diskFull              = "disk full"
)

// nodeFaults returns the faults of the node that this machine allows. Some are listed twice, so they are thrown more
// often.
func (s *storm) nodeFaults() []string {
	all := []string{
		killAnywhere, killCreate, killClaim, killRun, killSave, restart, nodePaused, nodePaused, workerKilled, pythonKilled, pythonKilledDuringRun,
	}
	if s.disk != nil {
		all = append(all, powerLoss, powerLoss, diskFull)
	}
	return all
}

// throw throws one fault and repairs it. It records the fault, unless there was nothing to break.
func (s *storm) throw(ctx context.Context, kind string) {
	s.checkHealth()
	f, thrown := check.Fault{Kind: kind, Node: "local", From: time.Now()}, true
	switch kind {
	case killAnywhere:
		s.node.Kill()
	case killCreate:
		s.killDuringCreates(ctx)
	case killClaim:
		due := time.Now().Add(700 * time.Millisecond)
		s.nemesis.createItem(ctx, due)
		time.Sleep(time.Until(due) + s.randomUpTo(4*time.Millisecond))
		s.node.Kill()
	case killRun:
		if !s.waitForRun(ctx) {
			f.Kind = killAnywhere
		}
		s.node.Kill()
	case killSave:
		f.Kind = s.killDuringSave()
	case restart:
		if err := s.node.Stop(); err != nil {
			s.errorf("the node did not stop cleanly: %v: %s", err, s.node.Stderr())
		}
	case executorKilled, executorDrained, executorFrozen, bothKilled:
		f.Kind, f.Node = s.throwAtExecutor(ctx, kind), executorName
	case nodePaused:
		s.signal(syscall.SIGSTOP)
		time.Sleep(s.pauseLength())
		s.signal(syscall.SIGCONT)
	case workerKilled:
		all := s.python()
		if thrown = len(all) > 0; thrown {
			kill(all[s.random.IntN(len(all))])
		}
		s.checkHealth()
	case pythonKilled, pythonKilledDuringRun:
		if kind == pythonKilledDuringRun && !s.waitForRun(ctx) {
			f.Kind = pythonKilled
		}
		all := s.python()
		thrown = len(all) > 0
		kill(all...)
		s.checkHealth()
	case powerLoss:
		s.must(s.disk.Cut(s.node))
	case diskFull:
		s.must(s.disk.Fill())
		s.nemesis.createItem(ctx, s.nemesis.soon())
		time.Sleep(2*time.Second + s.randomUpTo(3*time.Second))
		s.must(s.disk.Free())
		if s.random.IntN(2) == 0 { // in the other half, the node must recover by itself
			s.restartIfStuck(ctx)
		}
	}
	for _, p := range []*cluster.Process{s.node, s.executor} {
		if !p.Runs() {
			time.Sleep(s.randomUpTo(1500 * time.Millisecond))
			p.Start()
		}
	}
	if f.To = time.Now(); thrown {
		s.faults = append(s.faults, f)
	}
}

// checkHealth checks that the node and the executor run, and that neither has printed a panic or a data race. Call it
// before a restart, which clears their output.
func (s *storm) checkHealth() {
	s.t.Helper()
	for name, p := range map[string]*cluster.Process{"node": s.node, "executor": s.executor} {
		if !p.Runs() {
			s.errorf("the %s ended, although no fault ended it: %s", name, p.Stderr())
			continue
		}
		for _, message := range []string{"panic: ", "DATA RACE", "fatal error: "} {
			if strings.Contains(p.Stderr(), message) {
				s.errorf("the %s printed: %s", name, p.Stderr())
			}
		}
	}
}

func (s *storm) shuffled(kinds []string) []string {
	s.random.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	return kinds
}

func (s *storm) randomUpTo(d time.Duration) time.Duration {
	return time.Duration(s.random.Int64N(int64(d)))
}

func (s *storm) signal(sig syscall.Signal) { s.must(syscall.Kill(s.node.Pid(), sig)) }

// killDuringCreates kills the node while a caller creates items.
func (s *storm) killDuringCreates(ctx context.Context) {
	created := make(chan struct{})
	go func() {
		defer close(created)
		for range 5 {
			s.nemesis.createItem(ctx, s.nemesis.soon())
		}
	}()
	time.Sleep(s.randomUpTo(6 * time.Millisecond))
	s.node.Kill()
	time.Sleep(s.randomUpTo(time.Second))
	s.node.Start() // the caller still repeats its requests
	<-created
}

// kill kills processes. It ignores those that have ended already.
func kill(pids ...int) {
	for _, pid := range pids {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
}

// pauseLength returns how long the node is paused. In long rounds, one pause in four is so long that executors and
// callers take the node for dead.
func (s *storm) pauseLength() time.Duration {
	if s.length == roundLength && s.random.IntN(4) == 0 {
		return 7*time.Second + s.randomUpTo(13*time.Second)
	}
	return time.Second + s.randomUpTo(4*time.Second)
}

// restartIfStuck restarts the node if it does not accept items after a full disk, as an operator would.
func (s *storm) restartIfStuck(ctx context.Context) {
	switch {
	case s.nemesis.createItem(ctx, s.nemesis.soon()) != "":
	case s.random.IntN(2) == 0:
		s.node.Kill()
	default:
		if err := s.node.Stop(); err != nil {
			s.errorf("the node did not stop cleanly after a full disk: %v: %s", err, s.node.Stderr())
		}
	}
}

// waitForRun starts a run, and returns true once it has begun. It returns false if the run does not begin.
func (s *storm) waitForRun(ctx context.Context) bool {
	id := s.createLongItem(ctx)
	return id != "" && s.waitForBegin(func(string) bool { return true }, []string{"run_" + strings.TrimPrefix(id, "sci_")})
}

// createLongItem creates an item that is due now and runs for two seconds.
func (s *storm) createLongItem(ctx context.Context) string {
	return s.nemesis.ask(ctx, "item", "create", map[string]any{
		"name": "long", "run_date_time": stamp(time.Now()), "function": "journal", "data": map[string]any{"journal": s.journal, "seconds": 2},
	})
}

// killDuringSave stops the node, and kills it once its last save has begun a table. It returns the kind of the fault:
// a restart if the node was faster.
func (s *storm) killDuringSave() string {
	newestTable := func() string {
		tables, _ := filepath.Glob(filepath.Join(s.node.Dir, storeFolder, "*.sst")) // the pattern is valid
		return slices.Max(append(tables, ""))
	}
	saved := newestTable()
	s.signal(syscall.SIGTERM)
	for deadline := time.Now().Add(time.Minute); s.node.Runs() && time.Now().Before(deadline); {
		if newestTable() > saved {
			s.node.Kill()
			return killSave
		}
		time.Sleep(50 * time.Microsecond)
	}
	if err := s.node.Stop(); err != nil {
		s.errorf("the node did not stop cleanly: %v: %s", err, s.node.Stderr())
	}
	return restart
}

// descendants returns the children of a process, their children, and so on. The parent of the Python workers comes
// first.
func descendants(of int) []int {
	all := cluster.Children(of)
	for n := 0; n < len(all); n++ {
		all = append(all, cluster.Children(all[n])...)
	}
	return all
}
