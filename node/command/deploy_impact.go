package command

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// findImpacts compares the states before and after the deploy.
func (d *deployment) findImpacts() {
	for _, c := range d.changesOf(api.Ownable()...) {
		if d.before.Find(c.Kind, c.id) == nil {
			continue
		}

		d.impactOfName(c.Kind, c.id)

		switch c.Kind {
		case eventlog.EntityLimit:
			d.impactOfLimit(d.before.Limit(c.id))
		case eventlog.EntityRule:
			d.impactOfRule(d.before.Rule(c.id))
		case eventlog.EntityTrigger:
			d.impactOnBackfill(c.id, d.before.Trigger(c.id))
			d.impactOnOccurrences(d.before.Trigger(c.id))
			d.impactOfSeam(c.id)
		case eventlog.EntityCalendar:
			for _, t := range d.before.TriggersOn(c.id) {
				d.impactOnBackfill(c.id, t)
			}
		default:
		}
	}

	for _, a := range d.deploy.request.Assume {
		if a.Kind == eventlog.EntityFunction && d.before.Find(a.Kind, a.ID) != nil {
			d.impactOfName(a.Kind, a.ID)
		}
	}

	d.impactOfCancels()
}

func (d *deployment) impact(id string, hazard api.Hazard, format string, args ...any) {
	addImpact(&d.outcome.Impacts, api.Impact{ID: id, Hazard: hazard, Message: fmt.Sprintf(format, args...)})
}

func addImpact(impacts *[]api.Impact, impact api.Impact) {
	if !slices.Contains(*impacts, impact) {
		*impacts = append(*impacts, impact)
	}
}

// hazard returns the refusal of an update that would harm live work. Within a deploy it becomes an impact, which the caller
// can allow: a rollback must be possible.
func (c Update) hazard(hazard api.Hazard, refusal error) error {
	if refusal == nil || c.impacts == nil {
		return refusal
	}

	addImpact(c.impacts, api.Impact{ID: c.ID, Hazard: hazard, Message: messageOf(refusal)})
	return nil
}

// impactOfLimit finds the runs that a limit no longer blocks.
func (d *deployment) impactOfLimit(old *projection.Limit) {
	now := d.by.Now
	gate := d.before.Gate(old.ID, nil, now)

	for _, ref := range old.Functions {
		f := d.after.FunctionByRef(ref.ID, true)
		next := d.after.LimitOf(ref.ID)
		if f == nil || next != nil && next.ID == old.ID {
			continue
		}

		open := d.countOpen(f.ID)
		runs := fmt.Sprintf("the runs of %s (%d unfinished)", describeRecord(eventlog.EntityFunction, f), open)
		limit := describeRecord(eventlog.EntityLimit, old)

		switch released := releasedPause(old, next, now); {
		case released != "":
			d.impact(old.ID, api.ReleasePaused, "%s is paused, and no longer blocks %s: resume it first", released, runs)
		case gate.Snoozed != 0:
			d.impact(old.ID, "", "%s is snoozed until %v, and no longer blocks %s", limit, gate.Snoozed, runs)
		case open > 0 && next == nil:
			d.impact(old.ID, "", "%s have no limit any more, so all that are due start", runs)
		case open > 0 && old.GroupBy != "":
			d.impact(old.ID, "", "%s move to %s, without the snoozes of their groups", runs, describeRecord(eventlog.EntityLimit, next))
		case open > 0:
			d.impact(old.ID, "", "%s move to %s", runs, describeRecord(eventlog.EntityLimit, next))
		}
	}
}

