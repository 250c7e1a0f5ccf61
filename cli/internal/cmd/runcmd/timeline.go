package runcmd

import (
	"cmp"
	"context"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// runTimeline is run timeline. The numbers of a row are sums over its steps.
func runTimeline() cmdkit.Command {
	var in api.Timeline
	return cmdkit.Command{
		Name: "timeline", Usage: "show past, current, late and upcoming runs, by schedule and function",
		Example: "belfry run timeline\nbelfry run timeline --since 1d --until +1d --function hello",
		Flags: bind.Flags{
			bind.String(&in.Trigger, "trigger", "only runs of the schedule `NAME_OR_ID`"),
			crud.FunctionFilter(&in.Function),
			bind.Time(&in.Since, "since", "show runs created since `TIME`, or a duration ago such as 12h (default: 6h)"),
			bind.Time(&in.Until, "until", "show runs due before `TIME`, or within a duration such as +12h (default: +6h)"),
			bind.OptionalInt(&in.Rows, "rows", "at most `N` rows, up to 50").DefaultText("30"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "run", "timeline", in, func(view api.TimelineView) error { return printTimeline(s, view) })
		},
	}
}

func printTimeline(s *cmdkit.Session, view api.TimelineView) error {
	columns := []render.Column[api.TimelineRow]{
		{Head: "NAME", Cell: func(r api.TimelineRow) string {
			if r.TriggerKey != "" {
				return r.Trigger.Name + " (" + r.TriggerKey + ")"
			}
			if r.Trigger.ID != "" {
				return render.NameOrID(r.Trigger)
			}
			return describe.Target(r.Function, r.Automation)
		}},
		{Head: "ENDED", Cell: func(r api.TimelineRow) string { return sum(r.Past, func(p api.TimelineRuns) int { return p.Count }) }},
		{Head: "FAILED", Cell: func(r api.TimelineRow) string { return sum(r.Past, func(p api.TimelineRuns) int { return p.Failed }) }},
		{Head: "RUNNING", Cell: func(r api.TimelineRow) string { return strconv.Itoa(len(r.Running)) }},
	}
	columns = append(columns, futureColumns(view.Now)...)

	defer s.Term.NoteHistory(view.HistorySince)
	var err error
	if len(view.Rows) > 0 {
		err = s.Term.Print(render.Table(columns, view.Rows, true))
	}

	if view.More > 0 {
		s.Term.Note("there are %d more rows: add --rows, --trigger or --function", view.More)
	}

	late := cmp.Or(view.Late, new(0))
	s.Term.Note("%d runs ended, %d of them failed; %d are running, %d are late, %d are upcoming",
		view.Ended, view.Failed, view.Running, *late, view.Due-view.DueLate)
	return err
}

func sum[T any](list []T, of func(T) int) string {
	n := 0
	for _, one := range list {
		n += of(one)
	}
	return strconv.Itoa(n)
}

// recentRuns is run recent, for one trigger. Services ask for many at once.
func recentRuns() cmdkit.Command {
	var in api.Recent
	return cmdkit.Command{
		Name: "recent", Usage: "show how the last runs of a schedule ended", Argument: "NAME_OR_ID",
		Example: "belfry run recent 'Weekly Report'",
		Flags:   bind.Flags{bind.OptionalInt(&in.Limit, "limit", "at most `N` runs, up to 50").DefaultText("12")},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			id, err := s.Conn.ID(ctx, "trigger", s.Arg())
			if err != nil {
				return err
			}

			in.Triggers = []string{id}
			return cmdkit.AskAndPrint(ctx, s, "run", "recent", in, func(response api.RecentRuns) error {
				defer s.Term.NoteHistory(response.HistorySince)
				if len(response.Recent[id]) == 0 {
					s.Term.Note("no runs")
					return nil
				}
				return s.Term.Print(render.Table([]render.Column[api.LastRun]{
					{Head: "ID", Cell: func(r api.LastRun) string { return r.ID }},
					{Head: "STATUS", Cell: func(r api.LastRun) string { return string(r.Status) }},
					{Head: "SCHEDULED", Cell: func(r api.LastRun) string { return render.Time(r.ScheduledFor) }},
				}, response.Recent[id], true))
			})
		},
	}
}

// futureColumns tells late from upcoming work.
func futureColumns(now eventlog.Time) []render.Column[api.TimelineRow] {
	return []render.Column[api.TimelineRow]{
		{Head: "LATE", Cell: func(r api.TimelineRow) string { return strconv.Itoa(r.Late) }},
		{Head: "UPCOMING", Cell: func(r api.TimelineRow) string {
			return sum(r.Future, func(f api.TimelineStarts) int { return f.Count - f.Late })
		}},
		{Head: "NEXT", Cell: func(r api.TimelineRow) string {
			switch {
			case r.Late > 0:
				return "late since " + render.Time(r.LateSince)
			case r.Next != 0 && now.Std().Sub(r.Next.Std()) >= api.BackedUpAfter: // the due times of a schedule wait
				return "behind since " + render.Time(r.Next)
			}
			return render.Time(r.Next)
		}},
	}
}
