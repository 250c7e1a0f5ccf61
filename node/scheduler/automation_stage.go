package scheduler

import (
	"cmp"
	"context"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// stagePause is the pause before another try to stage calls that the log has not stored.
const stagePause = 200 * time.Millisecond

// stageEach stages the calls of a step as a worker does, since the results that a rerun keeps may not fit one event. It returns
// the wait with which the attempt ends, unless ctx has ended. Call it outside of the loop.
func (t *attempts) stageEach(ctx context.Context, job *projection.Job, wait command.WaitRequest) command.WaitRequest {
	run := job.Live.Run
	open := command.RunningAttempt{Run: job.RunID(), Attempt: run.Attempt, Executor: run.Executor, Incarnation: run.Incarnation}

	for {
		isDone, err := t.stagePortion(ctx, open, wait)

		switch failed := api.AsError(err); {
		case isDone:
			wait.Calls.Staged = len(wait.Calls.List)
			wait.Calls.List = nil
			return wait
		case failed == nil: // the next portion follows
		case failed.Outcome() == api.Rejected:
			wait.Refusal = failed.Message
			return wait
		case !clock.Sleep(ctx, stagePause):
			return wait
		}
	}
}

// stagePortion stages the next calls, unless all are staged. It reads the state first, which also tells a former leader that
// its attempt has ended.
func (t *attempts) stagePortion(ctx context.Context, open command.RunningAttempt, wait command.WaitRequest) (isDone bool, _ error) {
	var staged int
	var ended error
	_, err := t.decider.look(func(state *projection.State) {
		var job *projection.Job
		if job, ended = open.Job(state); ended == nil {
			staged = job.Staged().FanOut.Calls
		}
	})
	if err = cmp.Or(err, ended); err != nil {
		return false, err
	}
	if staged == len(wait.Calls.List) {
		return true, nil
	}

	wait.Calls.List = wait.Calls.List[staged:]
	stage := command.StageCalls{By: command.BySystem(t.decider.now()), RunningAttempt: open, Offset: staged, Wait: wait}

	answer, err := t.do(ctx, Request{Commands: []command.Command{stage}})
	if err != nil || len(answer.Results) == 0 {
		return false, err
	}
	return false, answer.Results[0].Err
}
