package command

import (
	"cmp"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Shift gives items another time: the same time to all, or to each one a time that is a duration
// later or earlier.
type Shift struct {
	to   eventlog.Time
	by   eventlog.Time // if to is 0
	zone string        // as the request has it; "" keeps the zone of each item

	local string // the time as the request has it, if it is in the zone of each item
	zones Zones
}

// NewShift reads a request.
func NewShift(in api.ItemMove, zones Zones) (Shift, error) {
	switch {
	case in.RunDateTime == "" && in.By == "":
		return Shift{}, api.Errorf(api.Invalid, "set", `set is empty: give it a run_date_time, or by, a duration such as "1h" or "-30m"`)
	case in.RunDateTime != "" && in.By != "":
		return Shift{}, api.Errorf(api.Invalid, "set.by", "run_date_time and by are both given: keep one")
	case in.By != "" && in.TimeZone != "":
		return Shift{}, api.Errorf(api.Invalid, "set.time_zone", "time_zone is that of run_date_time: leave it out beside by")
	case in.RunDateTime != "":
		to, _, err := zones.LocalTime("set.run_date_time", in.RunDateTime, in.TimeZone)
		shift := Shift{to: to, zone: in.TimeZone, zones: zones}
		if in.TimeZone == "" && IsLocal(in.RunDateTime) {
			shift.local = in.RunDateTime
		}
		return shift, err
	}
	text, earlier := strings.CutPrefix(in.By, "-")
	d, wrong := eventlog.ParseDuration(text)
	by := eventlog.Time(time.Duration(d).Milliseconds())
	if wrong != nil || by <= 0 || d > afterMax {
		return Shift{}, api.Errorf(api.Invalid, "set.by", "%s is not a duration from 1ms to a hundred years: write it like 90s, 3d or -1h30m", show(in.By))
	}
	if earlier {
		by = -by
	}
	return Shift{by: by}, nil
}

// Moves reports whether an item that is due at a time gets another one. zone returns the item's zone, which costs a read.
func (s Shift) Moves(at eventlog.Time, zone func() string) bool {
	if s.local == "" {
		return s.from(at) != at
	}

	to, err := s.zones.timeInKept(zone(), s.local)
	return err != nil || to != at // the item's command reports the error
}

// from is the new time of an item that is due at a time, unless the request has a local time.
func (s Shift) from(at eventlog.Time) eventlog.Time {
	if s.to != 0 {
		return s.to
	}
	return at + s.by
}

// Item makes the command that moves an item. The command fails if the item has changed since the
// revision, so no item is moved twice.
func (s Shift) Item(by By, id string, revision uint64, at eventlog.Time) Command {
	fields := map[string]string{"run_date_time": cmp.Or(s.local, s.from(at).String())}
	if s.zone != "" {
		fields["time_zone"] = ReadZone(s.zone)
	}

	return Update{
		By: by, Entity: eventlog.EntityItem, ID: id, IfRevision: &revision,
		Fields: ReadBody(api.JSON(fields)),
	}
}
