package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// GetRun reads a run, with the beginning of its output.
func (c *Client) GetRun(ctx context.Context, id string) (api.Run, error) {
	return call[api.Run](ctx, c, "run", "get", api.GetOf("run", id))
}

// ListRuns reads a page of runs, newest first.
func (c *Client) ListRuns(ctx context.Context, in api.RunList) (api.Page[api.Run], error) {
	return call[api.Page[api.Run]](ctx, c, "run", "list", in)
}

// CountRuns counts the runs that ListRuns would show on all its pages.
func (c *Client) CountRuns(ctx context.Context, in api.RunList) (api.Counted, error) {
	return Records[struct{}, api.RunList, api.Run]{c, "run"}.Count(ctx, in)
}

// Timeline reads past runs and future starts, grouped for a drawing.
func (c *Client) Timeline(ctx context.Context, in api.Timeline) (api.TimelineView, error) {
	return call[api.TimelineView](ctx, c, "run", "timeline", in)
}

// RecentRuns reads the newest runs of some triggers.
func (c *Client) RecentRuns(ctx context.Context, in api.Recent) (api.RecentRuns, error) {
	return call[api.RecentRuns](ctx, c, "run", "recent", in)
}

// Queues counts the unfinished runs of each pool.
func (c *Client) Queues(ctx context.Context, in api.QueuesInput) (api.Queues, error) {
	return call[api.Queues](ctx, c, "run", "queues", in)
}

// QueueHistory returns the arrivals, completions, backlog and delay of a queue over time.
func (c *Client) QueueHistory(ctx context.Context, in api.QueueHistory) (api.QueueHistoryView, error) {
	return call[api.QueueHistoryView](ctx, c, "run", "queue_history", in)
}

// RunFamily reads what has started a run, and what it has called or enqueued.
func (c *Client) RunFamily(ctx context.Context, in api.Lineage) (api.LineageView, error) {
	return call[api.LineageView](ctx, c, "run", "family", in)
}

// RunStats reads how often runs succeed, and how long they take.
func (c *Client) RunStats(ctx context.Context, in api.Stats) (api.StatsView, error) {
	return call[api.StatsView](ctx, c, "run", "stats", in)
}

// Failures reads what has failed and needs attention.
func (c *Client) Failures(ctx context.Context, in api.Failures) (api.FailuresView, error) {
	return call[api.FailuresView](ctx, c, "run", "failures", in)
}

// ResolveFailure says that nothing is left to do for the runs that failed as this one did, until it.
func (c *Client) ResolveFailure(ctx context.Context, run string) (api.ResolvedFailure, error) {
	return call[api.ResolvedFailure](ctx, c, "run", "resolve", api.Resolve{ID: run})
}

// ReopenFailure takes back ResolveFailure.
func (c *Client) ReopenFailure(ctx context.Context, run string) (api.ResolvedFailure, error) {
	return call[api.ResolvedFailure](ctx, c, "run", "reopen", api.Resolve{ID: run})
}

// RunLogs reads what the code of a run has printed and logged in its last attempt.
func (c *Client) RunLogs(ctx context.Context, id string) (api.RunLogs, error) {
	of := api.GetOf("run", id)
	return c.ReadRunLogs(ctx, api.RunLogsInput{ID: of.ID, Name: of.Name})
}

// ReadRunLogs reads the output of one attempt so far. It asks until no answer has More.
func (c *Client) ReadRunLogs(ctx context.Context, in api.RunLogsInput) (api.RunLogs, error) {
	logs, err := call[api.RunLogs](ctx, c, "run", "logs", in)
	for err == nil && logs.More {
		var next api.RunLogs
		in.After = logs.Next
		if next, err = call[api.RunLogs](ctx, c, "run", "logs", in); err != nil {
			break
		}
		logs.Append(next)
	}
	return logs, err
}

// FollowRun calls each with the output of a run, or of in.Attempt, until it has ended. It waits for a
// run that has not started, and survives retries and outages. It returns the error of each, an error of
// Belfry, or the cause of ctx.
func (c *Client) FollowRun(ctx context.Context, in api.RunLogsInput, each func(api.RunLogs) error) error {
	in.Wait = pollWait
	for {
		logs, err := call[api.RunLogs](ctx, c, "run", "logs", in)
		switch {
		case err == nil:
		case temporary(err) == nil:
			return err
		case !sleep(ctx, pollInterval):
			return context.Cause(ctx)
		default:
			continue
		}
		if err := each(logs); err != nil || logs.Ended {
			return err
		}
		in.After = logs.Next
	}
}

// CancelRun stops a run.
func (c *Client) CancelRun(ctx context.Context, in api.Cancel) (api.Run, error) {
	return call[api.Run](ctx, c, "run", "cancel", in)
}

// CancelRuns cancels the open runs and items that a filter selects, or counts them. Repeat it while it matches more than it
// cancels, with the same request id: see WithRequestID.
//
// A filter that is "" or nil is not set, and so widens the change: see "Filters of bulk changes" in the package comment.
func (c *Client) CancelRuns(ctx context.Context, in api.CancelRuns) (api.CanceledMany, error) {
	return call[api.CanceledMany](ctx, c, "run", "cancel_many", in)
}

// RetryRun repeats a run that has ended, with in.Data or else the same data. The new run names the old
// one in RetryOf. in.Wait works as in RunFunction.
func (c *Client) RetryRun(ctx context.Context, in api.Call) (api.Run, error) {
	return call[api.Run](ctx, c, "run", "retry", in)
}

// RetryRuns repeats the failed runs that a filter selects, or counts them. Repeat it while it matches more than it
// retries, with the same request id: see WithRequestID.
//
// A filter that is "" or nil is not set, and so widens the change: see "Filters of bulk changes" in the package comment.
func (c *Client) RetryRuns(ctx context.Context, in api.RetryMany) (api.RetriedMany, error) {
	return call[api.RetriedMany](ctx, c, "run", "retry_many", in)
}

// WaitRun is WaitItem for any run.
func (c *Client) WaitRun(ctx context.Context, id string) (api.Run, error) {
	return wait(ctx, c, "run", id, pollWait, func(r api.Run) bool { return r.Status.Final() })
}

// SignalRun gives a signal to a run, or to an item that has not begun. The run keeps it until its code takes it.
// With in.Step, the signal is refused unless that step takes it now.
func (c *Client) SignalRun(ctx context.Context, in api.Signal) (api.Run, error) {
	return call[api.Run](ctx, c, "run", "signal", in)
}

// SkipWait ends the sleep of a run, or its wait for a signal or for its next attempt, as if the time were over.
func (c *Client) SkipWait(ctx context.Context, in api.Skip) (api.Run, error) {
	return call[api.Run](ctx, c, "run", "skip", in)
}
