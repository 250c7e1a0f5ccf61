package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

// erasurePoll is how often history cut asks for the progress. No event tells what a member's files hold.
const erasurePoll = 500 * time.Millisecond

func eraseVerb() verb {
	return verb{
		name: "cut", usage: "erase all history so far, of all users, from the files of all members",
		notes: `Ended runs go with their data, keys, results and output, and so do old events and old versions of code.
Functions, triggers, rules, users, and all that waits or runs stay. Backups are not changed.
The cut comes after ten minutes, since a repeated request is answered from history. Ctrl-C does not stop it.`,
		example: "belfry history cut --now\nbelfry history cut --now --yes --no-wait",
		flags: []cli.Flag{
			boolFlag("now", "erase all history up to now (required)"),
			boolFlag("yes", "do not ask for confirmation", "y"),
			boolFlag("no-wait", "return when the request is stored; belfry history shows the progress"),
		},
		do: eraseHistory,
	}
}

func eraseHistory(ctx context.Context, s *session) error {
	if !s.line.flags.Bool("now") {
		return usagef("cut needs --now, which erases all history so far: to delete only old history, use belfry history set")
	}
	if !s.line.flags.Bool("yes") {
		warnings := []string{
			"this erases everybody's history: all ended runs with their data, results and output, and all events so far",
			"afterwards the ids of ended items and of messages are free: an import or a delivery that is repeated runs again",
			"functions, triggers, rules, users, and all that waits or runs stay; backups are not changed",
		}
		if err := confirmLoss(ctx, s.term, warnings, "erase all history?"); err != nil {
			return err
		}
	}
	raw, err := s.conn.ask(ctx, "history", "cut", struct{}{})
	if err != nil {
		return err
	}
	asked, err := decode[api.HistoryErasing](raw)
	if err != nil {
		return err
	}
	s.term.note("the erasure of everybody's history is stored; the cut waits ten minutes, since repeated requests are answered from history")
	if s.line.flags.Bool("no-wait") {
		return printAnswer(s, raw, func(api.HistoryErasing) error { return s.term.print("belfry history shows the progress\n") })
	}
	erasure, err := awaitErasure(ctx, s, asked.Seq)
	switch {
	case ctx.Err() != nil:
		return errors.New("interrupted, but the erasure goes on: belfry history shows its progress")
	case err != nil:
		return fmt.Errorf("%w; the erasure goes on: belfry history shows its progress", err)
	case s.line.json():
		return s.term.printAsJSON(erasure)
	case erasure.Unchecked:
		return s.term.print("history is erased on all members; the files of your NATS servers may still have it, and backups do\n")
	}
	return s.term.print("history is erased on all members; backups and copies of data directories still have it\n")
}

// awaitErasure returns when all members have erased what came before a request. It outlasts restarts and failovers.
func awaitErasure(ctx context.Context, s *session, seq uint64) (*api.Erasure, error) {
	defer s.term.endProgress()
	said := map[string]bool{}
	sayOnce := func(line string) {
		if !said[line] {
			said[line] = true
			s.term.endProgress()
			s.term.note("%s", line)
		}
	}
	for {
		status, err := askStatus(ctx, s)
		switch e := status.History.Erasure; {
		case api.Is(err, api.Unavailable), api.Is(err, api.Timeout):
			sayOnce("Belfry does not answer; still waiting")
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
			s.term.progress("%s", erasureInWords(e, s.term.now()))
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
		return "history is cut in " + formatSpan(left)
	case e.CutAt != 0:
		return "history is being cut"
	case len(e.Pending) > 0:
		return "history is cut; still in the files of " + strings.Join(e.Pending, ", ")
	case e.Unchecked:
		return "done on all members; Belfry cannot check the files of your NATS servers"
	}
	return "done on all members"
}
