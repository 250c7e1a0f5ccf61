package cli

import (
	"context"
	"strconv"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

// runTimeline is run timeline. The numbers of a row are sums over its steps.
func runTimeline() verb {
	columns := []column[api.TimelineRow]{
		{"NAME", func(r api.TimelineRow) string {
			if r.Trigger.ID != "" {
				return target(r.Trigger, r.Trigger)
			}
			return target(r.Function, r.Automation)
		}},
		{"ENDED", func(r api.TimelineRow) string { return sum(r.Past, func(p api.TimelineRuns) int { return p.Count }) }},
		{"FAILED", func(r api.TimelineRow) string { return sum(r.Past, func(p api.TimelineRuns) int { return p.Failed }) }},
		{"RUNNING", func(r api.TimelineRow) string { return strconv.Itoa(len(r.Running)) }},
		{"DUE", func(r api.TimelineRow) string {
			return sum(r.Future, func(f api.TimelineStarts) int { return f.Count })
		}},
		{"NEXT", func(r api.TimelineRow) string { return formatTime(r.Next) }},
	}
	return verb{
		name: "timeline", usage: "show what ran, runs and will run, by trigger and function",
		example: "belfry run timeline\nbelfry run timeline --since 1d --until +1d --function hello",
		flags: []cli.Flag{
			textFlag("trigger", "of the trigger `NAME_OR_ID`"),
			textFlag("function", "of the function `NAME_OR_ID`"),
			textFlag("since", "runs created since `TIME`, or a duration ago such as 12h (default: 6h)"),
			textFlag("until", "starts before `TIME`, or within a duration such as +12h (default: +6h)"),
			intFlag("rows", "at most `N` rows, up to 50", "30"),
		},
		do: func(ctx context.Context, s *session) error {
			return askAndPrint(ctx, s, "run", "timeline", api.Timeline{
				Since: s.line.time("since"), Until: s.line.time("until"), Rows: s.line.number("rows"), Trigger: s.line.flags.String("trigger"), Function: s.line.ref("function"),
			}, func(view api.TimelineView) error {
				defer s.term.noteHistory(view.HistorySince)
				var err error
				if len(view.Rows) > 0 {
					err = s.term.print(table(columns, view.Rows, true))
				}
				if view.More > 0 {
					s.term.note("there are %d more rows: add --rows, --trigger or --function", view.More)
				}
				s.term.note("%d runs ended, %d of them failed; %d are running, %d are due", view.Ended, view.Failed, view.Running, view.Due)
				return err
			})
		},
	}
}

func sum[T any](list []T, of func(T) int) string {
	n := 0
	for _, one := range list {
		n += of(one)
	}
	return strconv.Itoa(n)
}

// recentRuns is run recent, for one trigger. Services ask for many at once.
func recentRuns() verb {
	return verb{
		name: "recent", usage: "show how the last runs of a trigger ended", argument: "NAME_OR_ID",
		example: "belfry run recent 'Weekly Report'",
		flags:   []cli.Flag{intFlag("limit", "at most `N` runs, up to 50", "12")},
		do: func(ctx context.Context, s *session) error {
			id, err := s.conn.id(ctx, "trigger", s.line.arg())
			if err != nil {
				return err
			}
			in := api.Recent{Triggers: []string{id}, Limit: s.line.number("limit")}
			return askAndPrint(ctx, s, "run", "recent", in, func(answer api.RecentRuns) error {
				defer s.term.noteHistory(answer.HistorySince)
				if len(answer.Recent[id]) == 0 {
					s.term.note("no runs")
					return nil
				}
				return s.term.print(table([]column[api.LastRun]{
					{"ID", func(r api.LastRun) string { return r.ID }},
					{"STATUS", func(r api.LastRun) string { return string(r.Status) }},
					{"SCHEDULED", func(r api.LastRun) string { return formatTime(r.ScheduledFor) }},
				}, answer.Recent[id], true))
			})
		},
	}
}
