package functioncmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// functionHealth is function health: a row for each function with runs, the highest failure rate first.
func functionHealth() cmdkit.Command {
	var in api.HealthInput
	return cmdkit.Command{
		Name: "health", Usage: "compare the runs, failure rate, median and p95 of each function with the period before",
		Example: "belfry function health\nbelfry function health --since 7d",
		Flags: bind.Flags{
			bind.Time(&in.Since, "since", "begin the period at `TIME`, or a duration ago such as 7d (default: 24h)"),
			bind.String(&in.Cursor, "cursor", "continue at the `CURSOR` of an earlier response"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "function", "health", in, func(view api.HealthView) error { return printHealth(s, view) })
		},
	}
}

func printHealth(s *cmdkit.Session, view api.HealthView) error {
	if len(view.Functions) == 0 {
		s.Term.Note("no run of a function has ended since %s", render.Time(view.Since))
		return nil
	}

	slices.SortFunc(view.Functions, func(a, b api.HealthRow) int {
		return cmp.Or(cmp.Compare(failedPercent(b.Current), failedPercent(a.Current)), cmp.Compare(a.Function.Name, b.Function.Name))
	})
	err := s.Term.Print(render.Table([]render.Column[api.HealthRow]{
		{Head: "FUNCTION", Cell: func(h api.HealthRow) string { return render.Printable(h.Function.Name) }},
		healthColumn("RUNS", func(sum api.HealthSum) string { return strconv.Itoa(sum.Runs) }),
		healthColumn("FAILED", formatFailed),
		healthColumn("MEDIAN", func(sum api.HealthSum) string { return formatMillis(sum.MedianMS) }),
		healthColumn("P95", func(sum api.HealthSum) string { return formatMillis(sum.P95MS) }),
	}, view.Functions, true))

	if view.PreviousSince == 0 {
		s.Term.Note("these runs ended since %s; history is too short to compare them with the period before", render.Time(view.Since))
	} else {
		s.Term.Note("these runs ended since %s; the period before is in parentheses", render.Time(view.Since))
	}
	if view.Next != "" {
		s.Term.Note("there are more functions: add --cursor %s", view.Next)
	}
	return err
}

func healthColumn(head string, format func(api.HealthSum) string) render.Column[api.HealthRow] {
	return render.Column[api.HealthRow]{Head: head, Cell: func(h api.HealthRow) string {
		if h.Previous == nil {
			return format(h.Current)
		}
		return fmt.Sprintf("%s (%s)", format(h.Current), format(*h.Previous))
	}}
}

func failedPercent(sum api.HealthSum) float64 {
	return 100 * float64(sum.Failed) / float64(max(sum.Runs, 1))
}

// formatFailed says 0% only if no run failed, and 100% only if all did.
func formatFailed(sum api.HealthSum) string {
	percent := failedPercent(sum)

	switch {
	case sum.Runs == 0:
		return "-"
	case sum.Failed == 0 || sum.Failed == sum.Runs:
		return fmt.Sprintf("%.0f%%", percent)
	case percent < 0.1:
		return "<0.1%"
	}
	return fmt.Sprintf("%.1f%%", min(percent, 99.9))
}

func formatMillis(ms int64) string {
	if ms == 0 {
		return "-"
	}
	return render.Span(time.Duration(ms) * time.Millisecond)
}
