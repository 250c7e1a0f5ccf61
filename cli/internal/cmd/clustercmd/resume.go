package clustercmd

import (
	"context"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func resumeCommand() cmdkit.Command {
	var in api.ClusterResume
	return cmdkit.Command{
		Name: "resume", Usage: "end recovery mode after a restore, and run or skip overdue work",
		Example: "belfry cluster resume --overdue skip",
		Flags: bind.Flags{
			bind.String(&in.Overdue, "overdue", "the `CHOICE` for overdue work: run it, although it may have run before, or skip it (required)"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if in.Overdue == "" {
				return input.Usagef("--overdue is missing: give run or skip; belfry cluster status shows what is overdue")
			}

			return cmdkit.AskAndPrint(ctx, s, "cluster", "resume", in, func(r api.Resumed) error { return s.Term.Print(resumedText(r)) })
		},
	}
}

func resumedText(r api.Resumed) string {
	runs, triggers := "start now", "catch up as after a long stop"
	if r.Overdue == eventlog.OverdueSkip {
		runs, triggers = "are canceled", "skip what they missed"
	}

	waiting := ""
	if r.Waiting > 0 {
		waiting = fmt.Sprintf("  of these, runs whose wait was over or whose call was overdue: %d\n", r.Waiting)
	}

	text := fmt.Sprintf("Belfry has resumed\noverdue items and runs %s: %d\n%soverdue triggers %s: %d\n", runs, r.Runs, waiting, triggers, r.Triggers)
	if r.Backfills > 0 {
		text += fmt.Sprintf("backfills have ended early: %d; see belfry run failures\n", r.Backfills)
	}
	return text
}

// restoreRows are the rows of cluster status about the last backup and the hold.
func restoreRows(status api.ClusterStatus, now time.Time) [][]string {
	last := "never"
	if at := status.LastBackup; at != 0 {
		last = fmt.Sprintf("%s (%s ago)", render.Time(at), render.Span(max(0, now.Sub(at.Std()))))
	}
	rows := [][]string{{"backup", "last", last}}
	if hold := status.Hold; hold != nil {
		rows = append(rows, []string{"overdue", "items and runs", fmt.Sprint(hold.Runs)}, []string{"", "triggers", fmt.Sprint(hold.Triggers)})
		rows = append(rows, overdueWaitRows(hold.Waiting)...)
		rows = append(rows, overdueBackfillRows(hold.Backfills)...)
	}
	return rows
}

func overdueWaitRows(waits *api.OverdueWaits) [][]string {
	if waits == nil {
		return nil
	}

	rows := [][]string{{"", "runs whose wait or call is overdue", fmt.Sprint(waits.Count)}}
	for _, run := range waits.Runs {
		rows = append(rows, []string{"", "", run})
	}
	if more := waits.Count - len(waits.Runs); more > 0 {
		rows = append(rows, []string{"", "", fmt.Sprintf("and %d more: see belfry run list --status Queued", more)})
	}
	return rows
}

func overdueBackfillRows(backfills *api.OverdueBackfills) [][]string {
	if backfills == nil {
		return nil
	}

	rows := [][]string{{"", "backfills that skip would end", fmt.Sprint(backfills.Count)}}
	for _, t := range backfills.Triggers {
		rows = append(rows, []string{"", "", t.Name})
	}
	if more := backfills.Count - len(backfills.Triggers); more > 0 {
		rows = append(rows, []string{"", "", fmt.Sprintf("and %d more", more)})
	}
	return rows
}
