package command

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// Snooze says which other runs wait with one that has snoozed.
type Snooze uint8

// The kinds of snoozes.
const (
	NoSnooze    Snooze = iota
	SnoozeGroup        // its group, else its limit, else its function
	SnoozeLimit        // its limit, else its function
	SnoozeRun          // no others
)

// snoozed is the event that ends an attempt whose code has raised Snooze.
func (c FinishAttempt) snoozed(job *projection.Job, state *projection.State) *eventlog.Snoozed {
	e := &eventlog.Snoozed{RunAttempt: attemptOf(job), Ended: c.ended(job), Until: c.nextTry(retryOf(job, state), 1), Reason: cut(c.Error.Message, api.ReasonLengthMax)}
	e.DoubtfulError = work.DoubtfulType(&c.Error)
	if job.Live.Run.Snoozes > 0 { // else "Retry-After: 0" would make hundreds of calls a second
		e.Until = max(e.Until, c.Now+eventlog.Time(api.SnoozeAgainMin.Milliseconds()))
	}
	switch l := state.LimitOf(job.Target); {
	case c.Snooze == SnoozeRun || job.Try: // a try must not stop the real runs
	case l == nil:
		e.Holds = job.Target
		e.TaskHash = c.TaskHash
		if f := state.FunctionOf(job); f != nil {
			e.HoldsRevision = f.Revision
		}
	case l.GroupBy == "" || c.Snooze == SnoozeLimit:
		e.Holds = l.ID
		e.HoldsRevision = l.Revision
	default:
		e.Holds, e.Group = l.ID, new(state.GroupOf(l, job.ID))
		e.HoldsRevision = l.Revision
	}
	return e
}

// retryOf is the job's retry, or else that of its function.
func retryOf(job *projection.Job, state *projection.State) eventlog.Retry {
	if f := state.FunctionOf(job); f != nil {
		return job.Live.RetryOr(f.Retry)
	}
	return job.Live.RetryOr(eventlog.DefaultRetry())
}

// nextTry is when the next attempt is due after some failures, unless the code has asked for another wait.
func (c FinishAttempt) nextTry(retry eventlog.Retry, failures int) eventlog.Time {
	if c.RetryAfterMS > 0 {
		return c.Now + eventlog.Time(min(c.RetryAfterMS, time.Duration(api.BackoffMax).Milliseconds()))
	}
	return c.Now + eventlog.Time(time.Duration(retry.Delay(failures)).Milliseconds())
}
