package check

import (
	"cmp"
	"slices"
	"strings"
)

// keys holds the open items and runs that have a key.
type keys struct {
	findings *Findings
	open     map[string][]*Job // by family
	// ran says of each family with jobs that have ended whether all of them had started.
	ran map[string]bool
	// ended has the sequence of the last such end. A cut after it lets nodes forget the family.
	ended map[string]uint64
}

// familyOf returns a key without its number: backup for backup~2.
func familyOf(key string) string {
	at := strings.LastIndexByte(key, '~')
	if at < 0 || at == len(key)-1 || strings.Trim(key[at+1:], "0123456789") != "" {
		return key
	}
	return key[:at]
}

// underWay returns the item behind which one_at_a_time keeps another one waiting, or nil.
func (k *keys) underWay(l *Job) *Job {
	if r := l.from().rule; r == nil || !r.oneAtATime {
		return nil
	}
	for _, other := range k.open[familyOf(l.Key())] {
		if other != l && other.Rule() != "" && other.begun() {
			return other
		}
	}
	return nil
}

// mayQueue says that one_at_a_time or again: follow may keep a job waiting behind another one of its key.
func (k *keys) mayQueue(l *Job, rules *rules) bool {
	family := k.open[familyOf(l.Key())]
	queues := slices.ContainsFunc(family, func(job *Job) bool {
		r := rules.byID[cmp.Or(job.from().firstRule(), job.from().callerKey.Rule)]
		return r != nil && r.oneAtATime
	})
	return (queues || l.from().follows) && len(family) > 1
}

// judge judges K1 of an event that jobs has applied: no two open items or runs have the same key, and a key never changes.
func (k *keys) judge(l *Job, e *Event) {
	key := e.Data.Key
	switch {
	case e.verb == "created" && key != nil && *key != "":
		family := familyOf(*key)
		for _, other := range k.open[family] {
			if other.Key() == *key {
				k.findings.fail("K1", e.place(), "%s %s is created at %d with the key %q, which the open %s %s has", l.Kind, l.ID, e.Seq, *key, other.Kind, other.ID)
			}
		}
		l.ensureOrigin().key = *key
		l.origin.follows = e.Data.Follows
		k.open[family] = append(k.open[family], l)
	case key != nil && *key != l.Key():
		k.findings.fail("K1", e.place(), "%s at %d changes the key of %s %s from %q to %q", e.Type, e.Seq, l.Kind, l.ID, l.Key(), *key)
	}
	k.judgeFollower(l, e)

	if l.Key() == "" || !l.ended() {
		return
	}
	family := familyOf(l.Key())
	all, known := k.ran[family]
	k.ran[family], k.ended[family] = (all || !known) && l.begun(), e.Seq
	if k.open[family] = slices.DeleteFunc(k.open[family], func(other *Job) bool { return other == l }); len(k.open[family]) == 0 {
		delete(k.open, family)
	}
}

// judgeFollower judges Q7 of the creation and the first claim of a job that follows.
func (k *keys) judgeFollower(l *Job, e *Event) {
	if !l.from().follows {
		return
	}

	replaces := e.verb == "created" && l.Kind == "item"
	begins := e.verb == "claimed" && len(l.Claims) == l.unstarted+1
	for _, other := range k.open[familyOf(l.Key())] {
		switch {
		case other == l:
		case replaces && !other.begun():
			k.findings.fail("Q7", e.place(), "item %s is created at %d to follow its key, and leaves %s, which has not begun", l.ID, e.Seq, other.ID)
		case begins && other.begun():
			k.findings.fail("Q7", e.place(), "%s %s begins at %d while %s, which it follows, is under way", l.Kind, l.ID, e.Seq, other.ID)
		}
	}
}
