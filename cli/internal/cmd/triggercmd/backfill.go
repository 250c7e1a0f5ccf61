package triggercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// backfillPoll is how often --wait asks for the progress.
const backfillPoll = 500 * time.Millisecond

var errNoBackfill = errors.New("the schedule has no backfill: start one with --from")

type backfillOptions struct {
	request api.TriggerBackfill
	wait    bool
}

func backfillTrigger(n crud.Entity[api.Trigger]) cmdkit.Command {
	var opts backfillOptions
	in := &opts.request
	return cmdkit.Command{
		Name: "backfill", ChangesMany: true, Usage: "run a schedule for the due times of a past period, oldest first, one at a time", Argument: n.Argument, Example: n.Example("backfill"),
		Notes: "It leaves out the due times that are done, may be done, are open or are waived. Times without an offset are in the schedule's time zone. Both ends are inclusive.",
		Flags: bind.Flags{
			bind.Time(&in.From, "from", "the first `TIME` or date, or a duration ago such as 30d"),
			bind.Time(&in.To, "to", "the last `TIME`, or a duration ago; a date includes that whole day (default: now)"),
			bind.Bool(&in.Missing, "missing", "only the due times that trigger ledger shows as missing"),
			bind.Bool(&in.Repeat, "repeat", "also run the times whose work is done or may be done; with --missing, only the latter"),
			bind.Bool(&in.IgnoreOtherRuns, "ignore-other-runs", "with --missing: the same as --repeat"),
			bind.Bool(&in.Restart, "restart", "run each time from its beginning, without its finished steps"),
			bind.Bool(&in.DryRun, "dry-run", "only count the due times"),
			bind.Bool(&in.IfMissed, "if-missed", "start only if --from and --to still name the expired times, or the rest of an ended backfill"),
			bind.Bool(&in.Cancel, "cancel", "cancel the backfill that is in progress"),
			bind.Bool(&opts.wait, "wait", "show the progress until the backfill has ended; without other flags, wait for the backfill in progress"),
		},
		Run: opts.run,
	}
}

func (o *backfillOptions) run(ctx context.Context, s *cmdkit.Session) (err error) {
	in := o.request
	ranged := in.From != "" || in.To != "" || in.Missing || in.IgnoreOtherRuns || in.Restart || in.Repeat
	switch {
	case in.Cancel && (ranged || in.DryRun || o.wait):
		return input.Usagef("--cancel takes no other flag: see belfry trigger backfill --help")
	case in.DryRun && o.wait:
		return input.Usagef("--dry-run starts nothing to wait for: leave out --wait")
	case !in.Cancel && in.From == "" && (ranged || !o.wait):
		return input.Usagef("backfill needs --from: see belfry trigger backfill --help")
	}

	in.ID, err = s.Conn.Target(ctx, "trigger", s.Arg())
	if err != nil {
		return err
	}

	if in.Cancel { // the response to a cancel does not say whether the trigger was the right one
		raw, _ := s.Conn.Ask(ctx, "trigger", "get", api.Get{ID: in.ID, Strong: true})
		if t, err := render.Decode[api.Trigger](raw); err == nil && t.Backfill == nil {
			return errNoBackfill
		}
	}

	switch {
	case !o.wait:
		err := cmdkit.AskAndPrint(ctx, s, "trigger", "backfill", in, func(b api.Backfilled) error { return printBackfilled(s, in, b) })
		return explainRefusal(ctx, s, in, err)
	case ranged:
		raw, err := s.Conn.Ask(ctx, "trigger", "backfill", in)
		if err != nil {
			return explainRefusal(ctx, s, in, err)
		}

		started, err := render.Decode[api.Backfilled](raw)
		if err != nil || started.Count == 0 { // waiting would report an earlier backfill
			return cmdkit.PrintResponse(s, raw, func(b api.Backfilled) error { return printBackfilled(s, in, b) })
		}

		noteBackfilled(s, in, started)
	}
	return awaitBackfill(ctx, s, in.ID)
}

// explainRefusal lists all the work that a confirmation would cover, and names the flag for it. Other errors stay as they are.
func explainRefusal(ctx context.Context, s *cmdkit.Session, in api.TriggerBackfill, refusal error) error {
	if !api.Is(refusal, api.Conflict) || api.FieldOf(refusal) != "ignore_other_runs" {
		return cmdkit.RerunError(refusal)
	}

	in.DryRun = true
	raw, _ := s.Conn.Ask(ctx, "trigger", "backfill", in) // the refusal names the first runs itself
	if plan, err := render.Decode[api.Backfilled](raw); err == nil && plan.Doubts != nil && !s.JSON {
		cmdkit.NoteWarnings(s, describe.Doubts(plan.Doubts))
		s.Term.Note("if a time is done: belfry trigger settle %s --time TIME, with --run RUN or --waive REASON", render.ShellWord(s.Arg()))
	}
	return cmdkit.RerunError(refusal)
}

