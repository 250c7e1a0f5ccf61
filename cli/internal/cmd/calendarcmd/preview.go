package calendarcmd

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/web/ical"
)

type previewOptions struct {
	ics  icsOptions
	year int
}

func previewCommand() cmdkit.Command {
	var opts previewOptions
	return cmdkit.Command{
		Name: "preview", Usage: "list the events of an iCalendar file, and the days that they would close",
		Example: "belfry calendar preview --ics holidays.ics --year 2027\nbelfry calendar preview --ics holidays.ics --ics-except Observance",
		Notes:   "This command needs no node and stores nothing. When the list is right, give the same --ics flags to create or update.",
		Flags: slices.Concat(
			bind.Flags{opts.ics.fileFlag("an iCalendar `FILE`; repeat it for more; - for standard input").Required()},
			opts.ics.filterFlags(),
			bind.Flags{bind.Int(&opts.year, "year", "list only this `YEAR`").DefaultText("all")},
		),
		Run: opts.run,
	}
}

func (o *previewOptions) run(_ context.Context, s *cmdkit.Session) error {
	files, err := o.ics.read(s)
	if err != nil {
		return err
	}

	days := ical.ListDays(files, o.year)
	if s.JSON {
		return s.Term.PrintAsJSON(map[string]any{"days": days})
	}
	return s.Term.Print(render.Table([]render.Column[ical.Day]{
		{Head: "DATE", Cell: func(d ical.Day) string { return d.Date }},
		{Head: "DAY", Cell: func(d ical.Day) string { return d.Weekday }},
		{Head: "OUTCOME", Cell: func(d ical.Day) string { return string(d.Outcome) }},
		{Head: "CATEGORY", Cell: func(d ical.Day) string { return d.Category }},
		{Head: "NAME", Cell: func(d ical.Day) string { return d.Name }},
	}, days, true))
}
