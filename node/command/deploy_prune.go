package command

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// pruneRule deletes a rule whose open items, if any, are only alerts. Another one stays and matches nothing: a deletion would
// cancel the items of messages that were acknowledged, and a pause would block them.
func (d *deployment) pruneRule(c *deployChange) error {
	open := d.before.CountItemsOf(c.id)
	if open == 0 || open <= api.RuleCancelsMax && d.cancelsAlerts(d.before.Rule(c.id)) {
		deletion := c.command.(Delete)
		deletion.CancelItems = true
		return d.decide(deletion)
	}

	reason := fmt.Sprintf("it has %s, and makes no new ones; see belfry item list --rule %s", countOf(open, "unfinished item"), c.id)
	return d.retain(c, reason, api.Fields{"when": api.JSON("false")})
}

// pruneTrigger deletes a trigger, which cancels its queued runs. A trigger that a new one replaces stays until its runs have
// ended, since the new one does not make up for them.
func (d *deployment) pruneTrigger(c *deployChange) error {
	t := d.before.Trigger(c.id)
	busy := d.before.CountOpenRuns(c.id) > 0 || t.NextRun != 0 && t.NextRun <= d.by.Now
	retained := t.Applied != nil && t.Applied.Pruned
	if !busy || !retained && !d.replaces(t) {
		return d.decide(c.command)
	}

	fields := api.Fields{}
	if t.EndsAt == 0 || t.EndsAt > d.by.Now {
		fields["ends_at"] = api.JSON(d.by.Now)
	}
	if t.StartsAt > d.by.Now {
		fields["starts_at"] = api.JSON(nil)
	}

	return d.retain(c, "it has unfinished runs, and its schedule has ended; see belfry run list --trigger "+c.id, fields)
}

// replaces reports whether the deploy starts another trigger with the same function or automation.
func (d *deployment) replaces(old *projection.Trigger) bool {
	return slices.ContainsFunc(d.writes(eventlog.EntityTrigger), func(c *deployChange) bool {
		if t := d.before.Trigger(c.id); t != nil && (t.Applied == nil || !t.Applied.Pruned) {
			return false
		}

		next := c.given().(*triggerDraft).TriggerSpec
		err := resolveTarget(d.after, &next.Function, &next.Automation, eventlog.Ref{}, eventlog.Ref{})
		return err == nil && next.Target() == old.Target()
	})
}

// pruneUnused deletes a function, an automation or a calendar, unless it has to stay.
func (d *deployment) pruneUnused(c *deployChange) error {
	m := d.before.Find(c.Kind, c.id).Header()
	reason := d.retained[c.id]
	if reason == "" {
		d.add(d.by.event(c.Kind, c.id, m.Revision+1, &eventlog.Deleted{Name: m.Name}))
		return nil
	}

	// A call prefers a function to the automation of the same name.
	fields := api.Fields{}
	if a := d.after.Named(eventlog.EntityAutomation, m.Name); a != nil && c.Kind == eventlog.EntityFunction && !d.isPruned(a.Header().ID) {
		rename := Update{By: d.by, Entity: c.Kind, ID: c.id}
		if _, err := access.Check(d.before, rename.asks(d.before)); err != nil {
			return err
		}

		fields["name"] = api.JSON("pruned " + c.id)
		d.impact(c.id, "", "it is named %s now, so that calls reach %s", fields["name"], describeRecord(eventlog.EntityAutomation, a))
	}

	return d.retain(c, reason, fields)
}

func (d *deployment) isPruned(id string) bool {
	return slices.ContainsFunc(d.deploy.changes, func(c *deployChange) bool { return c.id == id && c.Prune != nil })
}

// findRetained finds the pruned functions, automations and calendars that open work or other records need.
func (d *deployment) findRetained() {
	d.retained = map[string]string{}
	pruned := d.prunes(eventlog.EntityAutomation, eventlog.EntityFunction, eventlog.EntityCalendar)
	if len(pruned) == 0 {
		return
	}

	unused := map[string]bool{}
	for _, c := range pruned {
		unused[c.id] = true
	}

	var need func(id, reason string)
	needHandlerOf := func(f *projection.Function) {
		if f != nil && f.OnFailure != nil {
			need(f.OnFailure.ID, "it is on_failure of "+describeRecord(eventlog.EntityFunction, f))
		}
	}
	needCallsOf := func(id string) {
		needHandlerOf(d.after.FunctionByRef(id, true))

		if a := d.after.AutomationByRef(id, true); a != nil {
			for _, step := range a.Spec.Steps {
				need(step.Target(), describeRecord(eventlog.EntityAutomation, a)+" refers to it")
			}
		}

		for _, m := range d.deploy.Mentions {
			if m.Caller == id {
				need(m.Target, d.describeCaller(m)+" may still call it")
			}
		}
	}
	need = func(id, reason string) {
		if unused[id] && reason != "" {
			delete(unused, id)
			d.retained[id] = reason
			needCallsOf(id)
		}
	}

	for _, c := range pruned {
		need(c.id, d.openWorkOf(c.id))
	}

	d.needTargets(unused, need)

	for _, c := range pruned {
		need(c.id, d.limitNeeding(c.id))
	}

	for _, a := range d.after.Records(eventlog.EntityAutomation) {
		if !unused[a.Header().ID] {
			needCallsOf(a.Header().ID)
		}
	}

	for _, c := range pruned {
		for _, f := range d.after.HandledBy(c.id) {
			if !unused[f.ID] {
				needHandlerOf(f)
			}
		}
	}
}

