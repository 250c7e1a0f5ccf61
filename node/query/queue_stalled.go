package query

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// atWork has the executors and the functions with an attempt that is in progress, and does not seem to hang.
type atWork struct {
	executors map[string]bool // by name
	targets   map[string]bool // by id
}

// confirmStalls changes the trend "stalled" to "waiting" for backlogs behind long runs. The samples cannot tell those
// from hung runs. It reads the store only while no attempt of some backlog ends.
func (rd *Reader) confirmStalls(ctx context.Context, answer *api.Queues) error {
	hasSuspect := func(q api.Queue) bool {
		return seemsStalled(q.QueueCounts) || slices.ContainsFunc(q.Functions, func(f api.QueueFunction) bool { return seemsStalled(f.QueueCounts) })
	}
	if !slices.ContainsFunc(answer.Queues, hasSuspect) {
		return nil
	}

	working, err := rd.findWork(ctx)
	if err != nil {
		return err
	}

	err = rd.scheduler.Look(func(*projection.State) {
		for n := range answer.Queues {
			q := &answer.Queues[n]
			working.confirm(q, rd.scheduler.Live().QueueExecutors(q.Pool, q.Tasks))
		}
	})

	if seemsStalled(answer.Total) && !slices.ContainsFunc(answer.Queues, func(q api.Queue) bool { return seemsStalled(q.QueueCounts) }) {
		answer.Total.Forecast.Trend = api.TrendWaiting
	}
	return err
}

// seemsStalled says that no attempt has ended lately, though some of the backlog only waits for its turn.
func seemsStalled(counts api.QueueCounts) bool {
	return counts.Forecast.Trend == api.TrendStalled && movingBacklog(counts) > 0
}

// movingBacklog counts the due and blocked jobs that start by themselves, as other runs end or time passes.
func movingBacklog(counts api.QueueCounts) int {
	backlog := counts.Due
	for _, reason := range reasonsOfTurns() {
		backlog += counts.BlockedBy[reason]
	}
	return backlog
}

func (rd *Reader) findWork(ctx context.Context) (atWork, error) {
	var claims []claim
	if err := rd.scheduler.Look(func(st *projection.State) { claims = claimsOfExecutors(st) }); err != nil {
		return atWork{}, err
	}

	s, err := rd.surveyClaims(ctx, claims)
	if err != nil {
		return atWork{}, err
	}

	working := atWork{executors: map[string]bool{}, targets: map[string]bool{}}
	for _, c := range claims {
		if !s.runsTooLong(c.openAttempt) {
			working.executors[c.executor] = true
			working.targets[c.target] = true
		}
	}
	return working, nil
}

// confirm corrects a queue and its functions.
func (w atWork) confirm(q *api.Queue, executors []api.QueueExecutor) {
	queueWorks := slices.ContainsFunc(executors, func(e api.QueueExecutor) bool { return w.executors[e.Name] })
	confirmStall(&q.QueueCounts, queueWorks)

	for n := range q.Functions {
		f := &q.Functions[n]
		confirmStall(&f.QueueCounts, w.targets[f.Function.ID] || f.Running == 0 && queueWorks)
	}
}

func confirmStall(counts *api.QueueCounts, works bool) {
	waitsElsewhere := counts.Due == 0 && counts.Running == 0 // for a rate, or for the runs of another queue
	if seemsStalled(*counts) && (works || waitsElsewhere) {
		counts.Forecast.Trend = api.TrendWaiting
	}
}