// releasedPause names the limit or the group whose pause ends early for a function that moves to the next limit, or to none.
func releasedPause(old, next *projection.Limit, now eventlog.Time) string {
	next = cmp.Or(next, new(projection.Limit))
	blocked := max(now, next.Paused.Until)
	limit := describeRecord(eventlog.EntityLimit, old)
	if old.Paused.Until > blocked {
		return limit
	}

	for _, group := range slices.Sorted(maps.Keys(old.PausedGroups)) {
		until := old.PausedGroups[group].Until
		continues := next.GroupBy == old.GroupBy && next.PausedGroups[group].Until >= until
		if until > blocked && !continues {
			return "the group " + show(group) + " of " + limit
		}
	}
	return ""
}

// impactOnOccurrences reports the occurrences that wait, and lose their run. The trigger's replacement knows nothing of them.
func (d *deployment) impactOnOccurrences(old *projection.Trigger) {
	pruned := d.isPruned(old.ID)
	replaced := pruned && d.replaces(old)
	trigger := describeRecord(eventlog.EntityTrigger, old)

	loses := func(what string) {
		if replaced {
			d.impact(old.ID, api.BreakWaiting, "%s loses %s: rename it with was instead of replacing it", trigger, what)
		} else {
			d.impact(old.ID, "", "%s loses %s", trigger, what)
		}
	}

	byChange := []eventlog.Skip{eventlog.SkipChanged, eventlog.SkipDeleted, eventlog.SkipPaused, eventlog.SkipRestored}
	for n := range d.events {
		skipped, is := d.events[n].Data.(*eventlog.TriggerSkipped)
		if is && d.events[n].Subject == old.ID && slices.Contains(byChange, skipped.Reason) {
			loses(countOf(skipped.Count, "waiting due time"))
		}
	}

	if pruned && old.NextRun > d.by.Now && movedFromPast(d.by, old) != 0 && !d.runsAt(old.Target(), old.NextRun) {
		loses(fmt.Sprintf("the run that its calendar has moved to %v", old.NextRun))
	}

	if replaced && old.Overlap != eventlog.OverlapAllow && d.before.CountOpenRuns(old.ID) > 0 {
		d.impact(old.ID, "", "its unfinished run may overlap with a run of the new schedule; a rename with was avoids that")
	}
}

// runsAt reports whether a trigger that the deploy writes has its next run of a target at a time.
func (d *deployment) runsAt(target string, at eventlog.Time) bool {
	return slices.ContainsFunc(d.writes(eventlog.EntityTrigger), func(c *deployChange) bool {
		t := d.after.Trigger(c.id)
		return t.Target() == target && t.NextRun == at
	})
}

func (d *deployment) impactOfRule(old *projection.Rule) {
	next := d.after.Rule(old.ID)
	open := d.before.CountItemsOf(old.ID)
	if next == nil || open == 0 {
		return
	}

	switch {
	case !bool(next.Active) && d.isPruned(old.ID):
		d.impact(old.ID, "", "it is paused, so its items wait for belfry rule resume %s", old.ID)
	case d.isPruned(old.ID) && d.cancelsAlerts(old):
		d.impact(old.ID, "", "a deploy cancels at most %d items of a rule; cancel them with belfry rule delete %s --cancel-items", api.RuleCancelsMax, old.ID)
	case d.isPruned(old.ID) && postponesItems(old):
		d.impact(old.ID, "", "it no longer postpones its items; if they are alarms, cancel them with belfry rule delete %s --cancel-items", old.ID)
	case bool(old.Active && !next.Active):
		d.impact(old.ID, "", "the pause blocks its %s", countOf(open, "unfinished item"))
	case bool(!old.Active && next.Active):
		d.impact(old.ID, "", "its %s may start", countOf(open, "unfinished item"))
	}
}

// impactOnBackfill reports a backfill that ends by the change of a trigger, or of its calendar.
func (d *deployment) impactOnBackfill(cause string, old *projection.Trigger) {
	b := &old.Backfill
	next := d.after.Trigger(old.ID)

	var ends bool
	if next == nil || next.Backfill.Next == 0 {
		ends = cause == old.ID
	} else {
		ends = cause != old.ID && next.Backfill.Stale && !planOf(next, d.by.Zones).keepsBackfill(&next.Backfill)
	}

	if ends && b.Next != 0 {
		d.impact(cause, "", "the backfill of %s ends after %d of %d runs", describeRecord(eventlog.EntityTrigger, old), b.Started, b.Count)
	}
}

