package query

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// selection selects items or runs. Empty fields select all. Its methods return changed copies.
type selection struct {
	runs bool
	// unstarted adds the items without a run that have one of these statuses. Only count and inOrder know it: see parts.
	unstarted []projection.Status

	// The store keeps counts by these fields.
	statuses             []projection.Status // nil selects all, an empty list none
	target, runner, rule string
	waits, noItems       bool
	allowed              *access.Targets // of the caller's scope
	groupTests           []func(projection.Group) bool

	// tests decide about all else.
	tests    []func(*projection.Entry) bool
	approver string        // only whole rows name the approvers
	reasons  *reasonFilter // only the state knows why a job waits; a selection with it also has tests

	// These fields tell where the jobs are. Invariant: tests reject each job that lies elsewhere.
	ids                 []string          // of items or runs; nil for all
	idPrefix            string            // of items; "" for all
	key                 string            // as in api.ItemFilter
	scope               *projection.Scope // of runs: their trigger, caller, batch, or the run that they repeat
	itemsInScope        bool
	due, started, ended period
	dueBy               eventlog.Time // when the next attempts of all jobs are due; 0 for no bound
}

// period is a range of time. from is inclusive, to exclusive, and 0 is no bound.
type period struct{ from, to eventlog.Time }

func (p period) has(t eventlog.Time) bool { return t >= p.from && (p.to == 0 || t < p.to) }

func open() []projection.Status { return []projection.Status{projection.Queued, projection.Processing} }

func ended() []projection.Status {
	return []projection.Status{projection.Completed, projection.Failed, projection.Canceled}
}

// only leaves out all other statuses.
func (s selection) only(statuses ...projection.Status) selection {
	s.statuses = slices.DeleteFunc(slices.Clone(statuses), func(status projection.Status) bool { return !s.hasStatus(status) })
	return s
}

func (s *selection) hasStatus(status projection.Status) bool {
	return s.statuses == nil || slices.Contains(s.statuses, status)
}

// hasEnded reports whether jobs that have ended may be selected.
func (s *selection) hasEnded() bool { return !s.waits && slices.ContainsFunc(ended(), s.hasStatus) }

func (s selection) withoutItems() selection {
	s.noItems = true
	return s
}

// isCounted reports whether the kept counts tell the size of the selection.
func (s *selection) isCounted() bool { return s.tests == nil && s.approver == "" }

// that adds a test.
func (s selection) that(test func(*projection.Entry) bool) selection {
	s.tests = append(slices.Clip(s.tests), test)
	return s
}

// inGroups adds a test that the kept counts can answer.
func (s selection) inGroups(test func(projection.Group) bool) selection {
	s.groupTests = append(slices.Clip(s.groupTests), test)
	return s
}

func (s selection) within(scope projection.Scope, test func(*projection.Entry) bool) selection {
	s.scope = &scope
	return s.that(test)
}

func (s selection) ofTrigger(id string) selection {
	return s.within(projection.OfTrigger(id), func(e *projection.Entry) bool { return e.Trigger == id })
}

// ofTriggerOrFailedFor adds the failed successors of the trigger's runs, since those runs have completed.
func (s selection) ofTriggerOrFailedFor(id string) selection {
	s.itemsInScope = true
	return s.within(projection.OfTrigger(id), func(e *projection.Entry) bool { return e.Trigger == id || e.FailedFor == id })
}

func (s selection) calledBy(run string) selection {
	return s.within(projection.OfCaller(run), func(e *projection.Entry) bool { return e.Caller == run })
}

func (s selection) retriesOf(run string) selection {
	return s.within(projection.OfRetry(run), func(e *projection.Entry) bool { return e.RetryOf == run })
}

func (s selection) ofBatch(batch uint64) selection {
	return s.within(projection.OfBatch(batch), func(e *projection.Entry) bool { return e.Batch == batch })
}

// startedIn bounds the creation of runs. For an item that has not begun, it bounds that of the item.
func (s selection) startedIn(p period) selection {
	s.started = p
	return s.that(func(e *projection.Entry) bool {
		if since := e.RunSince(); since != 0 {
			return p.has(since)
		}
		return p.has(e.Created)
	})
}

// endedIn bounds the end of runs. With a bound, it selects no open run.
func (s selection) endedIn(p period) selection {
	if p == (period{}) {
		return s
	}

	s.ended = p
	return s.only(ended()...).that(func(e *projection.Entry) bool { return p.has(e.End().Time) })
}

// inTimeline selects the ended runs that the timeline has in a period. A failed run stands at its end, and others at their creation.
func (s selection) inTimeline(p period) selection {
	s.started.to = p.to
	s.ended.from = max(s.ended.from, p.from)
	s.itemsInScope = false // a failed successor counts in the row of its function

	return s.only(ended()...).that(func(e *projection.Entry) bool {
		if e.Status == projection.Failed {
			return p.has(e.End().Time)
		}
		return p.has(e.RunSince())
	})
}

// hasGroup reports whether the jobs of a group may be selected.
func (s *selection) hasGroup(g projection.Group) bool {
	if g.Item && (s.noItems || s.scope != nil && !s.itemsInScope) {
		return false
	}
	if !s.allowed.Has(g.Target, g.Runner) {
		return false
	}
	if slices.ContainsFunc(s.groupTests, func(test func(projection.Group) bool) bool { return !test(g) }) {
		return false
	}
	return (s.runs && g.Run || !s.runs && g.Item) && s.hasStatus(g.Status) && (!s.waits || g.Waits) &&
		(s.target == "" || g.Target == s.target) && (s.runner == "" || g.Runner == s.runner) && (s.rule == "" || g.Rule == s.rule)
}

func (s *selection) has(e *projection.Entry) bool {
	if !s.hasGroup(e.Group()) || slices.ContainsFunc(s.tests, func(test func(*projection.Entry) bool) bool { return !test(e) }) {
		return false
	}
	return s.reasons == nil || s.reasons.has(e)
}

func (s *selection) order() projection.Order {
	if s.runs {
		return projection.RunsByStart
	}
	return projection.ItemsByCreation
}

// idOf returns the id of the item or of the run.
func (s *selection) idOf(e *projection.Entry) string {
	if s.runs {
		return e.RunID()
	}
	return e.ID
}
