package python

import (
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// blockLogEvery bounds how often a worker's blocked loop appears in the executor's log.
	blockLogEvery = time.Minute
	// silenceMax is twice the pause between the heartbeats of a busy worker.
	silenceMax = 500 * time.Millisecond
	// silencesLogged is after how many such silences in a row the log says so.
	silencesLogged = 20
)

// loopBlock is the last time at which code has blocked the event loop.
type loopBlock struct {
	by         string
	at, logged time.Time
}

// since returns an addition to the error of a run that began at this time, or "".
func (b loopBlock) since(began time.Time) string {
	if b.at.Before(began) {
		return ""
	}
	return ": " + b.by + " has blocked the worker's event loop meanwhile"
}

// reportBlock tells a run and the operator that code holds the event loop. r is nil if that code belongs to no run.
func (w *loopWorker) reportBlock(r *loopRun, stack string) {
	const remedy = "await an async library there, or use asyncio.to_thread"
	stack = cut(w.base.secrets.mask.ErrorText(stack), wire.TracebackBytesMax)

	by := "code outside of a run"
	if r != nil {
		by = r.spec.Run
	}
	if r != nil && !r.hasBlocked {
		r.hasBlocked = true
		r.screen.out.warn("this run blocks the event loop for over 0.2s, so all runs of its worker wait: " + remedy + "\n" + stack)
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.block.by = by
	w.block.at = time.Now()
	if time.Since(w.block.logged) > blockLogEvery {
		w.block.logged = w.block.at
		w.pool.cfg.Logger.Warn("code blocks the event loop of a worker, so all its runs wait", "by", by, "do", remedy, "stack", stack)
	}
}

// watchSilence notices C code that holds the GIL, so that the worker cannot report it. Most such code, as that of regular
// expressions, calls signal handlers, which lets other threads run for a moment.
func (w *loopWorker) watchSilence() {
	proc := w.base.proc
	for silences := 0; !within(silenceMax, proc.ended); {
		w.mu.Lock()
		isSilent := !w.heard && len(w.runs) > 0 && !w.loaded.IsZero()
		w.heard = len(w.runs) == 0 // the next run gets a whole period
		function := w.spec.FunctionName
		w.mu.Unlock()

		if !isSilent {
			silences = 0
			continue
		}

		silences++
		proc.signal(syscall.SIGUSR1)
		if silences == silencesLogged {
			w.pool.cfg.Logger.Warn("C code blocks a worker, so all its runs wait: the timeout of a run shows the stack", "function", function)
		}
	}
}
