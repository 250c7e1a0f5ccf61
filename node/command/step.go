package command

import (
	"cmp"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Types of errors that Belfry itself gives to steps, and to runs because of their steps.
const (
	ErrorTooManySteps = "TooManySteps"
	ErrorInvalidStep  = "InvalidStep"
	ErrorCallsFailed  = "CallsFailed"
)

// Bounds of a step's event, in bytes.
const (
	stepNameMax    = 1 << 10
	stepMessageMax = 1 << 10
	// stepBytesSpare is the room beyond api.StepBytesMax for names and errors, so that a run can handle a result that was too large.
	stepBytesSpare = 64 << 10
)

// Bounds of the choices of a run. The worker keeps within them.
const (
	choicesMax     = api.RunStepsMax
	choiceBytesMax = 72 << 10
)

// checksumBytesMax bounds the checksums of a run, which travel with each attempt. It suffices for about 1,000 rounds
// of a plain loop, and a list that shrinks shows in the first. Later steps have only their fingerprint.
const checksumBytesMax = 64 << 10

// steps gathers the events that one command causes for a job. It counts along, as the state does not have them yet.
type steps struct {
	by      By
	job     *projection.Job
	version int // of the code
	have    projection.Progress
	events  []eventlog.Event
}

// stepsOf begins with a job whose attempt has this version of the code.
func (by By) stepsOf(job *projection.Job, version int) *steps {
	if job.Live.Draft != nil {
		version = eventlog.DraftVersion
	}
	return &steps{by: by, job: job, version: cmp.Or(job.Pinned(), version), have: job.Progress()}
}

func (s *steps) add(p eventlog.Payload) {
	e := s.by.jobEvent(s.job, p)
	e.Revision += uint64(len(s.events))
	s.events = append(s.events, e)
}

// endsJob says that the last event is the end of the job.
func (s *steps) endsJob() bool {
	switch s.events[len(s.events)-1].Data.(type) {
	case *eventlog.Completed, *eventlog.Failed, *eventlog.Canceled:
		return true
	}
	return false
}

// resultBytes is the size of the run's steps, without its choices and what call_each has returned.
func (s *steps) resultBytes() int { return s.have.Bytes - s.have.ChoiceBytes - s.have.FanOutBytes }

// bytesWith is the size that counts towards api.StepBytesMax if the run stores a step.
func (s *steps) bytesWith(step *eventlog.RunStep) int {
	size := s.resultBytes() + step.Size() - len(step.Name)
	switch {
	case step.Kind != eventlog.StepCallEach:
		return size
	case s.have.Calls != nil && s.have.Calls.Asked.Spills: // it would have spilled without room
		return 0
	default:
		return size + s.have.FanOutBytes
	}
}

// roomFor returns the error of a run that has no room for a step of its attempt; nil if it has.
func (s *steps) roomFor(step *eventlog.RunStep) *eventlog.Error {
	if !step.Choices {
		return s.full(1)
	}
	if s.have.Choices < choicesMax && s.have.ChoiceBytes+step.Size() <= choiceBytesMax {
		return nil
	}
	return &eventlog.Error{Type: ErrorTooManySteps, Message: "the run has no room for more choices"}
}

// full returns the error of a run that has no room for more steps; nil if it has.
func (s *steps) full(more int) *eventlog.Error {
	if s.have.Steps-s.have.Choices+more <= api.RunStepsMax && s.resultBytes() < api.StepBytesMax+stepBytesSpare {
		return nil
	}
	return &eventlog.Error{Type: ErrorTooManySteps, Message: fmt.Sprintf(
		"a run may have %d steps with %d bytes of results: let it schedule a successor that continues the work", api.RunStepsMax, api.StepBytesMax)}
}

// end stores a step. It fails the step if its result does not fit.
func (s *steps) end(step eventlog.RunStep) {
	step.Name, step.Finished = cut(step.Name, stepNameMax), s.by.Now
	if step.Started > step.Finished {
		step.Started = step.Finished
	}
	if step.Logs, _ = boundedLogs(step.Logs, false); len(step.Logs) == 0 {
		step.Logs = nil
	}
	if step.Result != nil {
		var err error
		if step.Result, err = eventlog.NormalizeJSON(step.Result); err != nil || depth(step.Result) > api.ResultDepthMax {
			step.Result, step.Failures, step.Error = nil, nil, &eventlog.Error{Type: ErrorResultTooLarge, Message: "the result is nested too deeply, or has a name twice"}
		}
	}
	if size := s.bytesWith(&step); !step.Choices && len(step.Result) > len("null") && size > api.StepBytesMax {
		step.Result, step.Failures, step.Error = nil, nil, resultsTooLarge(size)
	}
	if step.Result == nil {
		step.Masks = nil
	}
	if s.have.ChecksumBytes+step.Checksums.Size() > checksumBytesMax {
		step.Checksums = nil
	}
	if step.Error != nil {
		short := bounded(*step.Error)
		short.Message = cut(short.Message, stepMessageMax)
		step.Error = &short
	}
	s.have.Steps, s.have.Bytes = s.have.Steps+1, s.have.Bytes+step.Size()
	s.have.ChecksumBytes += step.Checksums.Size()
	s.add(&eventlog.StepEnded{RunAttempt: attemptOf(s.job), Number: s.have.Steps, Version: s.version, Strict: !s.job.HasSteps(), RunStep: step})
}

func resultsTooLarge(size int) *eventlog.Error {
	return &eventlog.Error{Type: ErrorResultTooLarge, Message: fmt.Sprintf(
		"the results of the run's steps would have %d bytes, and %d are allowed: store them elsewhere and return references", size, api.StepBytesMax)}
}

// tryingMax bounds the steps that fail with one attempt, so that they fit a commit. Further ones get more tries,
// unless the worker has stored them itself.
const tryingMax = 8

// failForGood fails steps whose tries are used up, in place of their run. That goes on at once, so that its code can handle it.
func (s *steps) failForGood(failed *eventlog.Failed, trying []eventlog.RunStep) {
	s.add(&eventlog.RetryScheduled{RunAttempt: failed.RunAttempt, Ended: failed.Ended, Error: failed.Error, RetryAt: s.by.Now})
	for _, step := range trying[:min(len(trying), tryingMax)] {
		s.end(eventlog.RunStep{
			Name: step.Name, Kind: eventlog.StepWork, Thread: step.Thread, Tries: s.job.Live.Run.Failures + 1, Started: step.Started,
			Error: cmp.Or(step.Error, &failed.Error), Logs: step.Logs, Checksums: step.Checksums,
		})
	}
}

// StoreStep stores a step that an attempt has done. Only the attempt that holds the claim may. A repetition stores nothing.
type StoreStep struct {
	By
	RunningAttempt
	Version int // of the attempt's code
	Number  int
	Step    eventlog.RunStep // it has an Error if the code has canceled it, or if its tries are used up
}

// Target implements Command.
func (c StoreStep) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Run }

func (c StoreStep) decide(state *projection.State) ([]eventlog.Event, error) {
	job, err := c.Job(state)
	if err != nil {
		return nil, err
	}
	s := c.stepsOf(job, c.Version)
	switch full := s.roomFor(&c.Step); {
	case c.Number <= s.have.Steps:
		return nil, nil
	case c.Number > s.have.Steps+1:
		return nil, api.Errorf(api.IllegalTransition, "", "step %d cannot follow step %d", c.Number, s.have.Steps)
	case full != nil:
		return nil, api.Errorf(api.TooLarge, "", "%s", full.Message)
	}

	c.Step.Kind = eventlog.StepWork
	c.Step.Tries = job.Live.Run.Failures + 1
	if c.Step.Error != nil {
		c.Step.Result = nil
	}

	s.end(c.Step)
	return s.events, nil
}
