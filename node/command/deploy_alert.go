package command

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// postponesItems says that each message of a rule replaces the queued item of its key with a later one.
func postponesItems(r *projection.Rule) bool {
	return r.After > 0 && r.Key != "" && r.Again == eventlog.AgainReplace
}

// cancelsAlerts says that the prune of a rule cancels its items, which would otherwise all become false alerts. Debounced work
// has the same settings and must not be lost, so a rule on messages must ask for it.
func (d *deployment) cancelsAlerts(r *projection.Rule) bool {
	fitsCommit := d.before.CountItemsOf(r.ID) <= api.RuleCancelsMax
	isTakenOver := r.Key != "" && d.keepsKeyOf(r)

	return fitsCommit && !isTakenOver && (r.CancelOnPrune || watchesSchedules(r))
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

// keepsKeyOf says that another rule has the same key after the deploy. That rule postpones the items from then on.
func (d *deployment) keepsKeyOf(r *projection.Rule) bool {
	getsKey := func(c *deployChange) bool { return c.given().(*ruleDraft).Key == r.Key }
	hasKey := func(other *projection.Rule) bool { return other.Key == r.Key && !d.isPruned(other.ID) }

	return slices.ContainsFunc(d.writes(eventlog.EntityRule), getsKey) || slices.ContainsFunc(d.before.Rules(), hasKey)
}
