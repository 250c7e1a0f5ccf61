package python

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// timeLimit ends a run after its timeout. Each stored step starts it anew. The zero value is no limit.
type timeLimit struct {
	length time.Duration
	timer  *time.Timer

	mu       sync.Mutex // a run on an event loop may call after from several goroutines
	deadline time.Time
}

// withTimeLimit returns a context that the limit ends, with errTimeout.
func withTimeLimit(ctx context.Context, length time.Duration) (_ context.Context, _ *timeLimit, end func()) {
	if length <= 0 {
		return ctx, new(timeLimit), func() {}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	l := &timeLimit{length: length, timer: time.AfterFunc(length, func() { cancel(errTimeout) }), deadline: time.Now().Add(length)}
	return ctx, l, func() { l.timer.Stop(); cancel(nil) }
}

// after runs f, whose time does not count, and starts the limit anew.
func (l *timeLimit) after(f func()) {
	if l.timer == nil {
		f()
		return
	}
	l.timer.Stop()
	f()

	l.mu.Lock()
	defer l.mu.Unlock()
	l.timer.Reset(l.length)
	l.deadline = time.Now().Add(l.length)
}

// workingMax bounds the steps in progress that the runtime notes: code may forge messages.
const workingMax = 1000

// steps follows the steps of one attempt: which are in progress, and what they print.
type steps struct {
	do     exec.Callbacks
	limit  *timeLimit
	stored int  // how many the run has
	hasNew bool // this attempt has stored one, other than its choices
	// rehearsal says that steps report their inputs.
	rehearsal bool
	// toldToStop says that the worker knows of the executor's stop, so it may hand the attempt back.
	toldToStop bool

	mu      sync.Mutex // output comes from other goroutines
	muted   bool       // the code repeats what earlier attempts have printed
	working []*workingStep
}

type workingStep struct {
	wire.Step
	logBytes int
}

// callbacks are those for the output of the attempt.
func (s *steps) callbacks() exec.Callbacks {
	do := s.do
	if do.Log != nil {
		do.Log = s.log
	}
	if do.Unfinished != nil && s.muted {
		do.Unfinished = func(lines func() []wire.LogLine) {
			if !s.isMuted() {
				s.do.Unfinished(lines)
			}
		}
	}
	return do
}

func (s *steps) isMuted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.muted
}

func (s *steps) unmute() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.muted = false
}

func (s *steps) log(line wire.LogLine) {
	const lineBytes = 64 // in an event, besides its text
	s.mu.Lock()
	muted := s.muted
	for _, step := range s.working {
		if room := wire.StepLogBytesMax - step.logBytes; room > 0 {
			short := line
			short.Extra = nil // the output of the attempt has them
			if len(line.Text) > room {
				short.Text = cut(line.Text, room) + "…"
			}
			step.Logs, step.logBytes = append(step.Logs, short), step.logBytes+len(line.Text)+lineBytes
		}
	}
	s.mu.Unlock()
	if !muted {
		s.do.Log(line)
	}
}

// begin notes a step in progress.
func (s *steps) begin(step wire.Step) {
	step = wire.Step{
		Name: cut(step.Name, wire.MessageBytesMax), Thread: step.Thread, Started: time.Now(), Inputs: step.Inputs,
		Fingerprint: step.Fingerprint, Checksums: step.Checksums,
	}
	if !s.rehearsal {
		step.Inputs = nil // forged
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.working) < workingMax {
		s.working = append(s.working, &workingStep{Step: step})
	}
}

// fail notes the error of a step whose attempt continues. If that attempt times out, the step keeps its own error.
func (s *steps) fail(name string, e *wire.Error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, step := range s.working {
		if step.Name == name {
			step.Error = e
		}
	}
}

func shortError(e *wire.Error, secrets mask) *wire.Error {
	return &wire.Error{Type: cut(e.Type, errorTypeBytesMax), Message: cut(secrets.ErrorText(e.Message), errorLineBytesMax)}
}

// take returns the steps in progress that are chosen, and forgets them.
func (s *steps) take(chosen func(name string) bool) (taken []wire.Step) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.working = slices.DeleteFunc(s.working, func(step *workingStep) bool {
		if !chosen(step.Name) {
			return false
		}
		taken = append(taken, step.Step)
		return true
	})
	return taken
}

// failedMax bounds the steps in an outcome, so that it fits a message.
const failedMax = 32

// failed returns the steps that were in progress when an attempt timed out or crashed. For each it was a try.
func (s *steps) failed() []wire.Step {
	failed := s.take(func(string) bool { return true })
	return failed[:min(len(failed), failedMax)]
}

// raised returns the steps that a worker names as failed. The first has the error of the attempt. Those of other threads have
// their own.
func (s *steps) raised(named []wire.Step, secrets mask) (failed []wire.Step) {
	for n, step := range named[:min(len(named), failedMax)] {
		taken := s.take(func(name string) bool { return name == step.Name })
		if len(taken) == 0 {
			continue
		}
		taken[0].Error = nil
		if n > 0 && step.Error != nil {
			taken[0].Error = shortError(step.Error, secrets)
		}
		failed = append(failed, taken[0])
	}
	return failed
}

// stepAnswer answers a question of a worker.
type stepAnswer struct {
	wire.CallbackResult
	Deadline  time.Time `json:"deadline,omitzero"`   // the new one of the run
	RequestID string    `json:"request_id,omitzero"` // of the wire.Item that it answers
	Stopping  bool      `json:"stopping,omitzero"`   // see exec.Callbacks.Stopping
}

// beginStep notes a step in progress, or its error. It tells the worker whether the executor stops.
func (w *worker) beginStep(s *steps, step *wire.Step) error {
	for name, text := range step.Inputs {
		step.Inputs[name] = w.screen.mask.ErrorText(text)
	}

	if step.Error == nil {
		s.begin(*step)
	} else {
		s.fail(step.Name, shortError(step.Error, w.screen.mask))
	}

	select {
	case <-s.do.Stopping:
		s.toldToStop = true
	default:
	}
	return w.send(request{Scheduled: &stepAnswer{Stopping: s.toldToStop}})
}

// storeStep has the leader store a step that has ended, and answers the worker. An outage of the leader does not count
// for the run's timeout.
func (w *worker) storeStep(ctx context.Context, s *steps, done *wire.Step) error {
	if errors.Is(context.Cause(ctx), errTimeout) { // the step has ignored TimedOut: it stays in progress, so that it counts as a try
		return nil
	}
	w.proc.pipes.drain()
	begun := s.take(func(name string) bool { return name == done.Name })
	if len(begun) != 1 || s.do.Step == nil || len(done.Result) > wire.ResultBytesMax {
		return errForeign
	}
	step := begun[0]
	step.Number, step.Result = s.stored+1, done.Result
	step.Unmasked = done.Unmasked
	if e := done.Error; e != nil {
		step.Error = shortError(e, w.screen.mask)
		step.Error.Traceback = cut(w.screen.mask.ErrorText(e.Traceback), wire.TracebackBytesMax)
	}

	answer, err := untilEncrypted(ctx, s.limit, w.screen.out, func() (answer wire.CallbackResult, err error) {
		s.limit.after(func() { answer, err = s.do.Step(ctx, step) })
		return answer, err
	})
	if err != nil { // ctx has ended, so the run is being stopped
		return nil // the worker needs no answer then
	}
	if answer.Error == nil {
		s.stored++
		s.hasNew = s.hasNew || !step.HasChoices()
	}
	return w.send(request{Scheduled: &stepAnswer{CallbackResult: answer, Deadline: s.limit.deadline}})
}
