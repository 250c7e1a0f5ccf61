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
func (x *executors) readinessFor(f *projection.Function, version int) (r readiness) {
	lock := f.Lock
	if version != f.Version {
		lock = x.decider.state.Version(f.ID, version).Lock
	}
	if lock == "" {
		return readiness{served: true}
	}
	var failing []*executor
	for _, e := range x.byName {
		all := e.preparing[f.ID]
		n := slices.IndexFunc(all, func(p wire.Preparing) bool { return p.Version == version })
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

// readinessOfJob is readinessFor the code that a job runs next.
func (x *executors) readinessOfJob(f *projection.Function, job *projection.Job) readiness {
	f = withDraft(f, job)
	if isDraft(f) {
		return x.readinessFor(f, f.Version)
	}
	return x.readinessFor(f, cmp.Or(job.Pinned(), f.Version))
}

// unprepared returns the executors that lack the packages of a due job.
func (x *executors) unprepared(due *projection.Due) []*executor {
	f := x.decider.state.FunctionByRef(due.Target, true)
	if f != nil && due.Draft {
		return x.readinessOfJob(f, x.decider.state.Job(due.ID)).lacking
	}
	if f == nil || !f.HadFiles || f.Lock == "" && !due.NeedsSteps {
		return nil
	}
	version := f.Version
	if due.NeedsSteps { // reading the job may take a read of the store
		version = cmp.Or(x.decider.state.Job(due.ID).Pinned(), version)
	}
	return x.readinessFor(f, version).lacking
}

// HeldByPackages says why a due job waits if no executor has its packages. Otherwise it is nil. f may be nil.
func (l Live) HeldByPackages(f *projection.Function, job *projection.Job) *api.Held {
	if f == nil {
		return nil
	}
	r := l.dispatcher.executors.readinessOfJob(f, job)
	switch {
	case r.served:
		return nil
	case len(r.preparing) == 0:
		return &api.Held{Reason: api.HeldNoExecutor, Error: "its packages need uv, and no live executor of its pool has it: install uv there, and restart the executor"}
	}
	return &api.Held{Reason: api.HeldPreparing, Error: slices.MaxFunc(r.preparing, func(a, b wire.Preparing) int { return cmp.Compare(a.Error, b.Error) }).Error}
}
