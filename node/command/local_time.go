package command

import (
	"bytes"
	"cmp"
	"strings"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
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
	_, offset := splitTime(text)
	_, err := ParseTime("", text)
	return err == nil && offset == ""
}

func timeIn(location *time.Location, field, text string) (at eventlog.Time, note string, err error) {
	at, err = ParseTime(field, text)
	if _, offset := splitTime(text); err != nil || offset != "" || location == time.UTC {
		return at, "", err
	}
	moment, note := cron.Moment(location, at.Std())
	return eventlog.TimeOf(moment), cmp.Or(note, cron.ZoneNote(location.String())), nil
}

// boundsInUTC replaces the local times in the request to create or to update a trigger. They are those of its time zone,
// which is old if the request names none.
func (z Zones) boundsInUTC(entity eventlog.Entity, request jsontext.Value, old string) jsontext.Value {
	if entity != eventlog.EntityTrigger || !bytes.Contains(request, []byte("s_at")) {
		return request
	}
	var given map[string]jsontext.Value
	zone := old
	if json.Unmarshal(request, &given) != nil || given["time_zone"] != nil && json.Unmarshal(given["time_zone"], &zone) != nil {
		return request // decoding it says what is wrong
	}
	location, err := z.Find("time_zone", ReadZone(zone))
	if err != nil {
		return request // as before
	}
	for _, field := range []string{"starts_at", "ends_at"} {
		var text string
		if json.Unmarshal(given[field], &text) != nil {
			continue
		}
		if at, _, err := timeIn(location, field, text); err == nil {
			given[field], _ = jsontext.AppendQuote(nil, at.String()) // digits
		}
	}
	changed, _ := json.Marshal(given, json.Deterministic(true)) // it was read from JSON
	return changed
}

// itemInUTC replaces the local time in the request to create or to update an item.
func (z Zones) itemInUTC(entity eventlog.Entity, request jsontext.Value) (jsontext.Value, error) {
	if entity != eventlog.EntityItem || !bytes.Contains(request, []byte("time_zone")) {
		return request, nil
	}
	var given map[string]jsontext.Value
	if json.Unmarshal(request, &given) != nil || given["time_zone"] == nil {
		return request, nil // decoding it says what is wrong
	}
	var zone, text string
	if json.Unmarshal(given["time_zone"], &zone) != nil {
		return nil, wrongKind("time_zone", "a string", given["time_zone"].Kind())
	}
	delete(given, "time_zone")
	switch kind := given["run_date_time"].Kind(); {
	case kind == jsontext.KindString:
		_ = json.Unmarshal(given["run_date_time"], &text) // it is a string
		at, _, err := z.LocalTime("run_date_time", text, zone)
		if err != nil {
			return nil, err
		}
		given["run_date_time"], _ = jsontext.AppendQuote(nil, at.String()) // digits
	case given["run_date_time"] == nil && zone != "":
		return nil, api.Errorf(api.Invalid, "time_zone", "run_date_time is missing: give a date and time, as time_zone only says how to read it")
	}
	changed, _ := json.Marshal(given) // it was read from JSON
	return changed, nil
}