// needTargets calls need for the records to which schedules and rules refer.
func (d *deployment) needTargets(unused map[string]bool, need func(id, reason string)) {
	d.after.Triggers(func(t *projection.Trigger) bool {
		for _, id := range []string{t.Target(), t.Calendar.ID} {
			if unused[id] {
				need(id, describeRecord(eventlog.EntityTrigger, t)+" refers to it")
			}
		}
		return true
	})

	for _, r := range d.after.Rules() {
		need(r.Target(), describeRecord(eventlog.EntityRule, r)+" refers to it")
	}
}

// openWorkOf says which open work needs a function or an automation; "" if none does.
func (d *deployment) openWorkOf(id string) string {
	if open := d.countOpen(id); open > 0 {
		return fmt.Sprintf("it has unfinished items or runs (%d); see belfry item list --function %s", open, id)
	}

	if d.deploy.LiveTasks[id] {
		return "an executor still has this task; see belfry cluster status"
	}

	if callers := d.before.PendingCallers(id); len(callers) > 0 {
		return fmt.Sprintf("unfinished runs of %s will still call it", describeRecord(eventlog.EntityAutomation, d.before.AutomationByRef(callers[0], true)))
	}

	for _, m := range d.deploy.Mentions {
		if m.Target == id && m.Open {
			return fmt.Sprintf("unfinished runs of %s may still call it", d.describeCaller(m))
		}
	}
	return ""
}

func (d *deployment) describeCaller(m Mention) string {
	if f := d.after.FunctionByRef(m.Caller, true); f != nil {
		return describeRecord(eventlog.EntityFunction, f)
	}
	return m.Caller
}

// countOpen counts the open jobs of a function or an automation, after the events so far.
func (d *deployment) countOpen(target string) (open int) {
	for _, n := range d.before.OpenJobs(target) {
		open += n
	}

	for n := range d.events {
		switch e := &d.events[n]; e.Data.(type) {
		case *eventlog.TriggerFired:
			open += count(d.before.Trigger(e.Subject).Target() == target)
		case *eventlog.Canceled:
			open -= count(d.before.Job(e.Subject).Target == target)
		}
	}
	return open
}

// retain keeps a record that cannot be pruned yet, changes some of its fields, and marks it for a later deploy.
func (d *deployment) retain(c *deployChange, reason string, fields api.Fields) error {
	d.outcome.Results[c.place].Stays = reason

	request := maps.Clone(fields)
	request["id"] = api.JSON(c.id)
	events, err := d.update(c, request)
	if err != nil {
		return err
	}

	applied, hashes := d.appliedAfter(c, events)
	if applied != nil {
		applied.Pruned = true
		for _, field := range api.Settable(c.Kind) {
			if field != "active" { // a pause by hand stays one
				applied.Stored = withHash(applied.Stored, field, hashes[field])
			}
		}

		request["applied"] = api.JSON(applied)
		events, err = d.update(c, request)
	}

	d.add(events...)
	return err
}

// update returns the events of an update that the deploy makes by itself. It needs no rights beyond those of the change.
func (d *deployment) update(c *deployChange, request api.Fields) ([]eventlog.Event, error) {
	update, err := NewUpdate(d.by, c.Kind, ReadBody(api.JSON(request)), c.run)
	if err != nil {
		return nil, err
	}
	return d.within(update).decide(d.after)
}

// appliedAfter returns the owner of a record after some events, or nil, and the hashes of its fields. The deploy puts the
// hashes of its own changes into the owner. Otherwise they would count as changes by hand, and outlast the next deploy.
func (d *deployment) appliedAfter(c *deployChange, events []eventlog.Event) (*api.Applied, map[string]string) {
	written := api.JSON(record.Of(d.after.After(c.Kind, c.id, events), projection.Queued, d.after))

	var options api.Options
	_ = json.Unmarshal(written, &options) // it was just written

	return options.Applied, api.SettableOf(c.Kind, written).Hashes()
}

// withHash returns a copy with another hash for a field. An empty field has none.
func withHash(hashes map[string]string, field, hash string) map[string]string {
	changed := map[string]string{}
	maps.Copy(changed, hashes)

	changed[field] = hash
	if hash == "" {
		delete(changed, field)
	}
	return changed
}

func countOf(n int, noun string) string {
	return fmt.Sprintf("%d %s%s", n, noun, strings.Repeat("s", count(n != 1)))
}
