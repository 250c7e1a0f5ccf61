package query

import (
	"slices"

	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/projection/work"
)

// callers tells a bulk rerun which runs it must leave to the runs that called them.
type callers struct {
	v        *snapshot
	selected selection       // by the bulk rerun
	until    uint64          // the last commit that the bulk rerun covers
	known    map[string]bool // the results of mayCallAgain
}

// own reports whether a caller, at any depth, may do the work of a run again. A rerun has the callers of its original.
func (c *callers) own(e *projection.Entry) bool {
	caller := e.Caller
	if e.MayRerunCall {
		caller = c.v.works().Caller(c.v.Job(e.ID)) // an entry has no Live
	}
	if caller == "" {
		return false
	}

	owns, known := c.known[caller]
	if !known {
		owns = c.mayCallAgain(c.v.works().Get(caller))
		c.known[caller] = owns
	}
	return owns
}

// restart reports whether a caller makes the call again that has handed on some work. With keep_steps it does not: it takes
// the result of the successor's rerun.
func (c *callers) restart(row work.Row, keepsSteps bool) bool {
	isSuccessor := func(r work.Run) bool { return r.RetryOf == "" }
	if !slices.ContainsFunc(row.Runs[1:], isSuccessor) {
		return false
	}

	runs := c.v.works()
	id := runs.Caller(runs.Get(row.Runs[0].ID))
	if id == "" {
		return false
	}

	caller := runs.Get(id)
	return caller != nil && (caller.Repeated || !keepsSteps && c.selected.has(caller.Entry()))
}

// mayCallAgain is false only for a completed caller without a rerun. A failed caller counts even outside the filter, since
// the next request may rerun it. A pruned caller may have been rerun.
func (c *callers) mayCallAgain(caller *projection.Job) bool {
	if caller == nil || caller.Status != projection.Completed || caller.Seq > c.until {
		return true
	}

	e := caller.Entry()
	return caller.Repeated || c.v.works().of(e).Successor(e.RunID()).ID != "" || c.selected.has(e) || c.own(e)
}
