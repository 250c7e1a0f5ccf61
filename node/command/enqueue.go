package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// enqueue creates an item for By.FromRun, with no more rights than ScheduleItem has. Ids and keys work as for any client.
// So a run that enqueues its own key meets itself, and gets no successor.
func (c Create) enqueue(state *projection.State) ([]eventlog.Event, error) {
	from := c.FromRun
	job := state.Run(from.Run)
	if job == nil || !openOn(job, from.Attempt, from.Executor, from.Incarnation) {
		return nil, api.Errorf(api.IllegalTransition, "", "attempt %d of %s is not running on this executor", from.Attempt, show(from.Run))
	}
	c.User = job.Live.Runner()

	item, isItem := c.record.(*itemDraft)
	if !isItem || item.Automation != (eventlog.Ref{}) {
		return nil, api.Errorf(api.Forbidden, "automation", "a run can enqueue only functions: give the client an address and a token")
	}
	if item.RunningUser != "" && string(item.RunningUser) != c.User {
		return nil, api.Errorf(api.Forbidden, "running_user", "a run can enqueue only as its own user, %s: give the client an address and a token", c.User)
	}

	events, err := c.create(state)
	for _, e := range events {
		if created, ok := e.Data.(*eventlog.ItemCreated); ok {
			created.ScheduledBy = from.Run
			created.LedBy = job.Live.LedBy
			created.StartedBy = c.inheritedStarter(job)
			created.Succession = succession(state, job, created)
		}
	}
	return events, err
}
