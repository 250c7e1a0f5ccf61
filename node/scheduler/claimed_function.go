package scheduler

import (
	"cmp"
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// functionReadMax bounds one attempt to read a function from the log.
const functionReadMax = 10 * time.Second

// claimedFunction is the function of an attempt as it was at the claim. The leader looks it up
// itself and does not rely on the executor. If a former leader made the claim, and the function has
// changed since, it is read from the log. Until that is done the result is nil: try again later.
func (t *attempts) claimedFunction(a *attempt) *projection.Function {
	job := t.decider.state.Job(a.job)
	if a.function != nil || a.claimed != nil || job == nil {
		return cmp.Or(a.function, a.claimed)
	}
	last := t.decider.state.Deletion(eventlog.EntityFunction, job.Target).Seq
	if f := t.decider.state.FunctionOf(job); f != nil {
		if f.Seq < a.claimSeq {
			a.claimed = f
			return f
		}
		last = f.Seq
	}
	if last > t.decider.commits.folded || a.reading {
		return nil
	}
	a.reading = true
	target := job.Target
	t.loop.background(functionReadMax, func(ctx context.Context) {
		f, err := functionAt(ctx, t.cfg.Log, target, last, a.job, a.claimSeq)
		t.loop.post(func() {
			a.reading, a.claimed = false, f
			if err != nil {
				t.cfg.Logger.Warn("the function of a run cannot be read from the event log: trying again", "run", a.run, "error", err)
			}
		})
	})
	return nil
}

// functionAt reads a function from the log as it was before an item's claim. Last is the
// commit with the function's last event.
func functionAt(ctx context.Context, log eventlog.Log, function string, last uint64, item string, claim uint64) (*projection.Function, error) {
	events, seqs, err := eventlog.History(ctx, log, function, last)
	if err != nil {
		return nil, err
	}
	claims, err := eventlog.EventsOf(ctx, log, claim, item)
	if err != nil {
		return nil, err
	}
	place := -1 // of the claim in its commit
	for n := range claims {
		if _, ok := claims[n].Data.(*eventlog.Claimed); ok {
			place = placeOf(&claims[n])
		}
	}
	n := 0
	for n < len(events) && (seqs[n] < claim || seqs[n] == claim && placeOf(&events[n]) < place) {
		n++
	}
	if f, ok := projection.RecordFromLog(events[:n], seqs[:n]).(*projection.Function); ok {
		return f, nil
	}
	// Only a damaged log has such a claim.
	return &projection.Function{FunctionSpec: eventlog.FunctionSpec{Timeout: api.TimeoutMax}}, nil
}

// placeOf is the place of an event in its commit: see eventID.
func placeOf(e *eventlog.Event) int {
	_, n, _ := strings.Cut(e.ID, ".")
	place, _ := strconv.Atoi(n) // Belfry wrote the id
	return place
}
