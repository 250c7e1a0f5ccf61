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

// cancelsAlerts says that the prune of a rule cancels its items, which would otherwise all become false alerts.
func (d *deployment) cancelsAlerts(r *projection.Rule) bool {
	fitsCommit := d.before.CountItemsOf(r.ID) <= api.RuleCancelsMax

	return fitsCommit && d.isDeadMansSwitch(r) && !d.keepsKeyOf(r)
}

// isDeadMansSwitch tells alerts on missing messages from debounced work and follow-ups. Those have the same settings, and
// must not be lost. So the rule must also watch schedules from their creation, or notify people.
func (d *deployment) isDeadMansSwitch(r *projection.Rule) bool {
	if !postponesItems(r) || r.AtMostEvery > 0 {
		return false
	}

	watchesSchedules := hasOwnSubject(r, "trigger.", ".created") && hasOwnSubject(r, "", ".completed")
	isReminder := len(r.CancelOn) > 0
	return watchesSchedules || !isReminder && sendsAlerts(d.before.FunctionByRef(r.Target(), true))
}

func hasOwnSubject(r *projection.Rule, entity, verb string) bool {
	return slices.ContainsFunc(r.Subject, func(subject string) bool {
		return strings.HasPrefix(subject, eventlog.OwnPrefix+"feed."+entity) && strings.HasSuffix(subject, verb)
	})
}

// sendsAlerts recognizes a copy of a notification template that writes to a team. People edit the copies, so it goes by the
// templates' test argument and their secrets, as the web UI does.
func sendsAlerts(f *projection.Function) bool {
	recipients := []string{"SLACK_WEBHOOK_URL", "TEAMS_WEBHOOK_URL", "PAGERDUTY_ROUTING_KEY", "MAIL_TO"}

	return f != nil && strings.Contains(f.Code, "belfry_test") &&
		slices.ContainsFunc(f.Env, func(name string) bool { return slices.Contains(recipients, name) })
}

// keepsKeyOf says that another rule has the same key after the deploy. That rule postpones the items from then on.
func (d *deployment) keepsKeyOf(r *projection.Rule) bool {
	getsKey := func(c *deployChange) bool { return c.given().(*ruleDraft).Key == r.Key }
	hasKey := func(other *projection.Rule) bool { return other.Key == r.Key && !d.isPruned(other.ID) }

	return slices.ContainsFunc(d.writes(eventlog.EntityRule), getsKey) || slices.ContainsFunc(d.before.Rules(), hasKey)
}
