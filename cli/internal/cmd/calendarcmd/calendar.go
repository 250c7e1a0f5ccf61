package calendarcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/icalendar"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// icsFileMax bounds an iCalendar file, in bytes. Years of a person's meetings have a few MB.
const icsFileMax = 50e6

// Command is belfry calendar.
func Command() cmdkit.Command {
	n := crud.Of(eventlog.EntityCalendar, crud.Cells[api.Calendar]{"DATES": datesInShort}, crud.Flags{
		"closed": {crud.ListField("closed", "closed `WEEKDAYS`, such as sat,sun; '' for none")},
		"dates": append([]crud.FieldFlag{
			crud.ListField("dates", "closed `DATES`, such as 2026-12-25,2026-12-26; an update replaces them all"),
			crud.ListField("ics", "take the dates from the all-day events of this iCalendar `FILE`, besides --dates; repeat it for more; - for standard input").As("dates").By(readICSFlag),
		}, icsFilterFields()...),
	})
	n.Kind.Examples = append(n.Kind.Examples, "belfry calendar create --name holidays --closed sat,sun --ics holidays.ics", "belfry calendar update holidays --ics holidays.ics")
	n.InWords = func(c api.Calendar) map[string]string {
		return map[string]string{"closed": strings.Join(c.Closed, ","), "dates": datesByYear(c.Dates)}
	}
	return crud.Commands(n, calendarPreviewCommand())
}

func readICSFlag(s *cmdkit.Session, _ string) (any, error) {
	files, err := readICSFiles(s)
	if err != nil {
		return nil, err
	}

	var all []string
	for _, file := range files {
		all = append(all, file.Dates()...)
		if icalendar.MayHaveObservances(file) {
			s.Term.Note("the file may also close working days, such as observances: list them with belfry calendar preview --ics FILE, then add --ics-only or --ics-except")
		}
	}
	if len(all) == 0 {
		return nil, cmderr.Usagef("the filter leaves no dates: check it with belfry calendar preview")
	}

	slices.Sort(all)
	return append(slices.Compact(all), s.Line.Words("dates")...), nil
}

// readICSFiles reads the files of --ics through the filter, and says what each contributes.
func readICSFiles(s *cmdkit.Session) (files []*icalendar.ClosedDays, _ error) {
	filter := icalendar.Filter{Only: s.Line.Flags.StringSlice(icsOnlyFlag), Except: s.Line.Flags.StringSlice(icsExceptFlag)}
	for _, path := range s.Line.Flags.StringSlice("ics") {
		content, err := s.Files.ReadBytes(path, icsFileMax, "export only the calendar of the closed days")
		if err != nil {
			return nil, cmderr.Usagef("--ics: %v", err)
		}
		days, err := textfile.UntilInterrupted(s.Files.Interrupted, func() (*icalendar.ClosedDays, error) { return icalendar.Read(content, s.Term.Now().Year(), filter) })
		if err != nil {
			return nil, cmderr.Usagef("--ics %s: %v", path, err)
		}
		files = append(files, days)
	}
	if err := filter.Check(files); err != nil {
		return nil, err
	}

	for _, days := range files {
		for _, note := range days.Notes() {
			s.Term.Note("%s", note)
		}
	}
	return files, nil
}

func datesInShort(c api.Calendar) string {
	if len(c.Dates) < 3 {
		return strings.Join(c.Dates, ",")
	}
	return fmt.Sprintf("%d, the last is %s", len(c.Dates), c.Dates[len(c.Dates)-1])
}

// datesByYear has a line for each year.
func datesByYear(dates []string) string {
	var text strings.Builder
	previous := ""
	for _, date := range dates {
		year, day, _ := strings.Cut(date, "-")
		if year != previous {
			text.WriteString("\n" + year + ":")
		}
		text.WriteString(" " + day)
		previous = year
	}
	return strings.TrimSpace(text.String())
}

// The flags that choose events.
const (
	icsOnlyFlag   = "ics-only"
	icsExceptFlag = "ics-except"
)

func icsFilterFields() []crud.FieldFlag {
	needsFile := func(s *cmdkit.Session, flag string) (any, error) {
		if !s.Line.Flags.IsSet("ics") {
			return nil, cmderr.Usagef("--%s chooses among the events of a file: add --ics FILE", flag)
		}
		return nil, nil //nolint:nilnil // --ics sets the field
	}
	return []crud.FieldFlag{
		crud.ListField(icsOnlyFlag, "take only events whose name or category contains this `TEXT`; repeat it for more").By(needsFile),
		crud.ListField(icsExceptFlag, "leave out events whose name or category contains this `TEXT`; repeat it for more").By(needsFile),
	}
}
