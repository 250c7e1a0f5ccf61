package ical

import (
	"fmt"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/belfryhq/belfry/node/clock/zone"
)

const icsDayLength = 24 * time.Hour

// icsTime is a date or a time, as a file writes it.
type icsTime struct {
	clock time.Time // always in time.UTC
	isUTC bool      // else it is a date or a local time
}

func parseICSTime(text string) (icsTime, error) {
	for _, layout := range []string{"20060102", "20060102Z", "20060102T150405", "20060102T150405Z"} {
		if clock, err := time.Parse(layout, text); err == nil {
			return icsTime{clock: clock, isUTC: layout == "20060102T150405Z"}, nil
		}
	}
	return icsTime{}, fmt.Errorf("%.40q is not a date such as 20261225", text)
}

// midnightAt returns the day that begins at a time. 23:59 counts as the next midnight, since some programs end a day so.
func midnightAt(clock time.Time) (day time.Time, isMidnight bool) {
	day = clock.Add(time.Minute).Truncate(icsDayLength)
	return day, !day.Before(clock)
}

// guessMidnight reads a time in UTC as the midnight of an unknown zone, as Exchange writes it: 20260916T230000Z is 17 September in
// London. The result is right from UTC-10 to UTC+13.
func guessMidnight(utc time.Time) time.Time {
	day, _ := midnightAt(utc.Add(13 * time.Hour))
	return day
}

// icsZone is a time zone of the database, or else each offset that a file gives its zone. It is empty if it is unknown.
type icsZone []*time.Location

// clock returns the local time at a time in UTC. Of several offsets, it prefers one that gives a midnight.
func (z icsZone) clock(utc time.Time) time.Time {
	clock := utc
	for _, location := range z {
		_, offset := utc.In(location).Zone()
		clock = utc.Add(time.Duration(offset) * time.Second)
		if _, isMidnight := midnightAt(clock); isMidnight {
			break
		}
	}
	return clock
}

// icsZones are the time zones of a file.
type icsZones struct {
	database zone.Database
	defined  map[string]icsZone // by TZID
	calendar icsZone            // for events that name none
}

func readICSZones(calendar *ics.Calendar) *icsZones {
	zones := &icsZones{defined: map[string]icsZone{}}
	for _, definition := range calendar.Timezones() {
		if id := definition.GetProperty("TZID"); id != nil {
			zones.defined[id.Value] = icsOffsets(definition)
		}
	}

	if len(zones.defined) == 1 {
		for name := range zones.defined {
			zones.calendar = zones.find(name)
		}
	}
	for _, p := range calendar.CalendarProperties {
		if p.IANAToken == "X-WR-TIMEZONE" {
			zones.calendar = zones.find(p.Value)
		}
	}
	return zones
}

func icsOffsets(definition *ics.VTimezone) (offsets icsZone) {
	for _, period := range definition.SubComponents() {
		for _, p := range period.UnknownPropertiesIANAProperties() {
			parsed, err := time.ParseInLocation("-0700", p.Value, time.UTC)
			if p.IANAToken == "TZOFFSETTO" && err == nil {
				offsets = append(offsets, parsed.Location())
			}
		}
	}
	return offsets
}

func (z *icsZones) find(name string) icsZone {
	if location := z.database.Load(strings.TrimSpace(name)); location != nil {
		return icsZone{location}
	}
	return z.defined[name]
}
