package scheduler

import (
	"cmp"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// hearPackages notes what a heartbeat says about packages.
func (e *executor) hearPackages(h *wire.Heartbeat) {
	e.packages, e.preparing = h.Packages, nil
	e.platform = h.Platform
	for _, p := range h.Preparing {
		e.prepares(p)
	}
}

// prepares notes a version whose packages the executor lacks, until its next heartbeat.
func (e *executor) prepares(p wire.Preparing) {
	if e.preparing == nil {
		e.preparing = map[string][]wire.Preparing{}
	}
	e.preparing[p.Function] = append(e.preparing[p.Function], p)
}

// readiness is how far the executors of a pool are with the packages of a version.
type readiness struct {
	lacking   []*executor      // they get no run of it
	preparing []wire.Preparing // of those, the ones with uv
	served    bool             // another one takes the runs
}

// readinessFor finds the executors that lack the packages of a version. One that has failed for long gets the runs, and fails
// them, only if all others have failed, too.
func (x *executors) readinessFor(f *projection.Function) (r readiness) {
	if f.Lock == "" {
		return readiness{served: true}
	}
	var failing []*executor
	for _, e := range x.byName {
		all := e.preparing[f.ID]
		n := slices.IndexFunc(all, func(p wire.Preparing) bool { return p.Version == f.Version })
		switch {
		case e.pool != f.Pool:
		case !e.packages:
			r.lacking = append(r.lacking, e)
		case n >= 0 && all[n].Failing:
			failing = append(failing, e)
		case n >= 0:
			r.lacking, r.preparing = append(r.lacking, e), append(r.preparing, all[n])
		default:
			r.served = r.served || !e.draining && time.Since(e.seen) < x.cfg.lostAfter()
		}
	}
	if r.served || len(r.preparing) > 0 {
		r.lacking = append(r.lacking, failing...)
	} else {
		r.served = len(failing) > 0
	}
	return r
}

// unprepared returns the executors that lack the packages of a due job.
func (x *executors) unprepared(due *projection.Due) []*executor {
	f := functionOfDue(x.decider.state, due)
	if f == nil {
		return nil
	}
	return x.readinessFor(f).lacking
}

// HeldByPackages says why a due job waits if no executor has its packages. Otherwise it is nil. f may be nil.
func (l Live) HeldByPackages(f *projection.Function, job *projection.Job) *api.Held {
	if f == nil {
		return nil
	}
	r := l.dispatcher.executors.readinessFor(cmp.Or(l.dispatcher.decider.state.EffectiveFunction(job), f))
	switch {
	case r.served:
		return nil
	case len(r.preparing) == 0:
		return &api.Held{Reason: api.HeldNoExecutor, Error: "its packages need uv, and no live executor of its pool has it: install uv there, and restart the executor"}
	}
	return &api.Held{Reason: api.HeldPreparing, Error: slices.MaxFunc(r.preparing, func(a, b wire.Preparing) int { return cmp.Compare(a.Error, b.Error) }).Error}
}
