package itemfile

import (
	"cmp"
	"fmt"
	"math"
	"strconv"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/usertext"
	"github.com/belfryhq/belfry/node/zone"
)

// File is a file of items, and what the user should know about its times.
type File struct {
	batchfile.File
	ReadAsUTC    bool     // a time has neither an offset nor a zone
	ClockChanges []string // notes on due times that a clock change skips or repeats

	// pointIsDecimal is true if commas separate the cells. Elsewhere 1.234 may be a thousand and more.
	pointIsDecimal bool
}

// Read reads the items of a text in UTF-8: JSON, or CSV.
func Read(text []byte) (*File, error) {
	if !usertext.IsJSON(text) {
		return readCSV(text)
	}

	rows, inLines, err := batchfile.ReadJSONRows(text, "items")
	return &File{File: batchfile.File{Rows: rows, InLines: inLines}}, err
}

// Field returns a field of an item; "" unless it is a string.
func Field(row batchfile.Row, name string) string { return textOf(membersOf(row.Item)[name]) }

// membersOf returns nil unless the value is an object.
func membersOf(value jsontext.Value) (members map[string]jsontext.Value) {
	if json.Unmarshal(value, &members, batchfile.Lenient()) != nil {
		return nil
	}
	return members
}

func textOf(value jsontext.Value) (text string) {
	_ = json.Unmarshal(value, &text, batchfile.Lenient()) // it stays "" for another type
	return text
}

// encode writes strings, and values that were read from JSON.
func encode(value any) jsontext.Value {
	text, _ := json.Marshal(value, json.Deterministic(true), batchfile.Lenient()) // these always have JSON
	return text
}

// Prepare gives the items their form in the API, and ids that depend on user and again. It replaces local times by those
// in UTC, so that an item has the same id in any zone. Belfry says what is wrong with a row that stays as it is.
// The error is an [api.Error] about a field of times.
func (f *File) Prepare(times Times, user, again string) error {
	zones := command.Zones(new(zone.Database).Load)
	if err := times.check(zones); err != nil {
		return err
	}

	given := make([]string, len(f.Rows))
	noted := map[string]bool{}
	for n, row := range f.Rows {
		fields := membersOf(row.Item)
		if fields == nil {
			continue
		}

		renamed := plain(fields)
		completed := times.complete(fields)
		zoneName := cmp.Or(textOf(fields["time_zone"]), times.Zone)

		change, inUTC := f.toUTC(fields, zones, times.Zone)
		if inUTC {
			given[n] = zoneName
		}
		if change != "" && !noted[change] {
			noted[change] = true
			f.ClockChanges = append(f.ClockChanges, fmt.Sprintf("%s: %s", f.Place(row), change))
		}
		if renamed || completed || inUTC {
			f.Rows[n].Item = encode(fields)
		}
	}

	addIDs(f.Rows, user, again)
	f.restoreZones(given)
	return nil
}

// restoreZones gives each item its zone back, which its run may use.
func (f *File) restoreZones(names []string) {
	for n, name := range names {
		if name == "" {
			continue
		}

		row := &f.Rows[n]
		row.Item = fmt.Appendf(nil, `%s,"time_zone":%s}`, row.Item[:len(row.Item)-1], encode(name))
	}
}

// addZoneToDelays gives a zone to the items with after that have none. Call it after [File.Prepare], so that their ids stay.
// The CLI does not call it, since a node of 0.5.0 would refuse such rows.
func (f *File) addZoneToDelays(name string) {
	names := make([]string, len(f.Rows))
	for n, row := range f.Rows {
		if fields := membersOf(row.Item); fields["after"] != nil && fields["time_zone"] == nil && name != "UTC" {
			names[n] = name
		}
	}

	f.restoreZones(names)
}

// toUTC replaces the local time of an item, and reports whether it has. If the clocks change just then, change says when
// the item runs.
func (f *File) toUTC(fields map[string]jsontext.Value, zones command.Zones, byDefault string) (change string, ok bool) {
	var text, zoneName string
	if json.Unmarshal(fields["run_date_time"], &text) != nil || fields["time_zone"] != nil && json.Unmarshal(fields["time_zone"], &zoneName) != nil {
		return "", false
	}

	zoneName = cmp.Or(zoneName, byDefault)
	if zoneName == "" {
		f.ReadAsUTC = f.ReadAsUTC || command.IsLocal(text)
		if fields["time_zone"] == nil {
			return "", false
		}
	}

	at, change, err := zones.LocalTime("", text, zoneName)
	if err != nil {
		return "", false
	}

	delete(fields, "time_zone")
	fields["run_date_time"], _ = json.Marshal(at) // digits
	return change, true
}

// plain gives the fields of an item their names and forms in the API, and reports whether it has changed some. Other
// programs write "Run Date Time", and 1.0 or "1" for the priority 1.
func plain(fields map[string]jsontext.Value) (changed bool) {
	for written, value := range fields {
		if name := fieldName(written); name != written && isColumn(name) && fields[name] == nil {
			fields[name], changed = value, true
			delete(fields, written)
		}
	}
	var priority string
	if json.Unmarshal(fields["priority"], &priority) != nil { // some programs write all values as text
		priority = string(fields["priority"])
	}
	if number, err := strconv.ParseFloat(priority, 64); err == nil && math.Abs(number) <= api.PriorityMax {
		short := jsontext.Value(strconv.AppendFloat(nil, number, 'f', -1, 64))
		changed = changed || string(short) != string(fields["priority"])
		fields["priority"] = short
	}
	return changed
}
