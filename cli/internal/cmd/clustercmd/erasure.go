package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// erasurePoll is how often history cut asks for the progress. No event tells what a member's files hold.
const erasurePoll = 500 * time.Millisecond

type eraseOptions struct {
	now    bool
	yes    bool
	noWait bool
}

func eraseCommand() cmdkit.Command {
	var opts eraseOptions
	return cmdkit.Command{
		Name: "cut", Usage: "erase all history so far, of all users, from the files of all members",
		Notes: `This deletes finished runs with their data, keys, results, files and output, as well as old events and old versions of code.
Functions, schedules, rules, users, and unfinished items and runs stay. Backups are not changed.
The erasure starts after ten minutes, because Belfry needs history to recognize duplicate requests. Ctrl-C does not stop it.`,
		Example: "belfry history cut --now\nbelfry history cut --now --yes --no-wait",
		Flags: bind.Flags{
			bind.Bool(&opts.now, "now", "erase all history up to now (required)"),
			bind.Yes(&opts.yes),
			bind.Bool(&opts.noWait, "no-wait", "return when the request is stored; belfry history shows the progress"),
		},
		Run: opts.run,
	}
}

func (o *eraseOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if !o.now {
		return input.Usagef("cut needs --now, which erases all history so far: to delete only old history, use belfry history set")
	}

	if !o.yes {
		warnings := []string{
			"this erases the history of all users: all finished runs with their data, results and output, and all events so far",
			"afterwards Belfry no longer knows the ids of finished items and of messages: a duplicate import or delivery runs again",
			"functions, schedules, rules, users, and unfinished items and runs stay; backups are not changed",
		}
		if err := confirmLoss(ctx, s.Term, warnings, "erase all history?"); err != nil {
			return err
		}
	}

	raw, err := s.Conn.Ask(ctx, "history", "cut", struct{}{})
	if err != nil {
		return err
	}
	asked, err := render.Decode[api.HistoryErasing](raw)
	if err != nil {
		return err
	}

	s.Term.Note("the request to erase all history is stored; the erasure starts in ten minutes, because Belfry needs history to recognize duplicate requests")
	if o.noWait {
		return cmdkit.PrintResponse(s, raw, func(api.HistoryErasing) error { return s.Term.Print("belfry history shows the progress\n") })
	}

	erasure, err := awaitErasure(ctx, s, asked.Seq)
	switch {
	case ctx.Err() != nil:
		return errors.New("interrupted, but the erasure continues: belfry history shows its progress")
	case err != nil:
		return fmt.Errorf("%w; the erasure continues: belfry history shows its progress", err)
	case s.JSON:
		return s.Term.PrintAsJSON(erasure)
	case erasure.Unchecked:
		return s.Term.Print("history is erased on all members; the files of your NATS servers may still have it, and backups still have it\n")
	}
	return s.Term.Print("history is erased on all members; backups and copies of data directories still have it\n")
}

// awaitErasure returns when all members have erased what came before a request. It outlasts restarts and failovers.
func awaitErasure(ctx context.Context, s *cmdkit.Session, seq uint64) (*api.Erasure, error) {
	defer s.Term.EndProgress()
	said := map[string]bool{}
	sayOnce := func(line string) {
		if !said[line] {
			said[line] = true
			s.Term.EndProgress()
			s.Term.Note("%s", line)
		}
	}
	for {
		status, err := askStatus(ctx, s)
		switch e := status.History.Erasure; {
		case api.Is(err, api.Unavailable), api.Is(err, api.Timeout):
			sayOnce("Belfry does not respond; still waiting")
		case err != nil:
			return nil, err
		case e != nil && e.Seq >= seq: // a later erasure includes this one
			for _, member := range e.Done {
				sayOnce(member + " is done")
			}
			if e.CutAt == 0 && len(e.Pending) == 0 {
				return e, nil
			}
			if len(status.Problems) > 0 {
				sayOnce("the cluster has a problem, which may delay the erasure: see belfry cluster status")
			}
			s.Term.Progress("%s", erasureInWords(e, s.Term.Now()))
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(erasurePoll):
		}
	}
}

func erasureInWords(e *api.Erasure, now time.Time) string {
	switch left := e.CutAt.Std().Sub(now).Round(time.Second); {
	case e.CutAt != 0 && left > 0:
		return "history will be pruned in " + render.Span(left)
	case e.CutAt != 0:
		return "history is being pruned"
	case len(e.Pending) > 0:
		return "history is pruned; still in the files of " + strings.Join(e.Pending, ", ")
	case e.Unchecked:
		return "done on all members; Belfry cannot check the files of your NATS servers"
	}
	return "done on all members"
}
