package command

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// postponesItems says that each message of a rule replaces the queued item of its key with a later one.
func postponesItems(r *projection.Rule) bool {
	return r.After > 0 && r.Key != "" && r.Again == eventlog.AgainReplace
}

// cancelsAlerts says that the items of a rule would all become false alerts after its prune. Debounced work has the same
// settings and must not be lost, so a rule on messages must say so.
func (d *deployment) cancelsAlerts(r *projection.Rule) bool {
	return watchesSchedules(r) || r.CancelOnPrune && !d.createsSuccessorOf(r)
}

// createsSuccessorOf says that a new rule postpones the items from now on, as after a rename without was. Without them, a
// sender that is silent already would cause no alert.
func (d *deployment) createsSuccessorOf(r *projection.Rule) bool {
	return slices.ContainsFunc(d.writes(eventlog.EntityRule), func(c *deployChange) bool {
		next := c.given().(*ruleDraft)
		return d.before.Rule(c.id) == nil && next.Key == r.Key && slices.Equal(next.Subject, r.Subject)
	})
}

// watchesSchedules says that a rule queues an item for each schedule from its creation on, which successes postpone.
func watchesSchedules(r *projection.Rule) bool {
	return postponesItems(r) && r.AtMostEvery == 0 && hasOwnSubject(r, "trigger.", ".created") && hasOwnSubject(r, "", ".completed")
}

func hasOwnSubject(r *projection.Rule, entity, verb string) bool {
	return slices.ContainsFunc(r.Subject, func(subject string) bool {
		return strings.HasPrefix(subject, eventlog.OwnPrefix+"feed."+entity) && strings.HasSuffix(subject, verb)
	})
}
