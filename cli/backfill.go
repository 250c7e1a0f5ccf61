package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

// backfillPoll is how often --wait asks for the progress.
const backfillPoll = 500 * time.Millisecond

var errNoBackfill = errors.New("the trigger has no backfill: start one with --from")

func backfillTrigger(n entity[api.Trigger]) verb {
	return verb{
		name: "backfill", changesMany: true, usage: "run the occurrences of a past time, oldest first, one at a time", argument: n.argument, example: n.example("backfill"),
		notes: "Times without an offset are local to the trigger. Both ends are inclusive.",
		flags: []cli.Flag{
			textFlag("from", "the first `TIME` or date, or a duration ago such as 30d"),
			textFlag("to", "the last `TIME`, or a duration ago; a date counts to its end (default: now)"),
			boolFlag("dry-run", "only count the occurrences"),
			boolFlag("if-missed", "only if run failures still has this --from and --to as a remedy"),
			boolFlag("cancel", "end the backfill that is under way"),
			boolFlag("wait", "show the progress until it has ended; alone, of the backfill that is under way"),
		},
		do: backfill,
	}
}

func backfill(ctx context.Context, s *session) (err error) {
	in := api.TriggerBackfill{From: s.line.time("from"), To: s.line.time("to"), DryRun: s.line.flags.Bool("dry-run"), Cancel: s.line.flags.Bool("cancel")}
	in.IfMissed = s.line.flags.Bool("if-missed")
	wait, ranged := s.line.flags.Bool("wait"), in.From != "" || in.To != ""
	switch {
	case in.Cancel && (ranged || in.DryRun || wait):
		return usagef("--cancel takes no other flag: see belfry trigger backfill --help")
	case in.DryRun && wait:
		return usagef("--dry-run starts nothing to wait for: leave out --wait")
	case !in.Cancel && in.From == "" && (ranged || !wait):
		return usagef("backfill needs --from: see belfry trigger backfill --help")
	}
	if in.ID, err = s.conn.id(ctx, "trigger", s.line.arg()); err != nil {
		return err
	}
	if in.Cancel { // the answer to a cancel does not say whether the trigger was the right one
		raw, _ := s.conn.ask(ctx, "trigger", "get", api.Get{ID: in.ID, Strong: true})
		if t, err := decode[api.Trigger](raw); err == nil && t.Backfill == nil {
			return errNoBackfill
		}
	}
	switch {
	case !wait:
		return askAndPrint(ctx, s, "trigger", "backfill", in, func(b api.Backfilled) error { return printBackfilled(s, in, b) })
	case ranged:
		if _, err := s.conn.ask(ctx, "trigger", "backfill", in); err != nil {
			return err
		}
	}
	return awaitBackfill(ctx, s, in.ID)
}

func printBackfilled(s *session, in api.TriggerBackfill, b api.Backfilled) error {
	switch {
	case in.Cancel: // the answer is the same if it had ended before
		return s.term.print("the backfill starts no more runs\n")
	case b.Count == 0:
		return s.term.print("no occurrences in that time\n")
	case in.DryRun:
		return s.term.print("would run ", occurrences(b), "\n")
	}
	defer s.term.note("to see its progress: belfry trigger backfill %s --wait", shellWord(s.line.arg()))
	return s.term.print("runs ", occurrences(b), "\n")
}

// awaitBackfill shows the progress of a trigger's backfill until it has ended. If a run failed or was canceled, or it ended early, that is an error.
func awaitBackfill(ctx context.Context, s *session, id string) error {
	var b *api.Backfill
	notes := waitNotes{term: s.term}
	raw, err := poll(ctx, s, "trigger", backfillPoll, func(int) any { return api.Get{ID: id} }, func(t api.Trigger) bool {
		stands := b != nil && t.Backfill != nil && *b == *t.Backfill
		if b = t.Backfill; stands {
			notes.seeBackfill(ctx, s.conn, t)
		}
		if b != nil {
			s.term.progress("%s", backfillCounts(b))
		}
		return b == nil || b.Finished != 0
	})
	s.term.endProgress()
	name := shellWord(s.line.arg())
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("interrupted: the backfill goes on, belfry trigger backfill %s --cancel ends it", name)
	case err != nil:
		return err
	case b == nil:
		return errNoBackfill
	}
	err = printAnswer(s, raw, func(api.Trigger) error { return s.term.print(backfillInWords(b), "\n") })
	switch {
	case b.Reason != "":
		return fmt.Errorf("the backfill has ended early: %s", b.Reason)
	case b.Failed > 0:
		return fmt.Errorf("%s failed: see belfry run list --trigger %s --status failed", countOf(b.Failed, "run"), name)
	case b.Canceled > 0:
		return fmt.Errorf("%s did not complete: see belfry run list --trigger %s --status canceled", countOf(b.Canceled, "run"), name)
	}
	return err
}

// seeBackfill says why a backfill has made no progress.
func (n *waitNotes) seeBackfill(ctx context.Context, conn *connection, t api.Trigger) {
	switch b := t.Backfill; {
	case b.Started > b.Ended:
		n.askHeld(ctx, conn, b.Run)
	case !bool(t.Active) && n.held != api.HeldPaused:
		n.held = api.HeldPaused
		n.term.note("the backfill waits, as its trigger is paused")
	}
}

func occurrences(b api.Backfilled) string {
	return fmt.Sprintf("%s from %s to %s", countOf(b.Count, "occurrence"), formatTime(b.First), formatTime(b.Last))
}

func backfillCounts(b *api.Backfill) string {
	counts := fmt.Sprintf("%d of %d ended, %d failed", b.Ended, b.Count, b.Failed)
	if b.Canceled > 0 {
		counts += fmt.Sprintf(", %d canceled", b.Canceled)
	}
	return counts
}

func backfillInWords(b *api.Backfill) string {
	state := "under way"
	if b.Finished != 0 {
		state = cmp.Or(printable(b.Reason), "finished")
	}
	return fmt.Sprintf("%s to %s: %s (%s)", formatTime(b.First), formatTime(b.Last), backfillCounts(b), state)
}
