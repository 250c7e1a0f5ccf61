package calendarcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/icalendar"
	"github.com/belfryhq/belfry/cli/internal/render"
)

func calendarPreviewCommand() cmdkit.Command {
	return cmdkit.Command{
		Name: "preview", Usage: "list the events of an iCalendar file, and the days that they would close",
		Example: "belfry calendar preview --ics holidays.ics --year 2027\nbelfry calendar preview --ics holidays.ics --ics-except Observance",
		Notes:   "It needs no Belfry and stores nothing. When the list is right, give the same --ics flags to create or update.",
		Unbound: append(
			crud.FlagsOf(append([]crud.FieldFlag{crud.ListField("ics", "an iCalendar `FILE`; repeat it for more; - for standard input")}, icsFilterFields()...)),
			cmdkit.IntFlag("year", "list only this `YEAR`", "all"),
		),
		Required: []string{"ics"},
		Run:      previewCalendar,
	}
}

func previewCalendar(_ context.Context, s *cmdkit.Session) error {
	files, err := readICSFiles(s)
	if err != nil {
		return err
	}

	days := icalendar.List(files, s.Line.Flags.Int("year"))
	if s.JSON {
		return s.Term.PrintAsJSON(map[string]any{"days": days})
	}
	return s.Term.Print(render.Table([]render.Column[icalendar.Day]{
		{Head: "DATE", Cell: func(d icalendar.Day) string { return d.Date }},
		{Head: "DAY", Cell: func(d icalendar.Day) string { return d.Weekday }},
		{Head: "OUTCOME", Cell: func(d icalendar.Day) string { return string(d.Outcome) }},
		{Head: "CATEGORY", Cell: func(d icalendar.Day) string { return d.Category }},
		{Head: "NAME", Cell: func(d icalendar.Day) string { return d.Name }},
	}, days, true))
}
