package itemcmd

import (
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/web/sheet"
)

var errZoneWithoutTime = input.Usagef("--time-zone applies only to --at: add --at, or leave out --time-zone")

// dueOptions say how to read the time at which an item is due.
type dueOptions struct {
	zone      string
	zoneGiven bool
	overdue   bool
}

func (o *dueOptions) zoneFlag(whose, byDefault string) bind.Flag {
	return bind.String(&o.zone, "time-zone", "the `ZONE` of "+whose+", such as Europe/Berlin (default: "+byDefault+")").Given(&o.zoneGiven).NoFilter()
}

func (o *dueOptions) overdueFlag() bind.Flag {
	return bind.Bool(&o.overdue, "overdue", "accept items that were due more than a day ago, and run them at once")
}

// inUTC converts the text of --at. Without a zone, Belfry reads the text.
func (o *dueOptions) inUTC(s *cmdkit.Session, text string) (string, error) {
	if !o.zoneGiven {
		return text, nil
	}
	if text == "" {
		return "", errZoneWithoutTime
	}

	at, change, err := command.Zones(new(zone.Database).Load).LocalTime("run_date_time", text, o.zone)
	switch {
	case api.FieldOf(err) == "time_zone":
		return "", input.Usagef("--time-zone: %s", api.AsError(err).Message)
	case err != nil:
		return "", input.Usagef("--at: %s", api.AsError(err).Message)
	}

	if change != "" {
		s.Term.Note("%s", change)
	}
	return at.String(), nil
}

// check returns an error if a time is more than sheet.OverdueMax ago. shown is that time as the user knows it.
func (o *dueOptions) check(s *cmdkit.Session, at, shown string) error {
	due, err := command.ParseTime("", at)
	if err != nil || o.overdue {
		return nil // Belfry checks the format
	}

	if ago := s.Term.Now().Sub(due.Std()); ago > sheet.OverdueMax {
		return fmt.Errorf("%s was %s ago: correct the time, or add --overdue to run it at once", shown, render.Span(ago))
	}
	return nil
}
