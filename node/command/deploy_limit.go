package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
)

// changeLimits decides the changes of limits. A limit may take a function from one whose change comes later.
func (d *deployment) changeLimits() {
	pending := map[string]bool{}
	for _, c := range d.deploy.changes {
		pending[c.id] = true
	}

	changes := slices.Concat(d.prunes(eventlog.EntityLimit), d.writes(eventlog.EntityLimit))
	d.each(changes, func(c *deployChange) error {
		d.fork.Vacate(pending)

		err := d.changeLimit(c)
		pending[c.id] = err != nil // one fault must not cause others
		return err
	})

	d.fork.Vacate(nil)
}

// limitNeeding says which limit has a function after the deploy, without being asked to retain it; "" if none has.
func (d *deployment) limitNeeding(function string) string {
	current := d.before.LimitOf(function)
	isFunction := func(ref eventlog.Ref) bool {
		f, _ := functionRef(d.after, "", ref) // the limit's decision reports an unknown one
		return f.ID == function
	}

	for _, c := range d.changesOf(eventlog.EntityLimit) {
		if l, writes := c.given().(*limitDraft); writes && slices.ContainsFunc(l.Functions, isFunction) {
			return "the limit " + c.id + " refers to it"
		}

		if current != nil && c.id == current.ID && (c.Prune != nil || c.Update["functions"] != nil) {
			current = nil
		}
	}

	if current == nil {
		return ""
	}
	return describeRecord(eventlog.EntityLimit, current) + " refers to it"
}

// changeLimit keeps the functions that cannot be pruned yet in their limit. Otherwise all their queued runs would start.
func (d *deployment) changeLimit(c *deployChange) error {
	var retained []eventlog.Ref
	if l := d.before.Limit(c.id); l != nil {
		retained = slices.DeleteFunc(slices.Clone(l.Functions), func(f eventlog.Ref) bool { return d.retained[f.ID] == "" })
	}

	switch {
	case c.Prune != nil && len(retained) > 0:
		first := describeRecord(eventlog.EntityFunction, d.before.FunctionByRef(retained[0].ID, true))
		return d.retain(c, "it still limits "+first, api.Fields{"functions": api.JSON(retained)})
	case c.Update["functions"] != nil:
		return d.updateLimit(c, retained)
	}
	return d.decide(c.command)
}

// updateLimit decides an update of a limit's functions, with the retained ones added.
func (d *deployment) updateLimit(c *deployChange, retained []eventlog.Ref) error {
	if _, err := access.Check(d.before, d.by.wants(c.Kind, "update")); err != nil {
		return err
	}

	var functions []jsontext.Value
	_ = json.Unmarshal(c.Update["functions"], &functions) // NewUpdate has read them
	for _, f := range retained {
		functions = append(functions, api.JSON(f))
		d.impact(c.id, "", "it still limits %s, which cannot be pruned yet", describeRecord(eventlog.EntityFunction, d.before.FunctionByRef(f.ID, true)))
	}

	request := maps.Clone(c.Update)
	request["functions"] = api.JSON(functions)
	events, err := d.update(c, request)
	if err != nil {
		return err
	}

	// The caller's hashes come from a dry run, in which other functions may have been retained.
	applied, hashes := d.appliedAfter(c, events)
	if applied != nil && request["applied"] != nil {
		applied.Stored = withHash(applied.Stored, "functions", hashes["functions"])
		if len(retained) > 0 {
			applied.Sent = withHash(applied.Sent, "functions", hashes["functions"])
		}

		request["applied"] = api.JSON(applied)
		events, err = d.update(c, request)
	}

	d.add(events...)
	return err
}
