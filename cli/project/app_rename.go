package project

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// A first send may create the function of a task's new name before apply renames the old one. Both may then have runs. So
// the old function stays as a pruned one that runs the new task, until a later apply can delete it.

// addSuperseded adds a pair for each such function that has to change. Call it after all entries have their records.
func (m *pairing) addSuperseded() {
	entries := m.pairs
	for _, r := range m.records.all {
		if !r.isTask() || !m.isOwn(r) || m.byID[r.ID] != nil {
			continue
		}

		n := slices.IndexFunc(entries, func(x *pair) bool { return x.supersedes(r) })
		if n < 0 {
			continue
		}

		next := entries[n]
		if r.Applied != nil {
			next.inherited = append(next.inherited, r.Applied.Was...)
		}
		next.inherited = append(next.inherited, r.Name)

		hasPool := r.changedByHand("pool") || textOf(r.fields["pool"]) == next.pool()
		if r.pruned() && r.Task.Name == next.task.Name && r.Task.Async == next.task.Async && hasPool {
			continue
		}

		x := &pair{entry: next.withName(r.Name), successor: next}
		m.pairs = append(m.pairs, x)
		m.bind(x, r.ID)
	}
}

// supersedes says that a function without an entry has an earlier name of the pair's task.
func (x *pair) supersedes(r *record) bool {
	if x.task.Name == "" || x.record == nil {
		return false
	}

	comesBack := x.record.isFirstSent() || x.record.pruned()
	isRollback := comesBack && r.Applied != nil && slices.Contains(r.Applied.Was, x.name)
	return isRollback || x.was == r.Name || x.was == r.Task.Name || x.task.Name == r.Task.Name
}

// limitSuperseded puts each superseded function into the limit of its successor. Otherwise all its queued runs would start.
func (m *pairing) limitSuperseded() {
	for _, old := range m.pairs {
		if old.successor == nil {
			continue
		}

		for _, x := range m.pairs {
			if x.entity == eventlog.EntityLimit && slices.Contains(targets(x.wanted), old.successor.id) {
				var functions []jsontext.Value
				_ = json.Unmarshal(x.wanted["functions"], &functions) // targets has read them
				x.wanted["functions"] = api.JSON(append(functions, refTo(old.id)))
			}
		}
	}
}

// isSpareLimit says that a limit without an entry goes without --prune: a first send has created it, or its successor.
func (m *pairing) isSpareLimit(r *record) bool {
	return r.entity == eventlog.EntityLimit && slices.ContainsFunc(targets(r.fields), func(id string) bool {
		x := m.byID[id]
		return x != nil && (r.isFirstSent() || x.successor != nil && x.name == r.Name)
	})
}

// renamesFirst divides the updates of functions into rounds. Runs that wait for this apply continue once the last old name
// has gone, so each successor must know its former name by then.
func renamesFirst(updates []*Change) (successors, renamed, others []*Change) {
	isSuccessor := map[*pair]bool{}
	for _, c := range updates {
		isSuccessor[c.pair.successor] = true
	}

	for _, c := range updates {
		switch {
		case isSuccessor[c.pair]:
			successors = append(successors, c)
		case c.losesName() || c.pair.successor != nil:
			renamed = append(renamed, c)
		default:
			others = append(others, c)
		}
	}
	return successors, renamed, others
}

// noteSuccessor explains the change of a superseded function.
func (c *Change) noteSuccessor() {
	next := c.pair.successor
	if next == nil {
		return
	}

	c.warn(next.String() + " exists already, so this one runs that task too, until a later apply can delete it")
	if c.before.stopped() || len(c.Kept) > 0 {
		c.warn("its pause and its manual changes do not cover " + next.String() + ": repeat them there")
	}
}
