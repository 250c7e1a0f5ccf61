package client

import (
	"context"

	"github.com/belfryhq/belfry/node/api"
)

// SendMessage says that something has happened. It returns when the items that rules make of it are stored.
func (c *Client) SendMessage(ctx context.Context, in api.Message) (api.Sent, error) {
	return call[api.Sent](ctx, c, "message", "send", in)
}

// SendMessages sends up to api.ManyMax messages independently, in order. The results are in the same order.
func (c *Client) SendMessages(ctx context.Context, in api.Messages) (api.SentMany, error) {
	return call[api.SentMany](ctx, c, "message", "send_many", in)
}

// PauseRule stops a rule. After it has returned, none of its items starts. The rule keeps its messages as
// queued items, unless in.KeepMessages is false.
func (c *Client) PauseRule(ctx context.Context, in api.Pause) (api.Rule, error) {
	return call[api.Rule](ctx, c, "rule", "pause", in)
}

// ResumeRule ends the pause. Items that became due meanwhile start now.
func (c *Client) ResumeRule(ctx context.Context, in api.Pause) (api.Rule, error) {
	return call[api.Rule](ctx, c, "rule", "resume", in)
}

// DeleteRule deletes a rule. Unlike Rules().Delete, it can cancel the rule's queued items.
func (c *Client) DeleteRule(ctx context.Context, in api.RuleDelete) (api.Deleted, error) {
	return call[api.Deleted](ctx, c, "rule", "delete", in)
}

// TestRule says what a rule would make of a message or a past event. It stores nothing.
func (c *Client) TestRule(ctx context.Context, in api.RuleTest) (api.RuleTested, error) {
	return call[api.RuleTested](ctx, c, "rule", "test", in)
}

// RuleMessages lists the last messages on which a rule has acted, with what it did.
func (c *Client) RuleMessages(ctx context.Context, in api.RuleMessagesInput) (api.RuleMessages, error) {
	return call[api.RuleMessages](ctx, c, "rule", "messages", in)
}

// UnmatchedMessages lists the subjects of recent messages on which no rule has acted.
func (c *Client) UnmatchedMessages(ctx context.Context, in api.UnmatchedInput) (api.Unmatched, error) {
	return call[api.Unmatched](ctx, c, "message", "unmatched", in)
}
