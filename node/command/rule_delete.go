package command

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// rule deletes a rule, and cancels its items that have not begun. It fails with in_use if the caller has not allowed that,
// or if these items exceed one commit: see CancelItemsFirst.
func (c Delete) rule(state *projection.State) ([]eventlog.Event, error) {
	r, s, err := c.findRule(state, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}

	items := itemsAtDeletion(state, r.ID)
	if !c.CancelItems && (slices.ContainsFunc(items, c.cancels) || slices.ContainsFunc(state.ClaimedItemsOf(r.ID), mayBeUnstarted)) {
		return nil, api.Errorf(api.InUse, "", "the rule %s has unfinished items (%d): wait for them, or add cancel_items (--cancel-items) to cancel those that have not begun",
			show(r.Name), state.CountItemsOf(r.ID))
	}
	if len(items) > api.RuleCancelsMax {
		return nil, api.Errorf(api.InUse, "", "the rule %s has more than %d queued items: cancel them, then delete it", show(r.Name), api.RuleCancelsMax)
	}

	s.add(&eventlog.Deleted{Name: r.Name})
	for _, job := range items {
		if c.cancels(job) {
			s.events = append(s.events, c.cancelEvent(job, reasonRuleDeleted))
		}
	}
	return s.events, nil
}

// itemsAtDeletion reads the begun items only of a small rule. A campaign may have a million runs that wait in a step.
func itemsAtDeletion(state *projection.State, rule string) []*projection.Job {
	if state.CountItemsOf(rule) > api.RuleCancelsMax {
		return state.UnbegunItemsOf(rule, api.RuleCancelsMax+1)
	}
	return state.ItemsOf(rule)
}

// cancels says that a job, which may be nil, ends with the deletion of the rule.
func (c Delete) cancels(job *projection.Job) bool {
	return job != nil && job.Rule == c.ID && job.Status == projection.Queued && !job.HasSteps() && !job.WaitsForRetry()
}

// mayBeUnstarted says that an executor may still hand a claimed item back. Without its rule, the item would then be canceled.
func mayBeUnstarted(job *projection.Job) bool { return job.Live.Run.Attempts() == 1 && !job.HasSteps() }

// CancelItemsFirst returns the commands that cancel some items of a rule ahead of its deletion. They are refused whenever the
// deletion would be. Their events have no request id, so a duplicate request does not take them for the deletion.
func (c Delete) CancelItemsFirst(items []string) (commands []Command) {
	c.Cause = ""
	c.Digest = ""

	for portion := range slices.Chunk(items, api.RuleCancelsMax) {
		commands = append(commands, cancelRuleItems{c, portion})
	}
	return commands
}

type cancelRuleItems struct {
	Delete
	items []string
}

func (c cancelRuleItems) decide(state *projection.State) (events []eventlog.Event, _ error) {
	if _, _, err := c.findRule(state, c.ID, c.IfRevision); err != nil {
		return nil, err
	}

	for _, id := range c.items {
		if job := state.Job(id); c.cancels(job) {
			events = append(events, c.cancelEvent(job, reasonRuleDeleted))
		}
	}
	return events, nil
}
