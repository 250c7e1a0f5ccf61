package command

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// settleTrigger assigns a run to a due time, waives that time, or takes either back.
type settleTrigger struct {
	By
	request api.TriggerSettle
	at      eventlog.Time
}

// NewSettleTrigger makes the command of a request. at is the time of the ledger's row that it names.
func NewSettleTrigger(by By, in api.TriggerSettle, at eventlog.Time) (Command, error) {
	isGiven := in.Run != "" || strings.TrimSpace(in.Reason) != ""

	return settleTrigger{By: by, request: in, at: at}, cmp.Or(
		must(!in.Undo || !isGiven, api.Invalid, "undo", "undo takes a settlement back: leave run and reason out"),
		must(in.Undo || isGiven, api.Invalid, "reason", "run and reason are missing: give the run that has done the work, or the reason for waiving it"),
		checkReason(in.Reason))
}

// Target implements Command.
func (c settleTrigger) Target() (eventlog.Entity, string) {
	return eventlog.EntityTrigger, c.request.ID
}

func (c settleTrigger) asks(state *projection.State) access.Request {
	return c.wantsTrigger(state, "settle", c.request.ID)
}

func (c settleTrigger) decide(state *projection.State) ([]eventlog.Event, error) {
	in := c.request
	t, err := findTrigger(state, in.ID, nil)
	if err != nil {
		return nil, err
	}

	row := state.DueWork(t.ID, c.at)
	switch said := row.Settlement; {
	case in.Undo && said == nil, said != nil && said.Run == in.Run && said.Reason == in.Reason:
		return nil, nil
	case in.Undo:
	case said != nil:
		return nil, api.Errorf(api.Conflict, "time", "%s has settled this time already: undo that first", said.By)
	case !row.NeedsRun():
		return nil, api.Errorf(api.IllegalTransition, "time", "this time is %s with %s: choose a missing one", row.State(), row.Deciding().ID)
	case in.Run != "":
		if err := checkAssigned(state, t, row, in.Run); err != nil {
			return nil, err
		}
	}

	s := newSeries(c.By, t)
	s.add(&eventlog.TriggerSettled{ScheduledFor: c.at, Run: in.Run, Reason: in.Reason, Undone: in.Undo})
	return s.events, nil
}

// checkAssigned refuses a run that cannot prove the work of a due time.
func checkAssigned(state *projection.State, t *projection.Trigger, row work.Row, run string) error {
	const orWaive = "give another run, or waive the time with a reason"

	job := state.Run(run)
	if job == nil {
		return api.InField(noJob(state, eventlog.EntityRun, run), "run")
	}

	own := state.Work(job).ID
	trigger, at := work.DueTime(own)
	tried := state.Run(row.Deciding().ID)
	hasTarget := job.Trigger == t.ID || job.Target == t.Target() || tried != nil && job.Target == tried.Target

	return cmp.Or(
		must(job.Status == projection.Completed, api.IllegalTransition, "run", "%s is %s, and only a completed run counts: %s", run, job.Status, orWaive),
		must(hasTarget, api.Invalid, "run", "%s has not run the schedule's function: %s", run, orWaive),
		must(trigger == "" || own == row.ID, api.Invalid, "run", "%s counts for the due time %v already: %s", run, at, orWaive))
}
