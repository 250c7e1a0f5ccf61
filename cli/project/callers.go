package project

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// withPlannedCode corrects the impacts of a dry run of some changes. Belfry has searched the stored code for calls of pruned
// records, and apply replaces some of that code before it prunes.
func (d *deploy) withPlannedCode(changes []*Change, impacts []api.Impact) []api.Impact {
	deleted := slices.DeleteFunc(slices.Clone(changes), func(c *Change) bool { return !d.removesCallee(c) })

	for _, caller := range d.all {
		if caller.request["code"] == nil && caller.Action != Delete {
			continue
		}

		impacts = slices.DeleteFunc(impacts, func(impact api.Impact) bool { return impact.Caller == caller.ID })
		if len(deleted) == 0 {
			continue
		}

		literals := caller.literals()
		for _, c := range deleted {
			names := append([]string{c.ID, c.Name}, cmp.Or(c.before.Applied, new(api.Applied)).Was...)
			if slices.ContainsFunc(names, func(name string) bool { return literals[name] }) {
				message := "the " + describe(caller.Kind, caller.Name) + " may still call it: such a call fails after the deletion"
				impacts = append(impacts, api.Impact{ID: c.ID, Message: message})
			}
		}
	}
	return impacts
}

// removesCallee reports whether a change deletes a function or an automation whose name no other one takes.
func (d *deploy) removesCallee(c *Change) bool {
	kinds := []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation}
	hasName := func(kind eventlog.Entity) bool { return d.pairing.byName[named{kind, c.Name}] != nil }

	return c.Action == Delete && c.Stays == "" && slices.Contains(kinds, c.Kind) && !slices.ContainsFunc(kinds, hasName)
}
