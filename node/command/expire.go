package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// ExpireJob cancels a queued job that has not begun within its start_within. It changes nothing else.
type ExpireJob struct {
	By
	ID string
}

// Target implements Command.
func (c ExpireJob) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

func (c ExpireJob) decide(state *projection.State) ([]eventlog.Event, error) {
	return c.expire(state, state.Job(c.ID)), nil
}

// expire returns the events that end a job which has expired; nil for any other.
func (by By) expire(state *projection.State, job *projection.Job) []eventlog.Event {
	if job == nil || job.Status != projection.Queued || job.Expires() == 0 || by.Now <= job.Expires() {
		return nil
	}
	return by.passSignalsOn(state, job, []eventlog.Event{by.cancelEvent(job, eventlog.ReasonExpired)})
}
