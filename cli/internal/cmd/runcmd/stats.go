package runcmd

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// runStats is run stats: a row for each step with runs, and all of them in one sentence.
func runStats() cmdkit.Command {
	var in api.Stats
	return cmdkit.Command{
		Name: "stats", Usage: "show how often runs succeed and how long they take; canceled runs, reruns and test runs do not count",
		Example: "belfry run stats --trigger 'Weekly Report'\nbelfry run stats --function hello --since 12h",
		Flags: bind.Flags{
			bind.String(&in.Trigger, "trigger", "only runs of the schedule `NAME_OR_ID`"),
			crud.FunctionFilter(&in.Function),
			bind.Time(&in.Since, "since", "only runs that ended since `TIME`, or a duration ago such as 12h (default: 30 days)"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "run", "stats", in, func(view api.StatsView) error { return printStats(s, view) })
		},
	}
}

func printStats(s *cmdkit.Session, view api.StatsView) error {
	columns := []render.Column[api.StatsStep]{
		{Head: "FROM", Cell: func(s api.StatsStep) string { return render.Time(s.From) }},
		{Head: "RUNS", Cell: func(s api.StatsStep) string { return strconv.Itoa(s.Completed + s.Failed) }},
		{Head: "FAILED", Cell: func(s api.StatsStep) string { return strconv.Itoa(s.Failed) }},
		{Head: "TYPICAL", Cell: func(s api.StatsStep) string { return formatTook(s.TypicalMS) }},
		{Head: "SLOWEST", Cell: func(s api.StatsStep) string { return formatTook(s.SlowestMS) }},
	}

	if view.HistorySince != 0 {
		defer s.Term.Note("history begins at %s: runs that were created before do not count", render.Time(view.HistorySince))
	}

	all := view.Completed + view.Failed
	if all == 0 {
		s.Term.Note("no run that was created since %s has ended", render.Time(view.Since))
		return nil
	}

	err := s.Term.Print(render.Table(columns, view.Steps, true))
	said := fmt.Sprintf("%d of %d runs succeeded since %s", view.Completed, all, render.Time(view.Since))
	if view.SlowestRun != "" {
		said += fmt.Sprintf("; half of them took up to %s, and the slowest %s: %s", formatTook(view.TypicalMS), formatTook(view.SlowestMS), view.SlowestRun)
	}

	s.Term.Note("%s", said)
	return err
}

// formatTook formats how long a run took; "" if no code ran.
func formatTook(ms int64) string {
	if ms == 0 {
		return ""
	}
	return render.Span(time.Duration(ms) * time.Millisecond)
}
