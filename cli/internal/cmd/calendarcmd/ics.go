package calendarcmd

import (
	"errors"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/web/ical"
)

// icsFileMax bounds an iCalendar file, in bytes. Years of a person's meetings have a few MB.
const icsFileMax = 50e6

// icsOptions name iCalendar files, and choose among their events.
type icsOptions struct {
	paths  []string
	filter ical.Filter
}

func (o *icsOptions) fileFlag(usage string) bind.Flag { return bind.Strings(&o.paths, "ics", usage) }

// filterFlags must come after fileFlag, since flags are read in their order.
func (o *icsOptions) filterFlags() bind.Flags {
	parse := func(v bind.Value) ([]string, error) {
		if o.paths == nil {
			return nil, input.Usagef("--%s chooses among the events of a file: add --ics FILE", v.Name)
		}
		return v.Texts, nil
	}

	return bind.Flags{
		bind.Into(&o.filter.Only, bind.StringsFlag("ics-only", "take only events whose name or category contains this `TEXT`; repeat it for more"), parse),
		bind.Into(&o.filter.Except, bind.StringsFlag("ics-except", "leave out events whose name or category contains this `TEXT`; repeat it for more"), parse),
	}
}

// dates returns the closed days of all files, in order. It returns nil without a file.
func (o *icsOptions) dates(s *cmdkit.Session) ([]string, error) {
	if o.paths == nil {
		return nil, nil
	}

	files, err := o.read(s)
	if err != nil {
		return nil, err
	}

	var all []string
	for _, file := range files {
		all = append(all, file.Dates()...)
		if file.MayHaveObservances() {
			s.Term.Note("the file may also close working days, such as observances: list them with belfry calendar preview --ics FILE, then add --ics-only or --ics-except")
		}
	}

	if len(all) == 0 {
		return nil, input.Usagef("the filter leaves no dates: check it with belfry calendar preview")
	}

	slices.Sort(all)
	return slices.Compact(all), nil
}

// read reads the files of --ics through the filter, and says what each contributes.
func (o *icsOptions) read(s *cmdkit.Session) (files []*ical.ClosedDays, _ error) {
	for _, path := range o.paths {
		content, err := s.Files.ReadBytes(path, icsFileMax, "export only the calendar of the closed days")
		if err != nil {
			return nil, input.Usagef("--ics: %v", err)
		}

		days, err := input.UntilInterrupted(s.Files.Interrupted, func() (*ical.ClosedDays, error) {
			return ical.Read(s.Files.Interrupted, content, s.Term.Now().Year(), o.filter)
		})
		if _, isOfEvent := errors.AsType[ical.EventError](err); isOfEvent {
			return nil, input.Usagef("--ics %s: %v, or leave it out with --ics-except", path, err)
		}
		if err != nil {
			return nil, input.Usagef("--ics %s: %v", path, err)
		}
		files = append(files, days)
	}

	if text, isUnmatched := o.filter.Unmatched(files); isUnmatched {
		return nil, input.Usagef("no event has %q in its name or category: list them with belfry calendar preview --ics FILE", text)
	}

	for _, days := range files {
		for _, note := range days.Notes() {
			s.Term.Note("%s", note)
		}
	}

	return files, nil
}
