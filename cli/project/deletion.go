package project

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// stopped says that a person has paused the record, or a part of a limit.
func (r *record) stopped() bool { return r.pausedByHand() || r.Paused != nil || r.PausedGroups != nil }

// deletion is the change for a record that is gone from the files.
func deletion(r *record) *Change {
	c := &Change{
		Action: Delete, Kind: r.entity, Name: r.Name, ID: r.ID, File: r.Applied.File, before: r,
		request: api.Fields{"id": api.JSON(r.ID), "if_revision": api.JSON(r.Revision)},
	}
	if r.stopped() {
		c.warn("it was paused by hand; if it comes back, it is active")
	}
	return c
}

// lostByDeletion refuses a deletion that would lose a change by hand, or a pause that a successor should keep.
func lostByDeletion(r *record, m *pairing) Faults {
	if edited := slices.DeleteFunc(slices.Clone(r.ChangedByHand), func(field string) bool { return field == "active" }); len(edited) > 0 {
		return Faults{faultf(r.Applied.File, 0, api.Conflict, "%v is gone from the files, and its %s was changed by hand: look at it with belfry %s get %s, then add --overwrite",
			r, strings.Join(edited, ", "), r.entity, r.ID)}
	}
	if !r.stopped() {
		return nil
	}
	for _, x := range m.pairs {
		alike := func(field string) bool {
			return x.wanted[field] != nil && string(x.wanted[field]) == string(r.fields[field])
		}
		if x.record == nil && x.entity == r.entity && !isPaused(x.wanted) && slices.ContainsFunc([]string{"function", "automation", "cron_schedule", "subject", "functions"}, alike) {
			return Faults{x.fault("", api.Conflict, "%v would be active, and looks like %v, which is paused by hand and gone from the files: add was = %q, or --overwrite", x.entry, r, r.Name)}
		}
	}
	return nil
}

// tryDelete checks what inWaves cannot know: open runs, and the caller's rights.
func (c *Change) tryDelete(ctx context.Context, belfry Belfry) error {
	runnable := c.Kind == eventlog.EntityFunction || c.Kind == eventlog.EntityAutomation
	if runnable {
		if err := c.checkIdle(ctx, belfry); err != nil {
			return err
		}
	}
	if c.before.Open > 0 { // Belfry would cancel them
		return faultf(c.File, 0, api.InUse, "%v is gone from the files, but has open items: pause it, and let them end or cancel them; see belfry item list --rule %s", c.before, c.ID)
	}
	request := maps.Clone(c.request)
	request["dry_run"] = api.JSON(true)
	_, err := belfry.Ask(ctx, string(c.Kind), c.verb(), request)
	if api.Is(err, api.InUse) && api.FieldOf(err) == "" && (runnable || c.Kind == eventlog.EntityCalendar) { // by records, which may change first
		return nil
	}
	return c.refusal(err)
}

func (c *Change) checkIdle(ctx context.Context, belfry Belfry) error {
	for _, of := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		for _, status := range []api.Status{api.Queued, api.Processing} {
			var open api.Counted
			raw, err := belfry.Ask(ctx, string(of), "count", api.Fields{"function": refTo(c.ID), "status": api.JSON(status)})
			if err == nil {
				err = json.Unmarshal(raw, &open)
			}
			if err != nil {
				return c.refusal(err)
			}
			if open.Count > 0 {
				return faultf(c.File, 0, api.InUse, "%v is gone from the files, but has open %ss: let them end, or cancel them; see belfry %s list --function %s --status %s",
					c.before, of, of, c.ID, status)
			}
		}
	}
	return nil
}
