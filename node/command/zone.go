package command

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
)

// Zones finds a time zone by its name, such as Europe/Berlin, in the database of this node. It returns
// nil for an unknown name, and always the same zone for a name.
type Zones func(name string) *time.Location

var (
	// zoneOffset matches an offset from UTC, as people write it in place of a zone.
	zoneOffset = regexp.MustCompile(`^(?:UTC|GMT)? ?([+-])(\d{1,2})(?::?(\d\d))?$`)
	// wordStart matches the letters that are capitals in the names of zones.
	wordStart = regexp.MustCompile(`\b[a-z]`)
)

// Find returns the zone that a field names. "" is UTC.
func (z Zones) Find(field, name string) (*time.Location, error) {
	if name == "" {
		return time.UTC, nil
	}
	if z != nil {
		if zone := z(name); zone != nil {
			return zone, nil
		}
	}
	return nil, api.Errorf(api.Invalid, field, "%s", z.unknown(name))
}

// choose is Find for a zone that a caller names. People in New York and Denver write EST and MST in summer, too, when
// their clocks are an hour ahead of these zones. So it refuses them, though stored triggers may have them.
func (z Zones) choose(field, name string) (*time.Location, error) {
	if name == "EST" || name == "MST" {
		return nil, api.Errorf(api.Invalid, field, "%s", cron.ZoneNote(name))
	}
	return z.Find(field, name)
}

// unknown says what to write in place of a name that is no zone.
func (z Zones) unknown(name string) string {
	const example = "Europe/Berlin"
	if parts := zoneOffset.FindStringSubmatch(name); parts != nil {
		text := show(name) + " is an offset, which stays the same when clocks change: write a zone such as " + example
		if hours, _ := strconv.Atoi(parts[2]); strings.Trim(parts[3], "0") == "" && hours > 0 && hours <= 12 {
			sign := map[string]string{"+": "-", "-": "+"}[parts[1]] // the database counts westwards
			text += ", or Etc/GMT" + sign + strconv.Itoa(hours) + " if it shall stay"
		}
		return text
	}
	if strings.EqualFold(name, "local") {
		return show(name) + " differs from machine to machine: write a zone such as " + example
	}
	if other := z.similar(name); other != "" {
		return "there is no time zone " + show(name) + ": did you mean " + other + "?"
	}
	return "there is no time zone " + show(name) + ": write a region and a main city of it, such as " + example
}

// similar finds the zone of a city without its region, of a name in lower case, of an abbreviation, and of a place
// that is no zone.
func (z Zones) similar(name string) string {
	if z == nil || len(name) > api.ZoneLengthMax {
		return ""
	}
	place := name[strings.LastIndexByte(name, '/')+1:]
	if zone := zoneOf(place); z(zone) != nil {
		return zone
	}
	for _, written := range []string{name, place} {
		city := wordStart.ReplaceAllStringFunc(strings.ReplaceAll(strings.ToLower(written), "_", " "), strings.ToUpper)
		city = strings.Join(strings.Fields(city), "_")
		for _, region := range []string{
			"", "Europe/", "America/", "Asia/", "Africa/", "Australia/", "Pacific/", "Atlantic/", "Indian/", "America/Argentina/", "America/Indiana/",
		} {
			if z(region+city) != nil {
				return region + city
			}
		}
	}
	return ""
}

// ReadZone reads the name of a zone. UTC is stored as "", like the triggers of earlier releases.
func ReadZone(text string) string {
	name := strings.TrimSpace(text)
	if strings.EqualFold(name, "UTC") || name == "Etc/UTC" || name == "Z" {
		return ""
	}
	return name
}

// splitZone splits the time zone off a schedule such as "CRON_TZ=Europe/Berlin 0 9 * * 1-5". It is an error if the
// request names another one.
func (z Zones) splitZone(schedule, zone string) (rest, of string, err error) {
	written, rest := cron.SplitZone(schedule)
	if written == "" {
		return rest, zone, nil
	}
	if zone != "" && ReadZone(zone) != ReadZone(written) {
		if _, err := z.choose("time_zone", ReadZone(written)); err != nil {
			return "", "", err
		}
		return "", "", api.Errorf(api.Invalid, "time_zone", "cron_schedule names the time zone %s, and time_zone is %s: keep one", show(written), show(zone))
	}
	return rest, written, nil
}

// applyZone applies the time zone in the request to create or to update a record. It moves the zone in a trigger's
// schedule to time_zone, and writes an item's time in UTC.
func (z Zones) applyZone(entity eventlog.Entity, request Body) (Body, error) {
	if entity == eventlog.EntityItem {
		return z.itemInUTC(request)
	}
	schedule, _ := request.Text("cron_schedule")
	zone, ok := request.Text("time_zone")
	if entity != eventlog.EntityTrigger || !ok {
		return request, nil // decoding it says what is wrong
	}
	rest, of, err := z.splitZone(schedule, zone)
	if err != nil || rest == schedule {
		return request, err
	}
	return request.With(map[string]string{"cron_schedule": rest, "time_zone": of}), nil
}
