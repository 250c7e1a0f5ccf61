package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// PauseTrigger stops a schedule. After it has returned, the schedule starts no run.
func (c *Client) PauseTrigger(ctx context.Context, in api.Pause) (api.Trigger, error) {
	return call[api.Trigger](ctx, c, "trigger", "pause", in)
}

// ResumeTrigger continues a schedule from now.
func (c *Client) ResumeTrigger(ctx context.Context, in api.Pause) (api.Trigger, error) {
	return call[api.Trigger](ctx, c, "trigger", "resume", in)
}

// PauseTriggers pauses the schedules that match a filter, or counts them. Repeat it with the same request id while it
// matches more than it changes and has no Refusal: see WithRequestID.
//
// A filter that is "" or nil is not set, and so widens the change: see "Filters of bulk changes" in the package comment.
func (c *Client) PauseTriggers(ctx context.Context, in api.PauseTriggers) (api.ChangedTriggers, error) {
	return call[api.ChangedTriggers](ctx, c, "trigger", "pause_many", in)
}

// ResumeTriggers resumes the paused schedules that match a filter. It works as PauseTriggers does.
func (c *Client) ResumeTriggers(ctx context.Context, in api.ResumeTriggers) (api.ChangedTriggers, error) {
	return call[api.ChangedTriggers](ctx, c, "trigger", "resume_many", in)
}

// DeleteTriggers deletes the schedules that match a filter, and cancels their queued runs. It works as PauseTriggers does.
func (c *Client) DeleteTriggers(ctx context.Context, in api.DeleteTriggers) (api.ChangedTriggers, error) {
	return call[api.ChangedTriggers](ctx, c, "trigger", "delete_many", in)
}

// RunTrigger starts a run of a trigger now, outside of its schedule. With in.Wait it answers when
// the run has ended, or when the wait is over.
func (c *Client) RunTrigger(ctx context.Context, in api.TriggerRun) (api.Run, error) {
	return call[api.Run](ctx, c, "trigger", "run", in)
}

// PreviewTrigger returns the next times of a trigger or of an expression.
func (c *Client) PreviewTrigger(ctx context.Context, in api.Preview) (api.Previewed, error) {
	return call[api.Previewed](ctx, c, "trigger", "preview", in)
}
