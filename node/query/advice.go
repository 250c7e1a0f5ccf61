package query

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

const (
	// adviceRuns is how many of a function's newest runs are read, however long its history is.
	adviceRuns = 20
	// adviceColdStartsMin is how many of them must have started cold. One or two are no pattern.
	adviceColdStartsMin = 3
	// adviceLoadMSMin is the mean load time below which a setting is not worth the weaker isolation.
	adviceLoadMSMin = 20
	// adviceTimeout bounds the wait for the store. The function's record comes from memory, and must not depend on it.
	adviceTimeout = 500 * time.Millisecond
)

// Function answers function.get: the record, with advice from the function's newest runs.
func (rd *Reader) Function(ctx context.Context, by Caller, in api.Get) (any, error) {
	found, err := rd.Find(ctx, by, eventlog.EntityFunction, in)
	if f, ok := found.(*api.Function); ok && (mayShare(f) || mayKeep(f)) {
		f.Advice = rd.advice(ctx, by, f)
	}
	return found, err
}

func mayShare(f *api.Function) bool { return f.Isolation == eventlog.IsolationWarm }

func mayKeep(f *api.Function) bool { return !f.KeepsWorker() && f.Isolation != eventlog.IsolationFresh }

func (rd *Reader) advice(ctx context.Context, by Caller, f *api.Function) string {
	ctx, cancel := context.WithTimeout(ctx, adviceTimeout)
	defer cancel()

	var spent timeSpent
	if rd.query(ctx, by, func(v *snapshot) { spent = v.timeSpentBy(f) }) != nil {
		return ""
	}

	switch {
	case mayShare(f) && spent.dominatedBy(spent.bySharing):
		return spent.advise(spent.bySharing, `set isolation = "shared" if it may share a process with other users and functions`)
	case mayKeep(f) && spent.dominatedBy(spent.byKeeping):
		return spent.advise(spent.byKeeping, "set keep_worker = true if it cleans up after itself, also after an exception")
	default:
		return ""
	}
}

// timeSpent sums up how long runs have loaded and run.
type timeSpent struct {
	runs, totalMS        int64
	bySharing, byKeeping avoidable
}

// avoidable sums up the cold starts that one setting would avoid.
type avoidable struct{ starts, loadMS int64 }

func (t *timeSpent) dominatedBy(a avoidable) bool {
	return a.starts >= adviceColdStartsMin && a.loadMS >= a.starts*adviceLoadMSMin && 2*a.loadMS > t.totalMS
}

func (t *timeSpent) advise(a avoidable, remedy string) string {
	return fmt.Sprintf("avoidable cold starts took %d%% of the time of its last %d runs: %s", 100*a.loadMS/t.totalMS, t.runs, remedy)
}

// timeSpentBy sums up the newest runs of a function's present version.
func (v *snapshot) timeSpentBy(f *api.Function) (spent timeSpent) {
	newest := projection.Range{
		Order: projection.RunsByStart, Scope: projection.OfTarget(f.ID), Statuses: []projection.Status{projection.Completed, projection.Failed},
	}

	read := 0
	for e := range v.Scan(newest) {
		run := v.Job(e.ID).Live.Run
		if run != nil && run.Ended.FunctionVersion == f.Version && !v.begins.Ended(&e.Job) {
			spent.add(int64(e.Took), run.Ended.ColdStart)
		}

		read++
		if read == adviceRuns {
			break
		}
	}
	return spent
}

func (t *timeSpent) add(tookMS int64, cold *eventlog.ColdStart) {
	t.runs++
	t.totalMS += tookMS
	if cold == nil {
		return
	}

	t.totalMS += cold.LoadMS
	if record.CuredBySharing(cold.Reason) {
		t.bySharing.starts++
		t.bySharing.loadMS += cold.LoadMS
	}
	if record.CuredByKeeping(cold.Reason) {
		t.byKeeping.starts++
		t.byKeeping.loadMS += cold.LoadMS
	}
}
