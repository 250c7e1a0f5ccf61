package python

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// loopDrainStops is how long other runs may finish before their worker is killed for one run, as a multiple of
// Config.StopMax. That run works on meanwhile.
const loopDrainStops = 30

// loopStops are the runs of a worker that were asked to end.
type loopStops struct {
	deadlines map[*loopRun]time.Time // by then, the worker should have ended each; nil unless enforceStops runs
	killedFor string                 // the error of the other runs, once the worker is killed
}

// await waits for the end of a run, and stops the run when ctx ends.
func (w *loopWorker) await(ctx context.Context, r *loopRun) loopEnd {
	select {
	case end := <-r.ended:
		return end
	case <-ctx.Done():
	}

	killAfter := cmp.Or(milliseconds(r.spec.KillAfterMS), w.base.stopMax)
	stop := loopRequest{Of: r.number, Stop: "cancel", KillAfterMS: killAfter.Milliseconds()}
	if errors.Is(context.Cause(ctx), errTimeout) {
		stop.Stop = "timeout"
	}
	_ = w.requests.add(stop)                 // it has only plain values
	w.expectEnd(r, killAfter+w.base.stopMax) // after killAfter, the worker itself uses force

	select {
	case end := <-r.ended:
		return end
	case <-r.do.GraceOver:
		w.expectEnd(r, w.base.stopMax)
		return <-r.ended
	}
}

func (w *loopWorker) expectEnd(r *loopRun, after time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.runs[r.number] == nil {
		return
	}

	if w.stops.deadlines == nil {
		w.stops.deadlines = map[*loopRun]time.Time{}
		go w.enforceStops()
	}
	w.stops.deadlines[r] = time.Now().Add(after)
}

// enforceStops returns when all runs that were asked to end have done so, or when it has killed the worker.
func (w *loopWorker) enforceStops() {
	proc := w.base.proc
	for !within(signalEvery, proc.ended) {
		state := w.checkStops()
		if !state.pending {
			return
		}

		if state.overdue {
			w.pool.retire(w, wire.ColdFailure)
		}
		if state.kill {
			proc.pipes.collectStacks()
			proc.signal(stacksSignal)
			within(stacksWait, proc.ended)
			proc.kill()
			return
		}
		if state.handlesSignals {
			proc.signal(syscall.SIGUSR1) // it reaches a run that blocks the loop, and no other
		}
	}
}

type stopState struct{ pending, overdue, kill, handlesSignals bool }

func (w *loopWorker) checkStops() stopState {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.stops.deadlines) == 0 {
		w.stops.deadlines = nil
		return stopState{}
	}

	var first *loopRun
	var longest time.Duration
	overdue := 0
	for r, deadline := range w.stops.deadlines {
		late := time.Since(deadline)
		if late > 0 {
			overdue++
		}
		if late > longest {
			first = r
			longest = late
		}
	}

	kill := overdue == len(w.runs) || longest > loopDrainStops*w.base.stopMax
	if kill {
		w.stops.killedFor = "Belfry killed the worker, because " + first.spec.Run + " did not end after its timeout or cancel" + w.block.since(first.sent)
	}
	return stopState{pending: true, overdue: overdue > 0, kill: kill, handlesSignals: !w.loaded.IsZero()}
}

// innerPID finds the last pid in a status, which is the one that an isolated worker sees.
var innerPID = regexp.MustCompile(`(?m)^NSpid:.*\s(\d+)$`)

// killProgram kills a descendant of a worker with its own descendants. It ignores other pids, which code may forge.
func killProgram(worker, inner int) {
	for _, program := range treeOf(worker, 0).members {
		status, _ := os.ReadFile(program.dir + "/status")
		if found := innerPID.FindSubmatch(status); found == nil || string(found[1]) != strconv.Itoa(inner) {
			continue
		}

		_ = syscall.Kill(program.pid(), syscall.SIGSTOP) // so that it starts no further child
		for _, m := range treeOf(program.pid(), 0).members {
			_ = syscall.Kill(m.pid(), syscall.SIGKILL)
		}
	}
}

func (m member) pid() int {
	pid, _ := strconv.Atoi(filepath.Base(m.dir)) // treeOf has made it from a number
	return pid
}
