package triggercmd

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// nextShown is how many next runs are shown after a schedule has changed.
const nextShown = 3

// explainSchedule prints a new schedule in words, with its next runs, so that people notice
// mistakes. The trigger is already stored, so a failure is only a note.
func explainSchedule(ctx context.Context, s *cmdkit.Session, t api.Trigger) {
	preview, err := client.Call[api.Previewed](ctx, s.Conn, "trigger.preview", api.Preview{ID: t.ID, Count: new(nextShown)})
	if err != nil {
		s.Term.Note("the schedule is stored, but its next times can't be shown: %v", err)
		return
	}

	noteSchedule(s.Term, preview)
	cmdkit.NoteWarnings(s, strings.TrimSpace(strings.TrimPrefix(t.Note, preview.Note))) // the rest is about its data

	times := make([]string, len(preview.Times))
	for n, at := range preview.Times {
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

// noteSeam prints where the old times end and the new ones begin, if they have changed.
func noteSeam(term *terminal.Terminal, t api.Trigger) {
	seam := t.Seam
	if seam == nil {
		return
	}

	if seam.Last != 0 {
		term.Note("last run before the change: %s; first after it: %s", render.Time(seam.Last), cmp.Or(render.Time(seam.Next), "none"))
	}
	if t.ServedUntil > t.ModifiedDate {
		term.Note("a day that has had its run gets no second one; a manual run would repeat its work")
	}
	if seam.Warning != "" {
		term.Note("warning: %s", seam.Warning)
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

type previewOptions struct {
	request   api.Preview
	cronGiven bool
}

func previewTrigger(example string) cmdkit.Command {
	var opts previewOptions
	in := &opts.request
	return cmdkit.Command{
		Name: "preview", Usage: "describe a schedule or a cron expression in words, and show its next due times in UTC",
		Argument: "[NAME_OR_ID_OR_EXPRESSION]",
		Example:  example,
		Flags: bind.Flags{
			bind.String(&in.CronSchedule, "cron", "a cron `EXPRESSION`, as for create").Given(&opts.cronGiven),
			bind.String(&in.TimeZone, "time-zone", "its `ZONE`, as for create"),
			bind.Ref(&in.Calendar, "calendar", "a calendar, by `NAME_OR_ID`, as for create"),
			bind.String(&in.OnClosed, "on-closed", "`WHAT` to do on a closed day: skip, next or previous"),
			bind.OptionalInt(&in.Count, "count", "show `N` due times, up to 1000").DefaultText(strconv.Itoa(api.PreviewDefault)),
			bind.Time(&in.From, "from", "show times after `TIME`, from a date on, or after a duration from now such as +30d (default: now)"),
		},
		Run: opts.run,
	}
}

func (o *previewOptions) run(ctx context.Context, s *cmdkit.Session) (err error) {
	in := o.request
	switch {
	case o.cronGiven == (s.Arg() != ""):
		return input.Usagef("preview takes the name or id of a schedule, or --cron: see belfry trigger preview --help")
	case isExpression(s.Arg()):
		in.CronSchedule = s.Arg()
	case s.Arg() != "":
		in.ID, err = s.Conn.ID(ctx, "trigger", s.Arg())
		if err != nil {
			return err
		}
	}

	return cmdkit.AskAndPrint(ctx, s, "trigger", "preview", in, func(preview api.Previewed) error {
		noteSchedule(s.Term, preview)
		if len(preview.Times) == 0 {
			s.Term.Note("no times")
		}

		var lines []string
		for _, at := range preview.Times {
			lines = append(lines, render.Time(at)+"\n")
		}
		return s.Term.Print(lines...)
	})
}
