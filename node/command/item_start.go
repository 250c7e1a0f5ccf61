package command

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// StartItem makes an item due now. It is the one update of an item that operators may make.
type StartItem struct {
	By
	ID string
}

// NewStartItem makes the command of a request.
func NewStartItem(by By, in api.ItemStart) (StartItem, error) {
	if strings.HasPrefix(in.ID, eventlog.PrefixRun) {
		return StartItem{}, notFound(eventlog.EntityItem, in.ID)
	}
	return StartItem{By: by, ID: in.ID}, nil
}

// Target implements Command.
func (c StartItem) Target() (eventlog.Entity, string) { return eventlog.EntityItem, c.ID }

func (c StartItem) asks(state *projection.State) access.Request {
	if job := state.Job(c.ID); job != nil {
		return c.wants(eventlog.EntityItem, "start", job.Runner)
	}
	return c.wants(eventlog.EntityItem, "start")
}

func (c StartItem) decide(state *projection.State) ([]eventlog.Event, error) {
	switch job := state.Job(c.ID); {
	case job == nil:
		return nil, noJob(state, eventlog.EntityItem, c.ID)
	case job.Status.Final():
		return nil, api.Errorf(api.IllegalTransition, "", "the item is %s, and that is final: rerun it with run.retry, or create a new one", job.Status)
	case job.FirstClaimed != 0:
		return nil, api.Errorf(api.IllegalTransition, "", "the item's run has begun: if it waits for a retry, run.skip starts that now")
	case job.RunDateTime <= c.Now:
		return nil, nil
	}

	fields := ReadBody(api.JSON(map[string]eventlog.Time{"run_date_time": c.Now}))
	return Update{By: c.By, Entity: eventlog.EntityItem, ID: c.ID, Fields: fields}.item(state)
}