// impactOfCancels counts the runs that end with the pause or the deletion of their trigger.
func (d *deployment) impactOfCancels() {
	canceled := map[string]int{}
	for n := range d.events {
		if _, is := d.events[n].Data.(*eventlog.Canceled); is {
			job := d.before.Job(d.events[n].Subject)
			canceled[cmp.Or(job.Trigger, job.Rule)]++
		}
	}

	for _, c := range d.deploy.changes {
		if canceled[c.id] > 0 {
			d.impact(c.id, "", "this cancels its %s", countOf(canceled[c.id], "queued run"))
		}
	}
}

// impactOfName finds the open runs and the rules that refer to a record which is renamed or pruned.
func (d *deployment) impactOfName(kind eventlog.Entity, id string) {
	old := d.before.Find(kind, id)
	name := old.Header().Name
	next := d.after.Find(kind, id)

	pruned := d.isPruned(id)
	if !pruned && (next == nil || next.Header().Name == name) {
		return
	}

	for _, m := range d.deploy.Mentions {
		if !pruned && m.Target == id && !m.Computed && (m.Open || d.retained[m.Caller] != "") {
			d.impactOnCaller(m, name)
		}
		if next == nil && m.Target == id {
			d.impactOfDeletion(m, name)
		}
	}

	for _, r := range d.after.RulesOfEvents() {
		retained := r.Applied != nil && r.Applied.Pruned
		if !retained && (testsText(r, name) || pruned && watches(r, id)) {
			d.impact(id, "", "%s refers to %s, and no longer matches its events: update that rule", describeRecord(eventlog.EntityRule, r), describeRecord(kind, old))
		}
	}
}

// impactOfDeletion reports a function that stays, and may call a deleted record.
func (d *deployment) impactOfDeletion(m Mention, name string) {
	if d.isPruned(m.Caller) || callee(d.after, name) != nil {
		return
	}

	impact := api.Impact{ID: m.Target, Message: d.describeCaller(m) + " may still call it: such a call fails after the deletion"}
	if !m.Computed {
		impact.Caller = m.Caller
	}
	addImpact(&d.outcome.Impacts, impact)
}

// impactOnCaller reports open runs whose code has the old name of a record.
func (d *deployment) impactOnCaller(m Mention, name string) {
	found := callee(d.after, name)
	follows := found != nil && found.Header().ID == m.Target

	if d.after.FunctionByRef(m.Target, true) != nil && found == nil { // its update is only assumed, and will note the old name
		follows = true
	}

	if follows && !m.UsesClient {
		d.impact(m.Target, "", "unfinished runs of %s have %s in their code; their calls follow the rename", d.describeCaller(m), show(name))
	} else {
		d.impact(m.Target, api.BreakWaiting, "unfinished runs of %s have %s in their code, and may no longer find it: rename it after they have ended", d.describeCaller(m), show(name))
	}
}

// testsText reports whether a condition of a rule has a text as a literal.
func testsText(r *projection.Rule, text string) bool {
	has := func(when string) bool {
		return strings.Contains(when, `"`+text+`"`) || strings.Contains(when, "'"+text+"'")
	}
	return has(r.When) || slices.ContainsFunc(r.CancelOn, func(c eventlog.CancelOn) bool { return has(c.When) })
}

// watches reports whether a subject or a condition of a rule has the id of a record.
func watches(r *projection.Rule, id string) bool {
	subjects := slices.Clone(r.Subject)
	for _, c := range r.CancelOn {
		subjects = append(subjects, c.Subject...)
	}
	return testsText(r, id) || slices.ContainsFunc(subjects, func(s string) bool { return strings.Contains(s, "."+id+".") })
}
