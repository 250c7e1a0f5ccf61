package command

import (
	"cmp"
	"encoding/json/jsontext"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/projection"
)

// LocalTime is ParseTime for a time in a zone. It only matters for a text without an offset. If the clocks of the zone
// change just then, note says when the time is. It also warns of a zone that may surprise. Else it is "".
func (z Zones) LocalTime(field, text, zone string) (at eventlog.Time, note string, err error) {
	location, err := z.choose(strings.TrimSuffix(field, "run_date_time")+"time_zone", ReadZone(zone))
	if err != nil {
		return 0, "", err
	}
	return timeIn(location, field, text)
}

// IsLocal says that a text is a time without an offset.
func IsLocal(text string) bool {
	_, hasOffset, err := parseWithOffset("", text)
	return err == nil && !hasOffset
}

func timeIn(location *time.Location, field, text string) (at eventlog.Time, note string, err error) {
	at, hasOffset, err := parseWithOffset(field, text)
	if err != nil || hasOffset || location == time.UTC {
		return at, "", err
	}
	moment, note := cron.Moment(location, at.Std())
	return eventlog.TimeOf(moment), cmp.Or(note, cron.ZoneNote(location.String())), nil
}

// dayBound is the moment of its day that a date alone stands for.
type dayBound bool

const startOfDay, endOfDay dayBound = false, true

// timeOf reads a time that is local to a trigger, unless it has an offset. A date alone stands for a bound of that day.
func (z Zones) timeOf(t *projection.Trigger, field, text string, bound dayBound) (eventlog.Time, error) {
	zone, err := z.Find("time_zone", t.TimeZone)
	if err != nil {
		return 0, err
	}
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		if bound == endOfDay { // 23:59 comes twice where clocks go back at midnight
			next, _ := cron.Moment(zone, day.Add(oneDay))
			return eventlog.TimeOf(next) - 1, nil
		}
		text += "T00:00:00"
	}
	at, _, err := timeIn(zone, field, text)
	return at, err
}

// boundsInUTC replaces the local times in the request to create or to update a trigger. They are those of its time zone,
// which is old if the request names none.
func (z Zones) boundsInUTC(entity eventlog.Entity, request Body, old string) Body {
	if entity != eventlog.EntityTrigger || !request.Has("starts_at") && !request.Has("ends_at") {
		return request
	}
	zone, ok := request.Text("time_zone")
	if !request.Has("time_zone") {
		zone = old
	}
	location, err := z.Find("time_zone", ReadZone(zone))
	if !ok || err != nil {
		return request // decoding and checking it says what is wrong
	}
	inUTC := map[string]string{}
	for _, field := range []string{"starts_at", "ends_at"} {
		text, _ := request.Text(field)
		if at, _, err := timeIn(location, field, text); err == nil {
			inUTC[field] = at.String()
		}
	}
	return request.With(inUTC)
}

// itemInUTC replaces the local time in the request to create or to update an item. It checks the zone, and
// writes it as events do.
func (z Zones) itemInUTC(request Body) (Body, error) {
	if !request.Has("time_zone") {
		return request, nil
	}
	zone, ok := request.Text("time_zone")
	switch {
	case !ok:
		return request, wrongKind("time_zone", "a string", request.Kind("time_zone"))
	case request.Kind("run_date_time") == jsontext.KindString:
		text, _ := request.Text("run_date_time")
		at, _, err := z.LocalTime("run_date_time", text, zone)
		if at.String() == text && ReadZone(zone) == zone { // as in the thousands of items of an import
			return request, err
		}
		return request.With(map[string]string{"run_date_time": at.String(), "time_zone": ReadZone(zone)}), err
	case !request.Has("run_date_time") && !request.Has("after") && zone != "":
		return request, api.Errorf(api.Invalid, "time_zone", "run_date_time is missing: give it together with time_zone, or give after")
	}

	_, err := z.choose("time_zone", ReadZone(zone))
	return request.With(map[string]string{"time_zone": ReadZone(zone)}), err
}

// moveInUTC replaces the local time in a request that moves an item and names no zone. kept is the item's zone.
func (z Zones) moveInUTC(request Body, kept string) (Body, error) {
	text, _ := request.Text("run_date_time")
	if kept == "" || !IsLocal(text) { // if the request names a zone, itemInUTC has added the offset
		return request, nil
	}

	at, err := z.timeInKept(kept, text)
	return request.With(map[string]string{"run_date_time": at.String()}), err
}

// timeInKept reads the new time of an item in the zone that the item keeps.
func (z Zones) timeInKept(zone, text string) (eventlog.Time, error) {
	location, err := z.Find("time_zone", zone)
	if err != nil {
		return 0, err
	}

	at, _, err := timeIn(location, "run_date_time", text)
	return at, err
}
