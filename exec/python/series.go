package python

import (
	"errors"
	"runtime"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// seriesMax bounds the runs in one request. More would save little, and each result waits for the last one.
	seriesMax = 16
	// seriesTime is how long the runs of one request should take together. So functions that take over 2 ms get no series.
	seriesTime = 4 * time.Millisecond
	// takeBackAfter is when the runs of a series that have not begun go back to the queue. It leaves time to start a new
	// worker for them within 50 ms.
	takeBackAfter = 15 * time.Millisecond
)

// errAbandoned ends a run that may have begun in a worker that had to be killed for an earlier run.
var errAbandoned = errors.New("the Python process was ended because of another run")

// series is the runs that a worker gets in one request. The worker goes from one to the next without waiting for the runtime,
// which reads their answers later. Three rules keep the runs apart:
//
//   - A run begins only with a ticket, so the runtime can take back all that have not begun.
//   - A signal goes to the worker only after that, and only if its run is the last that has begun.
//   - The worker takes no ticket while a raw pipe holds text, and the runtime leaves those pipes unread until it has reached
//     the last run. So their text belongs to that run.
type series struct {
	worker *worker
	sentry *sentryReports
	queue  exec.Series
	timer  *time.Timer // calls takeBack; nil if there is only one run

	mu        sync.Mutex
	further   []*wire.RunSpec // the runs after the first, without those that were taken back
	place     int             // how many of them the runtime has reached
	takenBack bool
}

// newSeries reserves runs that follow the given one, if the worker's runs are quick. Call it before the request is sent.
func (w *worker) newSeries(c *call, runsMax int, sentry *sentryReports) *series {
	s := &series{worker: w, sentry: sentry, queue: c.steps.do.Series}
	if most := w.seriesLength(c.spec, runsMax) - 1; most > 0 && s.queue != nil {
		s.further = s.queue.Reserve(most)
	}
	if s.takenBack = len(s.further) == 0; s.takenBack {
		return s
	}
	if w.proc.pipes.tickets.give(len(s.further)) != nil {
		s.queue.Release(len(s.further))
		s.further, s.takenBack = nil, true
		return s
	}
	w.proc.pipes.out.pauseRaw(true)
	s.timer = time.AfterFunc(takeBackAfter, func() { s.takeBack() })
	return s
}

// seriesLength is how many runs the worker may get at once. A series ends where the runtime may have to stop the worker.
func (w *worker) seriesLength(spec *wire.RunSpec, runsMax int) int {
	// Processor time is measured between runs. Only Linux tells the writer of a pipe whether it is empty.
	if w.meanRun == 0 || spec.CPULimitMS > 0 || runtime.GOOS != "linux" {
		return 1
	}
	return min(seriesMax, int(seriesTime/w.meanRun), runsMax-w.runs, grownEvery-w.runs%grownEvery)
}

// takeBack gives the runs that have not begun back to the queue. It returns the place of the last run that may have begun.
// It may be called more than once, from any goroutine.
func (s *series) takeBack() (last int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.takenBack {
		left := 0
		if ahead := len(s.further) - s.place; ahead > 0 {
			left = min(s.worker.proc.pipes.tickets.takeBack(), ahead)
		}
		s.further, s.takenBack = s.further[:len(s.further)-left], true
		s.queue.Release(left)
		s.resumeRaw()
	}
	return len(s.further)
}

// advance reports the outcome of the present run, and turns c into the next one. It returns false if none is left.
func (s *series) advance(c *call, o wire.Outcome) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.place == len(s.further) {
		return false
	}
	c.end()
	ctx, do := s.queue.Next(o)
	*c = newCall(ctx, s.further[s.place], do)
	s.place++
	s.worker.beginOutput(c)
	s.resumeRaw()
	return true
}

func (w *worker) beginOutput(c *call) {
	w.inherit(c.spec)
	w.proc.pipes.out.begin(c.spec.FunctionName, c.steps.callbacks(), w.screen.mask)
	if c.spec.Warning != "" {
		w.proc.pipes.out.warn(c.spec.Warning)
	}
}

// resumeRaw lets the raw pipes be read if the present run is the last. The caller holds the lock.
func (s *series) resumeRaw() {
	if s.place == len(s.further) {
		s.worker.proc.pipes.out.pauseRaw(false)
	}
}

// serve executes the run of c, and those that its series adds. Then c is the last of them, and the results are those of run.
func (w *worker) serve(c *call, runsMax int, sentry *sentryReports) (wire.Outcome, workerState, error) {
	w.watchdog.runBegins()
	defer w.watchdog.runEnds()

	if c.spec.Function != w.spec.Function {
		w.meanRun = 0
	}
	w.beginOutput(c)
	s := w.newSeries(c, runsMax, sentry)
	if s.timer != nil {
		defer s.timer.Stop()
	}
	o, state, err := w.run(c, s, new(w.requestFor(c, s.reserved())))
	for state == workerGoesOn && s.advance(c, o) {
		o, state, err = w.run(c, s, nil)
	}
	if s.takeBack() > s.place {
		w.proc.stop() // before the reports, so that nothing works beside a retry
		left := lost(errAbandoned)
		if state == workerGone { // it has only taken the ticket
			left = wire.Outcome{Kind: wire.HandedBack}
		}
		for state = workerSpent; s.advance(c, o); {
			o, err = left, nil
		}
	}
	return o, state, err
}

// reserved returns the runs after the first.
func (s *series) reserved() []*wire.RunSpec {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.further
}
