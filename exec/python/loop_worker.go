package python

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// loopQuestionsMax bounds the open questions of a worker. Each has a thread there, unless code forges them.
const loopQuestionsMax = 1024

// loopWorker is a process whose runs share one event loop. One goroutine reads its messages, and each run waits in its own.
type loopWorker struct {
	pool       *loopPool
	key        loopKey
	seats      loopSeats
	startedFor wire.ColdReason
	dismiss    func() // lets it exit, or kills it if it has runs
	requests   requestQueue
	questions  chan struct{} // a semaphore
	inherited  loopSecrets

	started  chan struct{} // closed once base or startErr is set
	base     *worker       // has the process, its limits and its secrets
	startErr error

	mu     sync.Mutex
	runs   map[uint64]*loopRun // nil once the process is dead
	last   uint64              // the number of the last run
	spec   wire.RunSpec        // the last loopRequest.Spec
	loaded time.Time           // zero before it has loaded its code
	heard  bool                // a message has come since watchSilence has looked
	stops  loopStops
	block  loopBlock
}

func newLoopWorker(pool *loopPool, key loopKey, dismiss func()) *loopWorker {
	return &loopWorker{
		pool: pool, key: key, dismiss: dismiss, startedFor: pool.census.add(key.workerKey),
		requests: requestQueue{woken: make(chan struct{}, 1)}, questions: make(chan struct{}, loopQuestionsMax),
		started: make(chan struct{}), runs: map[uint64]*loopRun{},
	}
}

// live starts the process, and returns when it is dead and all its runs have their outcomes. dismiss ends ctx.
func (w *loopWorker) live(ctx context.Context) {
	w.base, w.startErr = w.pool.start(ctx, w.key)
	if w.startErr != nil {
		w.pool.retire(w, wire.ColdFailure)
		close(w.started)
		return
	}

	proc := w.base.proc
	proc.pipes.out.maskOutsideOfRuns(func() mask { return w.base.secrets.mask.With(w.inherited.mask()) })
	close(w.started)
	go w.requests.writeUntil(proc.ended, proc.pipes.requests)
	go w.watchSilence()
	context.AfterFunc(ctx, w.exit)

	var err error
	for err == nil {
		err = w.handleNext()
	}

	w.pool.retire(w, wire.ColdFailure)
	w.endAll(err)
}

func (w *loopWorker) exit() {
	w.mu.Lock()
	isIdle := len(w.runs) == 0
	w.mu.Unlock()

	proc := w.base.proc
	if isIdle {
		_ = proc.pipes.requests.Close()
		within(w.base.exitMax, proc.ended)
	}
	proc.kill()
}

// begin gives a run its number, and sends it.
func (w *loopWorker) begin(r *loopRun, deadline time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.runs == nil {
		return errStale
	}

	r.number = w.last + 1
	start := loopRequest{Of: r.number, Run: new(r.spec.Own()), Deadline: deadline.UTC()}
	if r.number == 1 || !r.spec.Like(&w.spec) {
		start.Spec = new(r.spec.With(wire.Own{}))
		start.Spec.Secrets = nil // its environment has those that count
	}
	if r.number == 1 {
		start.Spec.Code = r.spec.Code
		start.Spec.Files = r.spec.Files
	}
	if err := w.requests.add(start); err != nil {
		return err
	}

	if len(w.runs) == 0 {
		w.base.proc.pipes.out.begin(r.spec.FunctionName, exec.Callbacks{}, w.base.secrets.mask)
		w.base.watchdog.runBegins()
		w.pool.memory.runBegins(w.base)
	}
	w.last = r.number
	w.spec = r.spec.With(wire.Own{})
	w.runs[r.number] = r
	return nil
}

func (w *loopWorker) handleNext() error {
	m, err := w.receive()
	if err != nil {
		return err
	}

	w.mu.Lock()
	w.heard = true
	r := w.runs[m.Of] // nil for work that an earlier run has left
	if m.Loaded > 0 && w.loaded.IsZero() {
		w.loaded = time.Now()
		w.base.usesSentry.Store(m.Sentry)
	}
	w.mu.Unlock()

	switch {
	case m.Hello != nil && !w.base.ready:
		w.base.ready = true
		if *m.Hello != "" {
			return fmt.Errorf("%w: %s", errStart, *m.Hello)
		}
	case m.Stream != "":
		return w.outputOf(r).take(m.Stream, m.Log, logRecord{level: m.Level, extra: m.Extra})
	case m.Schedule != nil, m.File != nil:
		w.ask(r, m)
	case m.Progress != nil && r != nil:
		(&steps{do: r.do}).progress(*m.Progress, r.screen.mask)
	case m.Blocked != "":
		w.reportBlock(r, m.Blocked)
	case m.Kill > 0:
		killProgram(w.base.proc.id(), m.Kill)
	case m.Done != nil && r != nil:
		w.end(r, m)
	case m.Loaded == 0 && !m.Alive:
		return errForeign
	}
	return nil
}

func (w *loopWorker) outputOf(r *loopRun) *output {
	if r == nil {
		return w.base.proc.pipes.out
	}
	return r.screen.out
}

// end passes its answer to a run.
func (w *loopWorker) end(r *loopRun, answer *loopResponse) {
	w.base.runs++
	w.base.loadedIn = 1

	switch {
	case answer.Retired != "":
		w.pool.retire(w, retiredFor(answer.response))
	case w.base.grown(), w.base.runs/w.key.runs >= w.pool.cfg.RunsMax:
		w.pool.retire(w, wire.ColdRecycled)
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	delete(w.runs, r.number)
	delete(w.stops.deadlines, r)
	if len(w.runs) == 0 {
		w.base.watchdog.runEnds()
		w.pool.memory.runEnds(w.base)
	}
	r.ended <- loopEnd{answer: answer}
}

// endAll stops a worker whose messages have ended with this error, and then tells its runs.
func (w *loopWorker) endAll(err error) {
	w.mu.Lock()
	runs := w.runs
	w.runs = nil
	killedFor := w.stops.killedFor
	clear(w.stops.deadlines)
	w.mu.Unlock()

	proc := w.base.proc
	stacks := cut(w.base.secrets.mask.ErrorText(proc.pipes.traceback()), wire.TracebackBytesMax)
	crash := w.base.crashed(err)
	if w.key.generation != nil {
		proc.killOrphans()
	}
	w.pool.memory.runEnds(w.base)

	crash.Error.Message = cmp.Or(killedFor, crash.Error.Message)
	crash.Error.Traceback = stacks
	if crash.Kind == wire.Failed && (len(runs) > 1 || killedFor != "") {
		crash.Kind = wire.Lost
		crash.SharedBy = max(2, len(runs)) // the run that it was killed for may have ended just before
	}

	for _, r := range runs {
		r.ended <- loopEnd{crash: &crash}
	}
}
