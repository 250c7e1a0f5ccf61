package check

import (
	"slices"
	"time"
)

// origin is what keys and rules add to an item or a run. Other jobs have none, which saves memory.
type origin struct {
	key   string
	rule  *rule // that has made the item
	count int   // for how many messages it stands
	// follows says that it waits for the other jobs of its key.
	follows bool
	// position is that of the message that has made the item: see heard.
	position int
	// repeatsRule is the id of the rule that has made the first item of a repeated run.
	repeatsRule string
	// callerKey is that of a called run or its rerun.
	callerKey callerKey
	// ledBy are the ids of the rules that led to it, by the judge's own account. Jobs share the list, so it is read-only.
	ledBy []string
	// spacing is how long after the last start with its key it may start. It is 0 after a caller has moved the item.
	spacing time.Duration
	// startedBefore is the item of its key that had started last when this one was claimed.
	startedBefore *Job
}

func (l *Job) ensureOrigin() *origin {
	if l.origin == nil {
		l.origin = new(origin)
	}
	return l.origin
}

// from returns the origin of a job, or an empty one. The job may be nil.
func (l *Job) from() origin {
	if l == nil || l.origin == nil {
		return origin{}
	}
	return *l.origin
}

// firstRule returns the id of the rule that a repetition of the job may name; "" if there is none.
func (o origin) firstRule() string {
	if o.rule != nil {
		return o.rule.id
	}
	return o.repeatsRule
}

// Key returns the key of an item or a run; "" if it has none.
func (l *Job) Key() string { return l.from().key }

// Rule returns the id of the rule that has made an item; "" if none has.
func (l *Job) Rule() string {
	if r := l.from().rule; r != nil {
		return r.id
	}
	return ""
}

// waits says that a job is an item that has never started.
func (l *Job) waits() bool { return l.Kind == "item" && l.Status == queued && !l.begun() }

// held says that an item must wait for its rule, which is paused or reads the triggers.
func (l *Job) held() bool {
	r := l.from().rule
	return r != nil && l.waits() && (r.status == paused || r.reading)
}

// joined returns the ids in either of two lists. It changes neither.
func joined(a, b []string) []string {
	if len(a) == 0 {
		return b
	}
	for _, id := range b {
		if !slices.Contains(a, id) {
			a = append(slices.Clip(a), id)
		}
	}
	return a
}

func sameIDs(a, b []string) bool {
	return len(joined(a, b)) == len(a) && len(joined(b, a)) == len(b)
}
