package cli

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

// runStats is run stats: a row for each step with runs, and all of them in one sentence.
func runStats() verb {
	columns := []column[api.StatsStep]{
		{"FROM", func(s api.StatsStep) string { return formatTime(s.From) }},
		{"RUNS", func(s api.StatsStep) string { return strconv.Itoa(s.Completed + s.Failed) }},
		{"FAILED", func(s api.StatsStep) string { return strconv.Itoa(s.Failed) }},
		{"TYPICAL", func(s api.StatsStep) string { return formatTook(s.TypicalMS) }},
		{"SLOWEST", func(s api.StatsStep) string { return formatTook(s.SlowestMS) }},
	}
	return verb{
		name: "stats", usage: "show how often runs succeed and how long they take; canceled runs, repetitions and tries do not count",
		example: "belfry run stats --trigger 'Weekly Report'\nbelfry run stats --function hello --since 12h",
		flags: []cli.Flag{
			textFlag("trigger", "of the trigger `NAME_OR_ID`"),
			textFlag("function", "of the function `NAME_OR_ID`"),
			textFlag("since", "runs that ended since `TIME`, or a duration ago such as 12h (default: 30 days)"),
		},
		do: func(ctx context.Context, s *session) error {
			in := api.Stats{Trigger: s.line.flags.String("trigger"), Function: s.line.ref("function"), Since: s.line.time("since")}
			return askAndPrint(ctx, s, "run", "stats", in, func(view api.StatsView) error {
				if view.HistorySince != 0 {
					defer s.term.note("history begins at %s: runs that were created before do not count", formatTime(view.HistorySince))
				}
				all := view.Completed + view.Failed
				if all == 0 {
					s.term.note("no run that was created since %s has ended", formatTime(view.Since))
					return nil
				}
				err := s.term.print(table(columns, view.Steps, true))
				said := fmt.Sprintf("%d of %d runs succeeded since %s", view.Completed, all, formatTime(view.Since))
				if view.SlowestRun != "" {
					said += fmt.Sprintf("; half of them took up to %s, and the slowest %s: %s", formatTook(view.TypicalMS), formatTook(view.SlowestMS), view.SlowestRun)
				}
				s.term.note("%s", said)
				return err
			})
		},
	}
}

// formatTook formats how long a run took; "" if no code ran.
func formatTook(ms int64) string {
	if ms == 0 {
		return ""
	}
	return formatSpan(time.Duration(ms) * time.Millisecond)
}
