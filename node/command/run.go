package command

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// LossesMax is how often a run is repeated after the loss of its executor. The next loss fails it. Planned stops and
// shared workers do not count.
const LossesMax = 3

// Types of errors that Belfry itself gives to a run.
const (
	ErrorFunctionDeleted   = "FunctionDeleted"
	ErrorAutomationDeleted = "AutomationDeleted"
	ErrorUserDeleted       = "UserDeleted"
	ErrorSecretInGroup     = "SecretInGroup"
	ErrorExecutorLost      = "ExecutorLost"
	ErrorResultTooLarge    = "ResultTooLarge"
	ErrorTimeout           = "Timeout" // executors give it, too
)

// ClaimJob opens the next attempt of a job on an executor. It changes nothing unless the job is
// queued and due, and cancels one that has expired. The caller keeps the bounds of the job's limit: the claim only stores them.
type ClaimJob struct {
	By
	ID          string
	Executor    string
	Incarnation string
	Pool        string
	Group       string // of the job, if its function has a limit with groups
}

// FinishAttempt ends the open attempt with its executor's report. It ignores reports of another
// attempt, executor or incarnation.
type FinishAttempt struct {
	By
	ID          string
	Attempt     int
	Executor    string
	Incarnation string
	Ending      Ending
	Reported
	CancelReason string
	Recalled     bool // the leader has asked for the hand-back
}

// Ending is how an attempt ended.
type Ending uint8

// The endings.
const (
	EndedCompleted  Ending = iota
	EndedFailed            // it raised, or ran out of time: the function's retry applies
	EndedCanceled          // a user canceled it
	EndedHandedBack        // before its code began, or between two steps: it is no failure
	EndedLost              // its executor is gone: on_executor_loss applies
	EndedWaiting           // in a step that waits
)

// Reported is what an executor reports of an attempt that ended.
type Reported struct {
	FunctionVersion   int
	Started, Finished time.Time // zero Started: it never began
	Result            jsontext.Value
	Masks             eventlog.Masks // of Result
	Error             eventlog.Error
	Logs              []eventlog.LogLine
	LogsTruncated     bool
	Sandbox           eventlog.Sandbox
	Stopped           eventlog.Stop
	ColdStart         *eventlog.ColdStart
	Progress          *eventlog.Progress
	// Unstarted says of EndedHandedBack that the code never began.
	Unstarted bool
	// Planned says of EndedLost that the executor was told to stop.
	Planned bool
	// SharedBy says of EndedLost that only the worker has died, and how many runs it had.
	SharedBy int
	// Final rules out a retry: the code asked for that, or it did its work and only the result
	// cannot be stored.
	Final bool
	// Recorded is that of eventlog.Failed.
	Recorded bool
	// Redeliver is that of wire.Outcome.
	Redeliver bool
	// RetryByTask is that of wire.Outcome. Set it only if all members know eventlog.RetryScheduled.ByTask.
	RetryByTask bool
	// Declined is that of eventlog.Interrupted.
	Declined *eventlog.Declined
	// TaskHash is that of eventlog.Snoozed.
	TaskHash string
	// Tries is how often the steps in Trying have failed; 0 leaves the count to the run.
	Tries int
	// RetryAfterMS is how long the code wants to wait for the next attempt; 0 leaves that to the
	// function's retry.
	RetryAfterMS int64
	Snooze       Snooze      // of EndedFailed
	Wait         WaitRequest // of EndedWaiting
	// Trying are the steps that were in progress when the attempt failed.
	Trying []eventlog.RunStep
	// Done are steps of an automation that have ended in this attempt, without a wait.
	Done []eventlog.RunStep
	// HasReferences says that the result of an automation is a signal with secrets. The leader must give it a mask first.
	HasReferences bool
}

// Target implements Command.
func (c ClaimJob) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

// Target implements Command.
func (c FinishAttempt) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

