package runwait

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Notes tells a person who waits for a run what the run waits for, once for each step.
type Notes struct {
	Term   *terminal.Terminal
	told   string         // the last step
	held   api.HeldReason // the last that was told
	failed bool           // it was told with an error
}

// SeeBackfill says why a backfill has made no progress. It returns the progress of its open run, or nil.
func (n *Notes) SeeBackfill(ctx context.Context, conn *connection.Connection, t api.Trigger) *eventlog.Progress {
	switch b := t.Backfill; {
	case b.Started > b.Ended:
		return n.askHeld(ctx, conn, b.Run).Progress
	case !bool(t.Active) && n.held != api.HeldPaused:
		n.held = api.HeldPaused
		n.Term.Note("the backfill waits, because its schedule is paused")
	}
	return nil
}

// seeHeld says why the run does not start, once until the reason changes, or gets an error.
func (n *Notes) seeHeld(h *api.Held) {
	if h != nil && (h.Reason != n.held || h.Error != "" && !n.failed) {
		n.held = h.Reason
		n.failed = h.Error != ""
		n.Term.Note("the run does not start yet: %s", describe.Held(h))
	}
}

// askHeld is seeHeld for a command that follows the output of a run, which lacks the reason. Errors only cost the note.
func (n *Notes) askHeld(ctx context.Context, conn *connection.Connection, run string) outcome {
	raw, err := conn.Ask(ctx, "run", "get", api.Get{ID: run})
	if api.Is(err, api.NotFound) { // an item has no run before its first attempt
		raw, _ = conn.Ask(ctx, "item", "get", api.Get{ID: eventlog.PrefixItem + eventlog.Suffix(run)})
	}

	o, err := render.Decode[outcome](raw)
	if err == nil {
		n.seeHeld(o.Held)
	}
	return o
}

func (n *Notes) see(run string, w *api.Wait) {
	if w == nil || w.Step == n.told {
		return
	}
	n.told = w.Step
	if len(w.Signals) > 0 {
		n.Term.Note("the run waits %s: belfry run signal %s %s", describe.Wait(w), run, render.ShellWord(w.Signals[0]))
	} else {
		n.Term.Note("the run waits %s", describe.Wait(w))
	}
}
