package triggercmd

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/cli/internal/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// nextShown is how many next runs are shown after a schedule has changed.
const nextShown = 3

// explainSchedule prints a new schedule in words, with its next runs, so that people notice
// mistakes. The trigger is already stored, so a failure is only a note.
func explainSchedule(ctx context.Context, s *cmdkit.Session, t api.Trigger) {
	if !slices.ContainsFunc([]string{"cron", "time-zone", "calendar", "on-closed"}, s.Line.Flags.IsSet) {
		return
	}
	count := nextShown
	var answer api.Previewed
	raw, err := s.Conn.Ask(ctx, "trigger", "preview", api.Preview{ID: t.ID, Count: &count})
	if err == nil {
		answer, err = lenient.Decode[api.Previewed](raw)
	}
	if err != nil {
		s.Term.Note("the trigger is stored, but its next times can't be shown: %v", err)
		return
	}
	noteSchedule(s.Term, answer)
	times := make([]string, len(answer.Times))
	for n, at := range answer.Times {
		times[n] = render.Time(at)
	}
	switch {
	case len(times) == 0 && t.Calendar.ID != "":
		s.Term.Note("it never runs: check its calendar, --on-closed, --starts-at and --ends-at")
	case len(times) == 0:
		s.Term.Note("it never runs: check --starts-at and --ends-at")
	case !bool(t.Active):
		s.Term.Note("once it is resumed, it runs at %s", strings.Join(times, ", "))
	default:
		s.Term.Note("it runs next at %s", strings.Join(times, ", "))
	}
}

// noteSchedule prints a schedule in words.
func noteSchedule(term *terminal.Terminal, p api.Previewed) {
	if p.Words != "" {
		term.Note("%s", p.Words)
	}
	if p.Note != "" {
		term.Note("%s", p.Note)
	}
}

func previewTrigger(example string) cmdkit.Command {
	return cmdkit.Command{
		Name: "preview", Usage: "show the schedule of a trigger, or an expression, in words, and its next times in UTC",
		Argument: "[NAME_OR_ID_OR_EXPRESSION]",
		Example:  example,
		Unbound: []cli.Flag{
			cmdkit.TextFlag("cron", "an `EXPRESSION`, as for create"),
			cmdkit.TextFlag("time-zone", "its `ZONE`, as for create"),
			cmdkit.TextFlag("calendar", "a calendar, by `NAME_OR_ID`, as for create"),
			cmdkit.TextFlag("on-closed", "`WHAT` to do on a closed day: skip or next"),
			cmdkit.IntFlag("count", "`N` times, up to 1000", strconv.Itoa(api.PreviewDefault)),
			cmdkit.TextFlag("from", "show times after `TIME`, from a date on, or after a duration from now such as +30d (default: now)"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.Preview{Count: s.Line.Number("count"), From: s.Line.Time("from"), TimeZone: s.Line.Flags.String("time-zone")}
			in.Calendar, in.OnClosed = s.Line.Ref("calendar"), s.Line.Flags.String("on-closed")
			switch {
			case (s.Arg() == "") == !s.Line.Flags.IsSet("cron"):
				return cmderr.Usagef("preview takes the name or id of a trigger, or --cron: see belfry trigger preview --help")
			case s.Line.Flags.IsSet("cron"):
				in.CronSchedule = s.Line.Flags.String("cron")
			case isExpression(s.Arg()):
				in.CronSchedule = s.Arg()
			default:
				var err error
				if in.ID, err = s.Conn.ID(ctx, "trigger", s.Arg()); err != nil {
					return err
				}
			}
			return cmdkit.AskAndPrint(ctx, s, "trigger", "preview", in, func(answer api.Previewed) error {
				noteSchedule(s.Term, answer)
				if len(answer.Times) == 0 {
					s.Term.Note("no times")
				}
				text := ""
				for _, at := range answer.Times {
					text += render.Time(at) + "\n"
				}
				return s.Term.Print(text)
			})
		},
	}
}