func (c ClaimJob) decide(state *projection.State) ([]eventlog.Event, error) {
	job := state.Job(c.ID)
	if job == nil || job.Status != projection.Queued || job.Live.Due > c.Now || job.HasCallsToStart() {
		return nil, nil
	}
	if expired := c.expire(state, job); expired != nil {
		return expired, nil
	}
	attempt := 1
	if job.Live.Run != nil {
		attempt = job.Live.Run.Attempt + 1
	}
	head := attemptOf(job)
	head.Attempt, head.Executor = attempt, c.Executor
	s := c.stepsOf(job, 0)
	s.wake()
	s.add(&eventlog.Claimed{RunAttempt: head, Incarnation: c.Incarnation, Pool: c.Pool, Limited: c.limited(state, job)})
	if missing := cmp.Or(missingReference(job.Target, job.Live.Runner(), state), prunedWork(job), encryptedGroup(state, job)); missing != nil {
		// There is nothing to run. The attempt opens and fails in one commit, so that the job's events
		// still follow the rules of the log.
		s.add(&eventlog.Failed{RunAttempt: head, Ended: eventlog.Ended{Finished: c.Now}, Error: *missing})
	}
	return s.events, nil
}

// encryptedGroup is the error of a job whose limit would group it by an encrypted value; nil for other jobs.
func encryptedGroup(state *projection.State, job *projection.Job) *eventlog.Error {
	l := state.LimitOf(job.Target)
	if l == nil || !l.HasEncryptedGroup(job) {
		return nil
	}

	return &eventlog.Error{Type: ErrorSecretInGroup, Message: fmt.Sprintf(
		"the limit %s groups by %s, which is encrypted in this run: group by a field without a secret, such as an id, then rerun", show(l.Name), l.GroupBy)}
}

// limited is what the claim of a job stores for its limit.
func (c ClaimJob) limited(state *projection.State, job *projection.Job) (stored eventlog.Limited) {
	l := state.LimitOf(job.Target)
	if l == nil {
		return stored
	}
	if stored.Limit, stored.Group = l.ID, c.Group; l.All.Step > 0 {
		stored.NextStart = state.Gate(l.ID, nil, c.Now).NextStart(c.Now)
	}
	if l.Each.Step > 0 {
		stored.GroupNextStart = state.Gate(l.ID, &c.Group, c.Now).NextStart(c.Now)
	}
	return stored
}

// jobEvent is the next event of a job.
func (by By) jobEvent(job *projection.Job, p eventlog.Payload) eventlog.Event {
	entity := eventlog.EntityItem
	if job.Kind != projection.KindItem {
		entity = eventlog.EntityRun
	}
	return by.event(entity, job.ID, uint64(job.Revision)+1, p)
}

// missingReference is the error for a target or user that was deleted; nil if both exist.
func missingReference(target, runner string, state *projection.State) *eventlog.Error {
	if strings.HasPrefix(target, eventlog.PrefixAutomation) {
		if state.AutomationByRef(target, true) == nil {
			return &eventlog.Error{Type: ErrorAutomationDeleted, Message: "the automation " + target + " was deleted"}
		}
	} else if state.FunctionByRef(target, true) == nil {
		return &eventlog.Error{Type: ErrorFunctionDeleted, Message: "the function " + target + " was deleted"}
	}
	if state.UserByRef(runner, true) == nil {
		return &eventlog.Error{Type: ErrorUserDeleted, Message: "the user " + runner + " was deleted"}
	}
	return nil
}

// attemptOf names the job's last attempt in an event.
func attemptOf(job *projection.Job) eventlog.RunAttempt {
	head := eventlog.RunAttempt{Run: job.RunID(), ScheduledFor: job.RunDateTime}
	if r := job.Live.Run; r != nil {
		head.Attempt, head.Executor = r.Attempt, r.Executor
		head.UnstartedClaims = r.UnstartedClaims
	}
	return head
}

