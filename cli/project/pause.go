package project

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// checkPauses refuses the changes that would let runs of a paused limit start. With allowed, it only notes them.
// It needs the results of the dry runs.
func checkPauses(changes []*Change, rs *records, allowed bool) (faults Faults) {
	deleted := map[string]bool{}
	for _, c := range changes {
		deleted[c.ID] = c.Action == Delete
	}

	for _, c := range changes {
		for _, id := range c.released() {
			switch function := rs.byID[id]; {
			case function == nil || deleted[id]:
			case allowed:
				c.warn("its pause no longer blocks the runs of " + function.String())
			default:
				faults = append(faults, faultf(c.File, 0, api.Conflict,
					"%v is paused by hand, and this change would start the runs of %v: resume the limit first, or add --release-paused", c.before, function))
			}
		}
	}
	return faults
}

// released lists the ids of the functions that a change takes out of the pause of a limit, or of its groups.
func (c *Change) released() []string {
	if c.Kind != eventlog.EntityLimit || c.before == nil || !c.before.stopped() {
		return nil
	}

	functions := targets(c.before.fields)
	if c.Action == Delete {
		return functions
	}

	staying := targets(c.after.fields)
	return slices.DeleteFunc(functions, func(id string) bool { return slices.Contains(staying, id) })
}
