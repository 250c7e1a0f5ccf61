package python

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// sentryQueueMax bounds the failures that wait for their report. Each takes a process and a load of its code.
	sentryQueueMax = 1000
	// sentryReportMax is how long that process may take to load the code and send the event.
	sentryReportMax = time.Minute
)

// sentryReports tells Sentry of the failures that a worker could not report itself, such as its crash. Only the code knows
// Sentry's address and filters, so a new worker loads it, sends the event, and ends. It does not call the job.
type sentryReports struct {
	start func(context.Context, *wire.RunSpec) (*worker, error)
	log   *slog.Logger

	queued chan struct{}   // a semaphore
	turn   chan struct{}   // one process at a time
	ctx    context.Context //nolint:containedctx // reports outlast their runs
	cancel func()
	calls  calls
}

func newSentryReports(log *slog.Logger, start func(context.Context, *wire.RunSpec) (*worker, error)) *sentryReports {
	ctx, cancel := context.WithCancel(context.Background())
	return &sentryReports{
		start: start, log: log, queued: make(chan struct{}, sentryQueueMax), turn: make(chan struct{}, 1), ctx: ctx, cancel: cancel,
	}
}

// report has Sentry told of an outcome in this worker, if that is a failure. Its secrets must be masked.
func (s *sentryReports) report(w *worker, spec *wire.RunSpec, o *wire.Outcome, hasNewSteps bool) {
	isFailure := o.Kind == wire.Failed || o.Kind == wire.TimedOut
	if !isFailure || !w.usesSentry.Load() || spec.Rehearsal != "" {
		return
	}

	short := *spec
	short.Data = nil
	short.DataSecrets = nil
	short.Steps = nil
	s.add(&short, &failureReport{Error: *o.Error, Final: o.Final, InStep: len(o.Steps) > 0, HasNewSteps: hasNewSteps})
}

// add returns at once.
func (s *sentryReports) add(spec *wire.RunSpec, failure *failureReport) {
	if !s.calls.begin() {
		return
	}

	go func() {
		defer s.calls.open.Done()

		if err := s.sendInTurn(spec, failure); err != nil {
			s.log.Warn("cannot tell Sentry of a failed attempt", "function", spec.FunctionName, "run", spec.Run, "error", err)
		}
	}()
}

func (s *sentryReports) sendInTurn(spec *wire.RunSpec, failure *failureReport) error {
	select {
	case s.queued <- struct{}{}:
		defer func() { <-s.queued }()
	default:
		return fmt.Errorf("%d reports wait already", sentryQueueMax)
	}

	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-s.ctx.Done():
		return errClosed
	}

	return s.send(spec, failure)
}

func (s *sentryReports) send(spec *wire.RunSpec, failure *failureReport) error {
	ctx, cancel := context.WithTimeout(s.ctx, sentryReportMax)
	defer cancel()

	w, err := s.start(ctx, spec)
	if err != nil {
		return err
	}
	defer w.exit()
	context.AfterFunc(ctx, w.proc.kill)

	w.watchdog.runBegins()
	defer w.watchdog.runEnds()
	w.inherit(spec)
	w.proc.pipes.out.begin(spec.FunctionName, exec.Callbacks{}, w.screen.mask)

	c := &call{spec: spec, steps: &steps{limit: new(timeLimit)}}
	r := w.requestFor(c, nil)
	r.Failure = failure
	if err := w.send(r); err != nil {
		return err
	}

	_, err = w.await(ctx, c.steps)
	return err
}

// close gives the open reports some time, and then ends them.
func (s *sentryReports) close(grace time.Duration) {
	s.calls.close()
	deadline := time.AfterFunc(grace, s.cancel)
	s.calls.open.Wait()

	deadline.Stop()
	s.cancel()
}

func (r *Runtime) startReporter(ctx context.Context, spec *wire.RunSpec) (*worker, error) {
	key, missing := r.keyOf(spec)
	if missing != nil {
		return nil, fmt.Errorf("%s: %s", missing.Type, missing.Message)
	}
	return r.starter.start(ctx, key)
}

func (a *App) startReporter(ctx context.Context, _ *wire.RunSpec) (*worker, error) {
	g := a.workers.join()
	return g.startWorker(ctx, a.cfg, workerKey{level: LevelNone}, g.workers.Done)
}