func (c FinishAttempt) decide(state *projection.State) ([]eventlog.Event, error) {
	job := state.Job(c.ID)
	if job == nil || !openOn(job, c.Attempt, c.Executor, c.Incarnation) {
		return nil, nil
	}
	if c.Ending == EndedHandedBack && c.Unstarted {
		return c.handBack(state, job), nil
	}

	s := c.stepsOf(job, c.FunctionVersion)
	c.FunctionVersion = s.version
	c.finish(s, state)
	if job.Live.Stopping != "" && !s.endsJob() {
		s.add(cancelOf(job, job.Live.Stopping))
		return c.passSignalsOn(state, job, append(s.events, c.passCountOn(state, job)...)), nil
	}
	if s.endsJob() {
		return c.passSignalsOn(state, job, s.events), nil
	}
	return s.events, nil
}

// finish adds the events with which the attempt ends.
func (c FinishAttempt) finish(s *steps, state *projection.State) {
	job := s.job
	for _, step := range c.Done {
		s.end(step)
	}
	if c.Ending == EndedWaiting {
		if full := s.full(1); full != nil {
			s.add(c.failure(job, state, true, *full))
		} else {
			s.suspend(state, c.ended(job), c.Wait)
		}
		return
	}
	end := c.ending(job, state, endsWithTrigger(state, job))
	if failed, ok := end.(*eventlog.Failed); ok && c.Ending == EndedFailed && len(c.Trying) > 0 && s.full(len(c.Trying)) == nil {
		s.failForGood(failed, c.Trying)
	} else {
		s.add(end)
	}
}

// openOn says that an attempt is open, on this incarnation of this executor.
func openOn(job *projection.Job, attempt int, executor, incarnation string) bool {
	if job.Status.Final() || job.Live.Run == nil {
		return false
	}
	r := job.Live.Run
	return r.Open && r.Attempt == attempt && r.Executor == executor && r.Incarnation == incarnation
}

// ending is the event that ends the attempt. noRetry rules out another attempt, because the trigger
// was deleted.
func (c FinishAttempt) ending(job *projection.Job, state *projection.State, noRetry bool) eventlog.Payload {
	head, ended := attemptOf(job), c.ended(job)
	switch c.Ending {
	case EndedCompleted:
		if len(c.Result)+c.Masks.Size() > api.DataBytesMax {
			return c.failure(job, state, true, eventlog.Error{Type: ErrorResultTooLarge, Message: "the result is too large: store it elsewhere and return a reference"})
		}
		if depth(c.Result) > api.ResultDepthMax {
			return c.failure(job, state, true, eventlog.Error{Type: ErrorResultTooLarge, Message: fmt.Sprintf("the result is nested more than %d deep: flatten it", api.ResultDepthMax)})
		}
		c.Result, _ = eventlog.NormalizeJSON(c.Result) // it was decoded before
		return &eventlog.Completed{RunAttempt: head, Ended: ended, Result: c.Result, Masks: c.Masks, Successor: job.Live.Successor}
	case EndedFailed:
		hasStored := job.Progress().Last >= job.Live.Run.Claimed // each such retry is a step, so their number has a limit
		if c.RetryByTask && hasStored && !noRetry {
			return &eventlog.RetryScheduled{RunAttempt: head, Ended: ended, Error: bounded(c.Error), RetryAt: c.nextTry(retryOf(job, state), 1), ByTask: true}
		}
		if c.Snooze != NoSnooze && !noRetry && job.Live.Run.Snoozes < api.SnoozesMax {
			return c.snoozed(job, state)
		}
		return c.failure(job, state, noRetry || c.Final, withHandlerAdvice(state, job, c.Error))
	case EndedCanceled:
		return &eventlog.Canceled{RunAttempt: head, Ended: ended, Reason: c.CancelReason}
	case EndedHandedBack:
		if noRetry {
			return &eventlog.Canceled{RunAttempt: head, Ended: ended, Reason: reasonTriggerDeleted}
		}
		return &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionHandedBack, Declined: c.Declined}
	default: // EndedLost
		return c.lost(job, state, noRetry)
	}
}

