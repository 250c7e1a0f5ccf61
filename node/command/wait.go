package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// WaitRequest is the step in which an attempt has ended, as its code gave it.
type WaitRequest struct {
	Name      string
	Kind      eventlog.StepKind
	At, After string // a time or a duration; without both, the wait has no end
	Signals   []string
	By        []string // nil admits the signals of all users
	// Calls names its function or automation in Function.Name, by id or name.
	Calls eventlog.Calls
	// Refusal is the error of a StageCalls. The step fails with it.
	Refusal string
}

// suspend ends an attempt in a wait. The step ends at once if its signal is there already, or if the request is wrong: then
// the code gets the error when it goes on.
func (s *steps) suspend(state *projection.State, ended eventlog.Ended, in WaitRequest) {
	suspended := &eventlog.Suspended{RunAttempt: attemptOf(s.job), Ended: ended, Wait: eventlog.Wait{Step: cut(in.Name, stepNameMax), Kind: in.Kind}}
	suspended.PlainKey = seesPlainKey(s.job)
	suspended.Strict = !s.job.HasSteps()
	var err error
	switch in.Kind {
	case eventlog.StepSleep, eventlog.StepWaitFor:
		in.Signals = s.spelledAsKept(in.Signals)
		err = in.fill(&suspended.Wait, s.by.Now)
		suspended.Wait = s.withStandIn(state, suspended.Wait)
	case eventlog.StepCall, eventlog.StepCallEach:
		suspended.Calls, err = resolveCalls(state, s.job, in)
	default:
		suspended.Wait.Kind, err = eventlog.StepSleep, errors.New("the executor names no kind of wait")
	}
	s.add(suspended)
	s.have.Wait, s.have.Since = &suspended.Wait, s.by.Now
	if err != nil {
		step := s.waited()
		step.Result, step.Error = nil, &eventlog.Error{Type: ErrorInvalidStep, Message: messageOf(err)}
		s.end(step)
	} else if n := slices.IndexFunc(s.have.Signals, s.awaits); n >= 0 {
		s.take(s.have.Signals[n])
	}
}

// messageOf is the text of an error without the code of the API.
func messageOf(err error) string {
	if refusal, ok := errors.AsType[*api.Error](err); ok {
		return refusal.Message
	}
	return err.Error()
}

// fill sets when a wait ends, and its signals. It sets nothing if they are wrong.
func (in WaitRequest) fill(w *eventlog.Wait, now eventlog.Time) (err error) {
	var until eventlog.Time
	switch {
	case in.At != "":
		until, err = ParseTime("until", in.At)
	case in.After != "" || in.Kind == eventlog.StepSleep:
		after, wrong := eventlog.ParseDuration(in.After)
		until, err = later(now, after), must(wrong == nil && after >= 0 && after <= afterMax, api.Invalid, "", "%s is not a duration: write it like 90s, 1h30m or 3d", show(in.After))
	}
	if err == nil && in.Kind == eventlog.StepWaitFor {
		err = cmp.Or(checkSignalNames("signal", in.Signals), checkApprovers("by", in.By))
	}
	if err == nil {
		w.Until = until
		if in.Kind == eventlog.StepWaitFor {
			w.Signals, w.By = in.Signals, in.By
		}
	}
	return err
}

func checkSignalNames(field string, names []string) error {
	err := must(len(names) > 0 && len(names) <= api.WaitSignalsMax, api.Invalid, field, "these are %d signals: name 1 to %d", len(names), api.WaitSignalsMax)
	for _, name := range names {
		err = cmp.Or(err, checkText(field, name, 1, api.NameLengthMax))
	}
	return err
}

// checkApprovers does not ask whether the users exist: a person may get a user while the run waits.
func checkApprovers(field string, users []string) error {
	err := must(users == nil || len(users) > 0 && len(users) <= api.ApproversMax, api.Invalid, field,
		"by has %d users: name 1 to %d, or leave it out so that any user may answer", len(users), api.ApproversMax)
	for _, user := range users {
		err = cmp.Or(err, must(api.ValidUserID(user) && user != eventlog.System, api.Invalid, field, "%s in by is not a user's id: give ids as user.list shows them", show(user)))
	}
	return err
}

// waited is the step for which the job waits, as it ends if nothing comes.
func (s *steps) waited() eventlog.RunStep {
	wait := s.have.Wait
	return eventlog.RunStep{Name: wait.Step, Kind: wait.Kind, Started: s.have.Since, Result: jsontext.Value("null"), Approval: len(wait.By) > 0}
}

func (s *steps) awaits(signal projection.Signal) bool {
	return s.have.Wait != nil && slices.Contains(s.have.Wait.Signals, signal.Name) && s.have.Wait.Admits(signal.User)
}

