package command

import (
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// wantsTarget is a request that changes a function or an automation. It acts for all users as whom that is due to run.
func (by By) wantsTarget(state *projection.State, entity eventlog.Entity, verb, id string) access.Request {
	uses := usesOf(state, id)

	r := by.wants(entity, verb, slices.Sorted(maps.Keys(uses))...)
	r.Through = func(user string) string { return uses[user].describe(state, user) }
	return r
}

// use is one reason why a function or an automation is due to run as a user. Exactly one field is set.
type use struct {
	jobsOf  string // the target of open items or runs
	trigger *projection.Trigger
	rule    *projection.Rule
}

// usesOf returns a use for each user as whom a target is due to run, also as a step of an automation or as a failure
// handler. It prefers triggers and rules to the jobs that they keep making.
func usesOf(state *projection.State, target string) map[string]use {
	uses := map[string]use{}
	targets := leadingTo(state, target)
	for _, handled := range state.HandledBy(target) {
		targets = append(targets, leadingTo(state, handled.ID)...)
	}

	for _, target := range targets {
		// An open run continues with the steps of the revision in which it began.
		for _, id := range append(state.PinnedCallers(target), target) {
			for runner := range state.OpenJobs(id) {
				uses[runner] = use{jobsOf: id}
			}
		}
	}

	state.Triggers(func(t *projection.Trigger) bool {
		if !slices.Contains(targets, t.Target()) {
			return true
		}
		if known := uses[t.Runner()].trigger; known == nil || t.ID < known.ID { // the same state gives the same error
			uses[t.Runner()] = use{trigger: t}
		}
		return true
	})

	for _, r := range state.Rules() {
		if slices.Contains(targets, r.Target()) {
			uses[r.Runner()] = use{rule: r}
		}
	}
	return uses
}

func (u use) describe(state *projection.State, user string) string {
	switch {
	case u.trigger != nil:
		return fmt.Sprintf("the schedule %s (%s)", show(u.trigger.Name), u.trigger.ID)
	case u.rule != nil:
		return fmt.Sprintf("the rule %s (%s)", show(u.rule.Name), u.rule.ID)
	}

	job := describeOpenJob(state, u.jobsOf, user)
	if open := state.OpenJobs(u.jobsOf)[user]; open > 1 {
		return fmt.Sprintf("%s, one of %d,", job, open)
	}
	return job
}

// describeOpenJob names an open item or run of a target that runs as a user.
func describeOpenJob(state *projection.State, target, user string) string {
	switch job := state.OpenJobAs(target, user); {
	case job == nil:
		return "an item or a run of " + target
	case job.Kind == projection.KindItem:
		return fmt.Sprintf("the item %s (%s)", show(job.Live.Name), job.ID)
	default:
		return fmt.Sprintf("the run %s (%s)", show(job.Live.Name), job.ID)
	}
}
