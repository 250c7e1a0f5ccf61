package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func triggerVerbs() verb {
	n := triggerEntity()
	n.kind.Examples = append(n.kind.Examples, "belfry trigger backfill 'Weekly Report' --from 30d --wait", "belfry trigger backfill 'Weekly Report' --cancel")
	g := group("trigger", n.kind.About,
		noteTwins(n.create(needsTarget("trigger"))),
		n.get(), n.list(triggerFilterFlags(), triggerFilter), n.count(triggerFilterFlags(), triggerFilter), n.update(), n.delete(),
		pauseTrigger(n), resumeTrigger(n), backfillTrigger(n),
		runNow("trigger", n.argument, "run it now, besides its schedule", n.example("run"),
			[]cli.Flag{callData(), textFlag("overlap", "`WHAT` to do if another run of the trigger has not ended: skip fails, allow runs both (default: the trigger's)")},
			func(ctx context.Context, s *session) (any, error) {
				data, err := s.line.data("data")
				if err != nil {
					return nil, err
				}
				id, err := s.conn.id(ctx, "trigger", s.line.arg())
				return api.TriggerRun{ID: id, Data: data, Overlap: given(s.line, "overlap", s.line.flags.String)}, err
			}),
		previewTrigger(n.example("preview")),
	)
	g.aliases = []string{"schedule"}
	return g
}

// noteTwins completes the create of triggers: it says if another trigger has the same name. A script that runs twice
// would make a second schedule beside the first one.
func noteTwins(v verb) verb {
	create := v.do
	v.do = func(ctx context.Context, s *session) error {
		if err := create(ctx, s); err != nil || s.line.flags.IsSet("id") {
			return err
		}
		_, err := s.conn.ask(ctx, "trigger", "get", api.Get{Name: s.line.flags.String("name")})
		if apiErr, ok := errors.AsType[*api.Error](err); ok && apiErr.Code == api.Ambiguous {
			s.term.note("another trigger has this name, and each keeps its schedule: delete one of them. With --id, a repeated create makes no second one")
		}
		return nil
	}
	return v
}

func triggerFilterFlags() []cli.Flag {
	return []cli.Flag{
		boolFlag("active", "only active triggers; --active=false for paused ones"),
		textFlag("function", "of the function `NAME_OR_ID`"),
		textFlag("time-zone", "of the time `ZONE`, such as Europe/Berlin"),
		nameFilter(),
	}
}

func triggerFilter(_ context.Context, s *session, page api.List) (any, error) {
	return api.TriggerList{List: page, Active: given(s.line, "active", s.line.flags.Bool), Function: s.line.ref("function"), Name: s.line.flags.String("name"), TimeZone: s.line.flags.String("time-zone")}, nil
}

func triggerEntity() entity[api.Trigger] {
	n := entityOf(eventlog.EntityTrigger, cells[api.Trigger]{
		"ZONE":   func(t api.Trigger) string { return cmp.Or(t.TimeZone, "UTC") }, // earlier releases have no zones
		"ACTIVE": func(t api.Trigger) string { return yesNo(bool(t.Active)) + untilTime(t.PausedUntil) },
		"LAST": func(t api.Trigger) string {
			if t.LastRun == nil {
				return ""
			}
			return formatTime(t.LastRun.ScheduledFor) + " " + string(t.LastRun.Status)
		},
	}, nil)
	n.afterChange = explainSchedule
	n.inWords = func(t api.Trigger) map[string]string {
		if t.Backfill == nil {
			return nil
		}
		return map[string]string{"backfill": backfillInWords(t.Backfill)}
	}
	return n
}

// needsTarget returns an error for a record without a function or an automation.
func needsTarget(entity string) func(context.Context, *session, map[string]any) error {
	return func(_ context.Context, _ *session, record map[string]any) error {
		if record["function"] == nil && record["automation"] == nil {
			return usagef("create needs --function or --automation: see belfry %s create --help", entity)
		}
		return nil
	}
}

// nextShown is how many next runs are shown after a schedule has changed.
const nextShown = 3

// explainSchedule prints a new schedule in words, with its next runs, so that people notice
// mistakes. The trigger is already stored, so a failure is only a note.
func explainSchedule(ctx context.Context, s *session, t api.Trigger) {
	if !slices.ContainsFunc([]string{"cron", "time-zone", "calendar", "on-closed"}, s.line.flags.IsSet) {
		return
	}
	count := nextShown
	var answer api.Previewed
	raw, err := s.conn.ask(ctx, "trigger", "preview", api.Preview{ID: t.ID, Count: &count})
	if err == nil {
		answer, err = decode[api.Previewed](raw)
	}
	if err != nil {
		s.term.note("the trigger is stored, but its next times can't be shown: %v", err)
		return
	}
	noteSchedule(s.term, answer)
	times := make([]string, len(answer.Times))
	for n, at := range answer.Times {
		times[n] = formatTime(at)
	}
	switch {
	case len(times) == 0 && t.Calendar.ID != "":
		s.term.note("it never runs: check its calendar, --on-closed, --starts-at and --ends-at")
	case len(times) == 0:
		s.term.note("it never runs: check --starts-at and --ends-at")
	case !bool(t.Active):
		s.term.note("once it is resumed, it runs at %s", strings.Join(times, ", "))
	default:
		s.term.note("it runs next at %s", strings.Join(times, ", "))
	}
}

// noteSchedule prints a schedule in words.
func noteSchedule(term *terminal, p api.Previewed) {
	if p.Words != "" {
		term.note("%s", p.Words)
	}
	if p.Note != "" {
		term.note("%s", p.Note)
	}
}

func previewTrigger(example string) verb {
	return verb{
		name: "preview", usage: "show the schedule of a trigger, or an expression, in words, and its next times in UTC",
		argument: "[NAME_OR_ID_OR_EXPRESSION]",
		example:  example,
		flags: []cli.Flag{
			textFlag("cron", "an `EXPRESSION`, as for create"),
			textFlag("time-zone", "its `ZONE`, as for create"),
			textFlag("calendar", "a calendar, by `NAME_OR_ID`, as for create"),
			textFlag("on-closed", "`WHAT` to do on a closed day: skip or next"),
			intFlag("count", "`N` times, up to 1000", strconv.Itoa(api.PreviewDefault)),
			textFlag("from", "show times after `TIME`, from a date on, or after a duration from now such as +30d (default: now)"),
		},
		do: func(ctx context.Context, s *session) error {
			in := api.Preview{Count: s.line.number("count"), From: s.line.time("from"), TimeZone: s.line.flags.String("time-zone")}
			in.Calendar, in.OnClosed = s.line.ref("calendar"), s.line.flags.String("on-closed")
			switch {
			case (s.line.arg() == "") == !s.line.flags.IsSet("cron"):
				return usagef("preview takes the name or id of a trigger, or --cron: see belfry trigger preview --help")
			case s.line.flags.IsSet("cron"):
				in.CronSchedule = s.line.flags.String("cron")
			case isExpression(s.line.arg()):
				in.CronSchedule = s.line.arg()
			default:
				var err error
				if in.ID, err = s.conn.id(ctx, "trigger", s.line.arg()); err != nil {
					return err
				}
			}
			return askAndPrint(ctx, s, "trigger", "preview", in, func(answer api.Previewed) error {
				noteSchedule(s.term, answer)
				if len(answer.Times) == 0 {
					s.term.note("no times")
				}
				text := ""
				for _, at := range answer.Times {
					text += formatTime(at) + "\n"
				}
				return s.term.print(text)
			})
		},
	}
}
