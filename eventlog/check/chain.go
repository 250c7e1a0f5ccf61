package check

import (
	"slices"
	"strings"
)

// key identifies an entity. The id alone does not: a user and a node may have the same name.
type key struct{ entity, subject string }

// chain is the events of one entity.
type chain struct {
	revision, seq, prev uint64
	gone                uint64 // the sequence of its deletion, or 0
	stated              uint64 // the sequence of its creation or its last restatement
	partition           int
	steps               []step // by revision - 1
}

// step is one event of an entity.
type step struct {
	seq    uint64
	status string // the status of an item, a run or a trigger after the event
	cause  string
}

// chains holds the events of all entities.
type chains struct {
	findings *Findings
	byKey    map[key]*chain
}

func newChains(findings *Findings) *chains {
	return &chains{findings: findings, byKey: map[key]*chain{}}
}

// judge judges that prev and revision link the events of an entity (L6), and that only a
// creation follows a deletion (C7). It begins a new life: prev is 0, former is what it would be, and
// the revisions go on. It returns the entity's events.
func (c *chains) judge(e *Event) *chain {
	k := key{e.Entity, e.Subject}
	before := c.byKey[k]
	if before == nil {
		before = &chain{partition: e.Partition}
		c.byKey[k] = before
	}
	wantPrev, wantFormer := before.seq, uint64(0)
	if before.seq == e.Seq { // the same commit: both name the one before it
		wantPrev = before.prev
	}
	switch created := e.verb == "created"; {
	case before.gone != 0 && created:
		wantPrev, wantFormer, before.gone = 0, wantPrev, 0
	case e.Entity == "trigger": // schedules.event reports the following for triggers
	case before.gone != 0:
		c.findings.fail("C7", e.place(), "%s of %s at %d, after it was deleted at %d", e.Type, e.Subject, e.Seq, before.gone)
	case created && before.revision != 0 && slices.Contains([]string{"function", "automation", "hook", "user", "limit", "calendar", "secret", "variable"}, e.Entity):
		c.findings.fail("R1", e.place(), "%s %s is created again at %d", e.Entity, e.Subject, e.Seq)
	}
	if e.Revision != before.revision+1 {
		c.findings.fail("L6", e.place(), "%s of %s at %d has revision %d after %d", e.Type, e.Subject, e.Seq, e.Revision, before.revision)
	}
	if e.Prev != wantPrev {
		c.findings.fail("L6", e.place(), "%s of %s at %d names %d as the commit before it, not %d", e.Type, e.Subject, e.Seq, e.Prev, wantPrev)
	}
	if e.Former != wantFormer {
		c.findings.fail("L6", e.place(), "%s of %s at %d names %d as the end of its former life, not %d", e.Type, e.Subject, e.Seq, e.Former, wantFormer)
	}
	before.revision, before.seq, before.prev = e.Revision, e.Seq, e.Prev
	if e.verb == "deleted" {
		before.gone = e.Seq
	}
	return before
}

// of returns the events of an op's entity. The run of an item belongs to its item.
func (c *chains) of(o *Op) *chain {
	if known := c.byKey[key{o.Entity, o.ID}]; known != nil {
		return known
	}
	if o.Entity == "run" {
		return c.byKey[key{"item", "sci_" + strings.TrimPrefix(o.ID, "run_")}]
	}
	return nil
}

// at returns the step of a revision; false if the log does not have it.
func (c *chain) at(revision uint64) (step, bool) {
	if c == nil || revision == 0 || revision > uint64(len(c.steps)) {
		return step{}, false
	}
	return c.steps[revision-1], true
}