// lost is the end of an attempt whose executor is gone: another attempt follows, unless the function forbids
// it or too many were lost.
func (c FinishAttempt) lost(job *projection.Job, state *projection.State, noRetry bool) eventlog.Payload {
	head, ended := attemptOf(job), c.ended(job)
	f := state.EffectiveFunction(job)
	losses := job.Live.Run.Losses - job.Live.Run.PlannedLosses - job.Live.Run.WorkerLosses

	mayRetry := !noRetry && (f == nil || f.OnExecutorLoss != eventlog.LossFail)

	// The claim bounds the number, so it shrinks with each loss whatever the executor reports.
	sharedBy := min(c.SharedBy, job.Live.Run.RunsPerWorker)
	if sharedBy > 1 {
		return c.lostWorker(job, sharedBy, mayRetry)
	}

	if mayRetry && (c.Planned || losses < LossesMax) {
		return &eventlog.Interrupted{RunAttempt: head, Reason: eventlog.InterruptionLost, Planned: c.Planned}
	}

	message := fmt.Sprintf("executor %s was lost while it had the run (lost executors: %d)", head.Executor, losses+1)
	if c.Planned {
		message = fmt.Sprintf("executor %s was stopped before the run ended: drain it before a stop, or give it a longer --grace", head.Executor)
	}
	return &eventlog.Failed{RunAttempt: head, Ended: ended, Error: eventlog.Error{Type: ErrorExecutorLost, Message: message}}
}

// lostWorker is lost for an attempt whose worker has died with several runs. Any of them may be the cause, so the loss counts
// for none. See projection.Job.RunsPerWorker for the next attempt.
func (c FinishAttempt) lostWorker(job *projection.Job, sharedBy int, mayRetry bool) eventlog.Payload {
	cause := bounded(c.Error)
	if mayRetry {
		return &eventlog.Interrupted{RunAttempt: attemptOf(job), Reason: eventlog.InterruptionLost, SharedBy: sharedBy, WorkerError: cause.Type}
	}

	message := fmt.Sprintf("its worker died with %d runs, and any of them may be the cause: %s: %s", sharedBy, cause.Type, cause.Message)
	return &eventlog.Failed{RunAttempt: attemptOf(job), Ended: c.ended(job), Error: eventlog.Error{Type: ErrorExecutorLost, Message: message}}
}

// failure is the event that ends an attempt whose code failed: either another attempt follows, or
// the run has failed.
func (c FinishAttempt) failure(job *projection.Job, state *projection.State, noRetry bool, failed eventlog.Error) eventlog.Payload {
	head, ended := attemptOf(job), c.ended(job)
	failed = bounded(failed)
	retry := retryOf(job, state)

	failures := job.Live.Run.Failures + 1
	if c.Tries > 0 && failures <= job.Progress().Choices { // each such failure stores its count, so the run has an end
		failures = c.Tries
	}
	if !noRetry && failures < retry.MaxAttempts {
		return &eventlog.RetryScheduled{RunAttempt: head, Ended: ended, Error: failed, RetryAt: c.nextTry(retry, failures)}
	}

	isInStep := len(c.Trying) > 0 // then the code gets StepFailed
	if !noRetry && c.Redeliver && !isInStep && MayRedeliver(state, job) {
		return &eventlog.RetryScheduled{RunAttempt: head, Ended: ended, Error: failed, RetryAt: c.Now}
	}
	return &eventlog.Failed{RunAttempt: head, Ended: ended, Error: failed, Recorded: c.Recorded}
}

