package python

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// loopRun is an attempt in a loopWorker.
type loopRun struct {
	number uint64
	spec   *wire.RunSpec
	do     exec.Callbacks
	screen screen
	limit  *timeLimit
	sent   time.Time
	ended  chan loopEnd            // gets one value
	abort  context.CancelCauseFunc // stops it

	// asking outlasts a timeout or a cancel, since code that cleans up may still schedule.
	asking    context.Context //nolint:containedctx // the worker's reader starts the questions
	questions sync.WaitGroup
	transfer  sync.Mutex // one chunk of a file at a time

	hasBlocked bool // it has got its warning; belongs to the worker's reader
}

// loopEnd has the worker's answer, or else the outcome of its death.
type loopEnd struct {
	answer *loopResponse
	crash  *wire.Outcome // shared by all runs
}

// serve executes an attempt. Its timeout begins once the process has started. After an error, it has not begun.
func (w *loopWorker) serve(ctx context.Context, spec *wire.RunSpec, do exec.Callbacks) (wire.Outcome, error) {
	arrived := time.Now()
	select {
	case <-w.started:
	case <-ctx.Done():
	}

	switch {
	case ctx.Err() != nil:
		return wire.Outcome{}, ctx.Err()
	case w.startErr != nil:
		return wire.Outcome{}, w.startErr
	}

	ctx, limit, endLimit := withTimeLimit(ctx, milliseconds(spec.TimeoutMS))
	defer endLimit()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	asking, stopAsking := context.WithCancel(context.WithoutCancel(ctx))
	defer stopAsking()

	out := newOutput(w.pool.cfg.Logger)
	screen := w.base.secrets.screenFor(spec, out)
	out.begin(spec.FunctionName, do, screen.mask)
	defer out.end()
	if spec.Warning != "" {
		out.warn(spec.Warning)
	}

	forget := w.inherited.add(spec)
	defer forget()

	r := &loopRun{
		spec: spec, do: do, screen: screen, limit: limit, sent: time.Now(),
		ended: make(chan loopEnd, 1), abort: abort, asking: asking,
	}
	if err := w.begin(r, limit.deadline); err != nil {
		return wire.Outcome{}, err
	}

	end := w.await(ctx, r)
	stopAsking()
	r.questions.Wait()
	if end.answer != nil && end.answer.Outdated {
		if end.answer.Retired == wire.ColdFresh {
			return wire.Outcome{}, errConflict
		}
		return wire.Outcome{}, errStale
	}

	o := w.outcome(ctx, r, end)
	w.complete(&o, r, end, arrived)
	if end.answer == nil || !end.answer.Reported {
		w.pool.sentry.report(w.base, spec, &o, false)
	}
	return o, nil
}

func (w *loopWorker) outcome(ctx context.Context, r *loopRun, end loopEnd) wire.Outcome {
	r.screen.out.flush()
	leak, leaks := errors.AsType[*leakError](context.Cause(ctx))

	switch {
	case leaks:
		return leak.outcome()
	case end.crash != nil && ctx.Err() != nil:
		o := stopped(ctx, r.spec, response{}, errGone)
		if o.Error != nil {
			o.Error.Traceback = end.crash.Error.Traceback
		}
		return o
	case end.crash != nil:
		o := *end.crash
		o.Error = new(*o.Error)
		return o
	case end.answer.Stopped != "" && ctx.Err() != nil: // else it had ended before it learned of the stop
		o := stopped(ctx, r.spec, end.answer.response, nil)
		if end.answer.Stopped == wire.StoppedKilled {
			o.Stopped = wire.StoppedKilled
		}
		return o
	}

	done := end.answer.Done
	done.Wait = nil // forged
	r.screen.screenDone(done)
	r.screen.explain(end.answer.response)

	o := bounded(done)
	if o.Error != nil && w.key.nameLimit(o.Error, "") { // a leak would fail all later runs
		w.pool.retire(w, wire.ColdRecycled)
	}
	return o
}

// complete adds to an outcome its times, its sandbox and its cold start, and masks its secrets.
func (w *loopWorker) complete(o *wire.Outcome, r *loopRun, end loopEnd, arrived time.Time) {
	w.mu.Lock()
	loaded := w.loaded
	block := w.block
	w.mu.Unlock()

	o.Finished = time.Now()
	o.Sandbox = string(w.key.level)
	if !loaded.IsZero() {
		o.Started = r.sent
	}
	if end.answer != nil {
		if began := time.Unix(0, end.answer.Began); began.After(r.sent) && began.Before(o.Finished) { // code can forge it
			o.Started = began
		}
	}
	if r.number == 1 {
		o.ColdStart = &wire.ColdStart{Reason: w.startedFor, LoadMS: max(0, cmp.Or(loaded, o.Finished).Sub(arrived).Milliseconds())}
	}

	if o.Kind == wire.TimedOut {
		o.Error.Message += block.since(r.sent)
	}
	if o.Error != nil {
		o.Error.Message = r.screen.mask.ErrorText(o.Error.Message)
		o.Error.Traceback = r.screen.mask.ErrorText(o.Error.Traceback)
		o.Error.Place = r.screen.mask.ErrorText(o.Error.Place)
	}
}

// ask passes a question to the leader, and answers it later. r is nil if its run has ended.
func (w *loopWorker) ask(r *loopRun, m *loopResponse) {
	reply := func(answer wire.CallbackResult) {
		_ = w.requests.add(loopRequest{Of: m.Of, Question: m.Question, Scheduled: &answer}) // the answer came as JSON
	}
	refuse := func(code, message string) {
		reply(wire.CallbackResult{Error: &wire.CallbackError{Code: code, Message: message}})
	}

	if r == nil || m.Schedule != nil && r.do.Schedule == nil || m.File != nil && r.do.File == nil {
		refuse("unavailable", "the run that started this code has ended: wait for its tasks and threads before you return")
		return
	}

	switch leak := r.screen.guardQuestion(&m.response); {
	case leak != nil:
		r.abort(leak)
		refuse("forbidden", leak.Error())
	case len(w.questions) == loopQuestionsMax:
		refuse("unavailable", "too many requests of this worker wait for the leader: use fewer threads")
	default:
		w.questions <- struct{}{}
		r.questions.Go(func() {
			defer func() { <-w.questions }()

			answer, err := r.forward(m, w.key.level)
			if err != nil {
				refuse("timeout", "the run has ended before the leader responded, so the request may have been carried out")
				return
			}
			reply(answer)
		})
	}
}

func (r *loopRun) forward(m *loopResponse, level Level) (wire.CallbackResult, error) {
	if item := m.Schedule; item != nil {
		item.HasNetwork = item.Operation != "" && level != LevelIsolated
		return untilEncrypted(r.asking, r.limit, r.screen.out, func() (wire.CallbackResult, error) { return r.do.Schedule(r.asking, *item) })
	}

	r.transfer.Lock()
	defer r.transfer.Unlock()
	return r.do.File(r.asking, *m.File)
}