// take ends the wait with a signal.
func (s *steps) take(signal projection.Signal) {
	step := s.waited()
	step.Signal = signal.Name
	if named := s.have.Wait.InPlaceOf; !slices.Contains(named, signal.User) {
		step.InPlaceOf = named
	}

	step.FromRule = signal.FromRule
	signal.FromRule = eventlog.Ref{}      // code may pass the result on, so it keeps its fields
	step.Result, _ = json.Marshal(signal) // it was read from JSON

	s.end(step)
	s.have.Wait = nil
}

// wake ends the wait of a job that is due: its time is over, or its calls have ended. Until the claim, a signal may still come.
func (s *steps) wake() {
	switch {
	case s.have.Calls != nil:
		s.end(calledStep(s.waited(), s.have.Calls))
	case s.have.Wait != nil:
		s.end(s.waited())
	}
}

// openJob finds an open job by the id of its run or its item.
func openJob(state *projection.State, id string) (*projection.Job, error) {
	switch job := state.JobOf(id); {
	case job == nil:
		return nil, noJob(state, eventlog.EntityRun, id)
	case job.Status.Final():
		return nil, api.Errorf(api.IllegalTransition, "", "the run is %s, and that is final", job.Status)
	default:
		return job, nil
	}
}

// SkipWait ends a sleep, or a wait for a signal or for the next attempt, now, as if its time were over.
type SkipWait struct {
	By
	Request api.Skip
}

// Target implements Command.
func (c SkipWait) Target() (eventlog.Entity, string) { return eventlog.EntityRun, c.Request.ID }

// asks lets operators advance only a retry. The end of a sleep or of an approval decides what the run does.
func (c SkipWait) asks(state *projection.State) access.Request {
	job := state.JobOf(c.Request.ID)
	if job == nil {
		return c.wants(eventlog.EntityRun, "skip")
	}

	r := c.wants(eventlog.EntityRun, "skip", job.Runner)
	if !c.Request.Retry && !c.advancesRetry(job) {
		r.Edit = &access.Edit{Does: "skip a wait, except that for a retry", Instead: "let the run continue"}
	}
	return r
}

func (c SkipWait) advancesRetry(job *projection.Job) bool {
	return job.WaitsForRetry() && c.Request.Step == ""
}

func (c SkipWait) decide(state *projection.State) ([]eventlog.Event, error) {
	job, err := openJob(state, c.Request.ID)
	if err != nil {
		return nil, err
	}
	s := c.stepsOf(job, 0)
	switch w := s.have.Wait; {
	case c.Request.Retry && c.Request.Step != "":
		return nil, api.Errorf(api.Invalid, "retry", "retry and step name different waits: leave one out")
	case c.advancesRetry(job):
		return c.advanceRetry(job)
	case w == nil:
		return nil, api.Errorf(api.IllegalTransition, "", "the run is %s, and in no wait: see run.get", job.Status)
	case c.Request.Retry:
		return nil, api.Errorf(api.Conflict, "retry", "the run waits in the step %s, not for a retry: look at it again", show(w.Step))
	case c.Request.Step != "" && c.Request.Step != w.Step:
		return nil, api.Errorf(api.Conflict, "step", "the run waits in the step %s, not in %s: look at it again", show(w.Step), show(c.Request.Step))
	case s.have.Calls != nil:
		return nil, api.Errorf(api.IllegalTransition, "", "the run waits for %d other runs: see run.list with called_by, and cancel or skip there", s.have.Calls.Open)
	}
	step := s.waited()
	step.Skipped = true
	s.end(step)
	return s.events, nil
}

// advanceRetry makes the next attempt due now. The run keeps its steps, its caller and its place at its key.
func (c SkipWait) advanceRetry(job *projection.Job) ([]eventlog.Event, error) {
	if job.Live.Due <= c.Now {
		return nil, nil
	}
	if earliest := max(job.RunDateTime, job.FirstClaimed); earliest > c.Now { // the clock was ahead
		return nil, api.Errorf(api.IllegalTransition, "", "the run cannot start before %v: wait until then, or cancel and retry it", earliest)
	}

	return []eventlog.Event{c.jobEvent(job, &eventlog.RetryAdvanced{RetryAt: c.Now})}, nil
}

// stepFailure is the error of a run that does not handle the failure of a step.
func stepFailure(step *eventlog.RunStep) eventlog.Error {
	return eventlog.Error{Type: "StepFailed", Message: fmt.Sprintf("step %s failed: %s: %s", show(step.Name), step.Error.Type, step.Error.Message)}
}