func (c FinishAttempt) ended(job *projection.Job) eventlog.Ended {
	started, finished := between(job.Live.Run.Claimed, c.Now, c.Started, c.Finished)
	ended := eventlog.Ended{
		FunctionVersion: c.FunctionVersion,
		Started:         eventlog.TimeOf(started), Finished: eventlog.TimeOf(finished),
		Logs: c.Logs, LogsTruncated: c.LogsTruncated,
		ColdStart: boundedColdStart(c.ColdStart, int64(c.Now-job.Live.Run.Claimed)),
		Progress:  cmp.Or(c.Progress, record.Progress(job)),
	}
	switch {
	case job.Live.Run.Lateness != nil:
		ended.LatenessMS = *job.Live.Run.Lateness
	case !started.IsZero():
		late := started.Sub(job.LateFrom().Std())
		ended.LatenessMS = float64(late.Microseconds()) / 1000
	case c.Ending != EndedHandedBack:
		ended.LatenessMS = job.ClaimLateness()
	}
	ended.Logs, ended.LogsTruncated = boundedLogs(ended.Logs, ended.LogsTruncated)
	if c.Sandbox.Valid() {
		ended.Sandbox = c.Sandbox
	}
	if c.Ending != EndedCompleted && slices.Contains([]eventlog.Stop{eventlog.StopAsked, eventlog.StopKilled, eventlog.StopUnconfirmed}, c.Stopped) {
		ended.Stopped = c.Stopped
	}
	return ended
}

// between corrects times from an executor's clock, so that they lie between the claim and now. The
// length of the attempt stays the same if it fits. A zero started means that it never began, a zero
// finished means now.
func between(claimed, now eventlog.Time, started, finished time.Time) (_, _ time.Time) {
	first := claimed.Std()
	most := max(0, now.Std().Add(time.Millisecond-1).Sub(first)) // now was rounded down; the clock may go back
	if finished.IsZero() {
		finished = now.Std()
	}
	if started.IsZero() {
		return started, first.Add(min(max(0, finished.Sub(first)), most))
	}
	length := min(max(0, finished.Sub(started)), most)
	started = first.Add(min(max(0, started.Sub(first)), most-length))
	return started, started.Add(length)
}

// Bounds of what a report may put into an event. Executors have tighter bounds; these protect the
// log from a faulty executor.
const (
	errorTypeMax = 200
	placeMax     = 512
	messageMax   = 8 << 10
	tracebackMax = 32 << 10
	logBytesMax  = 16 << 10
	logLineBytes = 16 // added to the size of each line, so that there are about a thousand lines at most
)

func bounded(e eventlog.Error) eventlog.Error {
	return eventlog.Error{
		Type:      cut(e.Type, errorTypeMax),
		Message:   cut(e.Message, messageMax),
		Traceback: cut(e.Traceback, tracebackMax),
		ClassPath: cut(e.ClassPath, errorTypeMax),
		Place:     cut(e.Place, placeMax),
	}
}

// cut shortens s to most bytes, at the end of a character, and appends "…". It replaces invalid
// UTF-8 as the log does.
func cut(s string, most int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	if len(s) <= most {
		return s
	}
	for most > 0 && !utf8.RuneStart(s[most]) {
		most--
	}
	return s[:most] + "…"
}

// isStorableExtra says whether an event can contain the extra fields of a line. The size also bounds how deeply they nest.
func isStorableExtra(extra jsontext.Value) bool {
	return extra.Kind() == '{' && len(extra) <= wire.ExtraBytesMax && extra.IsValid()
}

func boundedLogs(lines []eventlog.LogLine, truncated bool) ([]eventlog.LogLine, bool) {
	size := 0
	lines = slices.Clone(lines) // the command must not change
	for n, line := range lines {
		extra := line.ExtraJSON()
		size += len(line.Text) + len(line.Stream) + len(extra) + logLineBytes
		if size > logBytesMax {
			return lines[:n], true
		}

		if !isStorableExtra(extra) {
			lines[n].Extra = nil
		}
		lines[n].Text, lines[n].Stream = strings.ToValidUTF8(line.Text, "\uFFFD"), strings.ToValidUTF8(line.Stream, "\uFFFD")
	}
	return lines, truncated
}
