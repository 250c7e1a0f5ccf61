package project

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	noderecord "github.com/belfryhq/belfry/node/record"
)

const onFailureKey = "on_failure"

// handlersFirst divides the new functions into rounds, so that each is created after its failure handler. It returns a fault
// for each one that a cycle keeps out.
func handlersFirst(changes []*Change) (rounds [][]*Change, faults Faults) {
	left := functionsAmong(changes, Create)
	for len(left) > 0 {
		missing := map[string]bool{}
		for _, c := range left {
			missing[c.ID] = true
		}

		waits := func(c *Change) bool { return missing[idOf(c.request[onFailureKey])] }
		round := slices.DeleteFunc(slices.Clone(left), waits)
		if len(round) == 0 {
			break
		}

		rounds = append(rounds, round)
		left = slices.DeleteFunc(left, func(c *Change) bool { return !waits(c) })
	}

	for _, c := range left {
		faults = append(faults, c.pair.fault(onFailureKey, api.Invalid, "on_failure leads into a cycle: take on_failure out of the handler"))
	}
	return rounds, faults
}

// droppedHandler returns the id of the failure handler that the change takes from a function, or "".
func (c *Change) droppedHandler() string {
	old := idOf(c.oldFields()[onFailureKey])
	if next := c.request[onFailureKey]; next == nil || idOf(next) == old {
		return ""
	}
	return old
}

// unfitHandlers finds the functions whose failure handler in the files may not take their data.
func (p *Project) unfitHandlers(specs map[string]*eventlog.FunctionSpec) (found []Fault) {
	for _, e := range p.entries {
		handler := textOf(e.fields[onFailureKey])
		if specs[e.name] == nil || specs[handler] == nil {
			continue
		}

		if warning := noderecord.HandlerWarning(e.name, specs[e.name], handler, specs[handler]); warning != "" {
			found = append(found, e.fault(onFailureKey, api.Invalid, "%s", warning))
		}
	}
	return found
}
