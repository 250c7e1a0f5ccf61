package command

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// decideInProject is Decide for a request that names a project. The changed record must be in that project before
// the change and after it.
func (by By) decideInProject(state *projection.State, c Command) (events []eventlog.Event, err error) {
	if err := by.checkBefore(state, c); err != nil {
		return nil, err
	}

	if by.Scope.OfToken().IsLimited() || startsFunction(c) {
		events, err = by.decideForToken(state, c)
	} else {
		events, err = c.decide(state)
	}
	if err != nil {
		return nil, err
	}

	if by.endsOutside(state, c, events) {
		return nil, api.Errorf(api.Forbidden, api.FieldProject, "the record would be outside the project %s afterwards: correct the request, or send it without a project", by.Scope.Project)
	}
	return events, nil
}

// startsFunction says that a command enqueues or runs a function. Its data may start further tasks, which checkScope finds.
func startsFunction(c Command) bool {
	switch c := c.(type) {
	case Create:
		return c.Item() != nil && c.Item().Function != (eventlog.Ref{})
	case Call:
		return c.New.RetryOf == "" && c.New.Function != (eventlog.Ref{})
	}
	return false
}

// checkBefore refuses a command that concerns an existing record or job outside the project.
func (by By) checkBefore(state *projection.State, c Command) error {
	entity, id := c.Target()

	switch c := c.(type) {
	case Create:
		if item := c.Item(); item != nil {
			return cmp.Or(
				by.checkAutomation(state, item.Automation),
				by.checkJobs(state, state.Job(id), state.MergedInto(id), state.Job(c.Replaces)),
				by.checkJobs(state, state.OpenFamily(item.Key)...),
			)
		}
	case Call:
		return cmp.Or(
			by.checkAutomation(state, c.New.Automation),
			by.checkJobs(state, state.JobOf(c.New.RetryOf)),
			by.checkJobs(state, state.OpenFamily(c.New.Key)...),
		)
	case RunDraft:
		entity = eventlog.EntityFunction
		id = c.function
	case RunTrigger, BackfillTrigger, settleTrigger: // a project's schedule may start a function outside it, whose runs these are
		if t := state.Trigger(id); t != nil {
			return cmp.Or(by.Scope.CheckProject(state, t), by.Scope.CheckTarget(state, t.Target()))
		}
	}

	switch {
	case entity == eventlog.EntityItem, entity == eventlog.EntityRun:
		return by.checkJobs(state, state.JobOf(id))
	case slices.Contains(api.Ownable(), entity):
		return by.Scope.CheckProject(state, state.Find(entity, id))
	}
	return api.ErrNoProject("this change")
}

// checkAutomation lets an unknown automation pass, which the decision reports.
func (by By) checkAutomation(state *projection.State, ref eventlog.Ref) error {
	return by.Scope.CheckProject(state, state.Record(eventlog.EntityAutomation, cmp.Or(ref.ID, ref.Name), ref.ID != ""))
}

// endsOutside says that a create or an update leaves its record outside the project, as by another applied or another function.
func (by By) endsOutside(state *projection.State, c Command, events []eventlog.Event) bool {
	entity, id := c.Target()
	update, isUpdate := c.(Update)
	_, isCreate := c.(Create)

	switch {
	case len(events) == 0, !isUpdate && !isCreate:
		return false
	case entity != eventlog.EntityItem:
		return !by.Scope.InProject(state, state.After(entity, id, events))
	case isCreate, !update.Fields.Has("function") && !update.Fields.Has("automation"):
		return false
	}

	job := state.Job(id)
	next, _, err := update.revise(draftOfItem(job), runner{by.caller(state), job.Live.Runner()}, state)
	return err != nil || by.checkJobs(state, &projection.Job{Target: next.(*itemDraft).Target(), Runner: job.Runner}) != nil
}