func noteBackfilled(s *cmdkit.Session, in api.TriggerBackfill, b api.Backfilled) {
	note := b.Note
	if in.Missing { // its note names only the first doubts
		note = cmp.Or(describe.Doubts(b.Doubts), note)
	}

	cmdkit.NoteWarnings(s, note)
	if b.Continued > 0 {
		s.Term.Note("the finished steps of %s are kept; if their results cause the failure, add --restart", render.Count(b.Continued, "due time"))
	}
}

func printBackfilled(s *cmdkit.Session, in api.TriggerBackfill, b api.Backfilled) error {
	switch {
	case in.Cancel: // the response is the same if it had ended before
		return s.Term.Print("the backfill starts no more runs\n")
	case b.Count == 0 && in.Missing:
		return s.Term.Print("nothing is missing in that period\n")
	case b.Count == 0 && b.LeftOut > 0:
		defer noteBackfilled(s, in, b)
		return s.Term.Print("no due time in that period gets a run\n")
	case b.Count == 0:
		return s.Term.Print("no due times in that period\n")
	case in.DryRun:
		defer noteBackfilled(s, in, b)
		return s.Term.Print("would run ", occurrences(b), "\n")
	}
	defer s.Term.Note("to see its progress: belfry trigger backfill %s --wait", render.ShellWord(s.Arg()))
	defer noteBackfilled(s, in, b)
	return s.Term.Print("runs ", occurrences(b), "\n")
}

// awaitBackfill shows the progress of a trigger's backfill until it has ended. If a run failed or was canceled, or it ended early, that is an error.
func awaitBackfill(ctx context.Context, s *cmdkit.Session, id string) error {
	var b *api.Backfill
	notes := runwait.Notes{Term: s.Term}
	bar := runwait.NewBar(s)
	raw, err := runwait.Poll(ctx, s, "trigger", backfillPoll, api.Get{ID: id}, func(t api.Trigger) bool {
		stands := b != nil && t.Backfill != nil && *b == *t.Backfill
		b = t.Backfill

		var ofRun *eventlog.Progress
		if stands {
			ofRun = notes.SeeBackfill(ctx, s.Conn, t)
		}
		if b != nil {
			s.Term.Progress("%s", backfillCounts(b))
			bar.Label = backfillCounts(b) + "; "
			bar.Show(ofRun, false)
		}
		return b == nil || b.Finished != 0
	})
	s.Term.EndProgress()
	name := render.ShellWord(s.Arg())
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("interrupted: the backfill continues, belfry trigger backfill %s --cancel ends it", name)
	case err != nil:
		return err
	case b == nil:
		return errNoBackfill
	}
	err = cmdkit.PrintResponse(s, raw, func(api.Trigger) error { return s.Term.Print(backfillInWords(b), "\n") })
	switch {
	case b.Reason != "":
		return fmt.Errorf("the backfill has ended early: %s", b.Reason)
	case b.Failed > 0:
		return fmt.Errorf("%s failed: see belfry run list --trigger %s --status failed", render.Count(b.Failed, "run"), name)
	case b.Canceled > 0:
		return fmt.Errorf("%s did not complete: see belfry run list --trigger %s --status canceled", render.Count(b.Canceled, "run"), name)
	}
	return err
}

func occurrences(b api.Backfilled) string {
	return fmt.Sprintf("%s from %s to %s", render.Count(b.Count, "occurrence"), render.Time(b.First), render.Time(b.Last))
}

func backfillCounts(b *api.Backfill) string {
	counts := fmt.Sprintf("%d of %d ended, %d failed", b.Ended, b.Count, b.Failed)
	if b.Canceled > 0 {
		counts += fmt.Sprintf(", %d canceled", b.Canceled)
	}
	if b.Skipped > 0 {
		counts += fmt.Sprintf(", %d left out", b.Skipped)
	}
	return counts
}

func backfillInWords(b *api.Backfill) string {
	state := "under way"
	if b.Finished != 0 {
		state = cmp.Or(render.Printable(b.Reason), "finished")
	}
	return fmt.Sprintf("%s to %s: %s (%s)", render.Time(b.First), render.Time(b.Last), backfillCounts(b), state)
}
