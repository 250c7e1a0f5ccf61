package itemcmd

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/cli/internal/batchfile"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/lenient"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/zone"
)

// itemFile is a file of items, and what the user should know about its times.
type itemFile struct {
	batchfile.File
	readAsUTC bool     // a time has neither an offset nor a zone
	changes   []string // what clocks that change do to items
}

// nameOf is the name of the item in the file, "" if it has none.
func nameOf(r batchfile.Row) string {
	var named struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(r.Item, &named, lenient.Options()) // the name stays "" if it is not a string
	return named.Name
}

// readItemFile reads a file of items. Their ids depend on the user who sends them.
func readItemFile(s *cmdkit.Session, due dueOptions, path, user string) (*itemFile, error) {
	text, err := s.Files.Read(path, batchfile.BytesMax, fmt.Sprintf("create-many reads less than %d MB at once, so split it", int64(batchfile.BytesMax/1e6)))
	if err != nil {
		return nil, cmderr.Usagef("%v", err)
	}

	f := &itemFile{}
	f.Rows, f.InLines, err = readItems(text)
	if err != nil {
		return nil, cmderr.Usagef("%s: %v", path, err)
	}
	if len(f.Rows) == 0 {
		return nil, cmderr.Usagef("%s: it has no items", path)
	}

	if err := f.prepare(s, due, path); err != nil {
		return nil, err
	}
	addIDs(f.Rows, user, s.Conn.Options.RequestID)
	return f, nil
}

// prepare gives the items their form in the API. It replaces local times by those in UTC, so that an item has the same id
// in any zone. Items without a zone of their own have that of --time-zone. It fails if an item was due too long ago.
// Belfry says what is wrong with a row that stays as it is.
func (f *itemFile) prepare(s *cmdkit.Session, due dueOptions, path string) error {
	zones := command.Zones(new(zone.Database).Load)
	if _, _, err := zones.LocalTime("", "2000-01-01 00:00", due.zone); err != nil {
		return cmderr.Usagef("--time-zone: %s", api.AsError(err).Message)
	}

	noted := map[string]bool{}
	for n, row := range f.Rows {
		var fields map[string]jsontext.Value
		if json.Unmarshal(row.Item, &fields, lenient.Options()) != nil || fields == nil {
			continue
		}

		changed := plain(fields)
		change, ok := f.toUTC(fields, zones, due.zone)
		if change != "" && !noted[change] {
			noted[change] = true
			f.changes = append(f.changes, fmt.Sprintf("%s: %s", f.Place(row), change))
		}
		if changed || ok {
			f.Rows[n].Item, _ = json.Marshal(fields, json.Deterministic(true), lenient.Options()) // it was read from JSON
		}

		var at string
		if json.Unmarshal(fields["run_date_time"], &at) != nil {
			continue
		}
		if err := due.check(s, at); err != nil {
			return cmderr.Usagef("%s: %s, %q: %v", path, f.Place(row), nameOf(row), err)
		}
	}
	return nil
}

// toUTC replaces the local time of an item, and reports whether it has. If the clocks change just then, change says when
// the item runs.
func (f *itemFile) toUTC(fields map[string]jsontext.Value, zones command.Zones, byDefault string) (change string, ok bool) {
	var text, zoneName string
	if json.Unmarshal(fields["run_date_time"], &text) != nil || fields["time_zone"] != nil && json.Unmarshal(fields["time_zone"], &zoneName) != nil {
		return "", false
	}

	zoneName = cmp.Or(zoneName, byDefault)
	if zoneName == "" {
		f.readAsUTC = f.readAsUTC || command.IsLocal(text)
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

// readItems reads the items of a file: JSON, or CSV. inLines is true if people know the items by their lines.
func readItems(text []byte) (rows []batchfile.Row, inLines bool, err error) {
	if textfile.IsJSON(text) {
		return batchfile.ReadJSONRows(text, "items")
	}
	rows, err = readCSVItems(text)
	return rows, true, err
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

// addIDs gives each item without an id one that is a hash of its content, the user, and the
// text in again. So Belfry recognises an item that is sent again. Equal rows get different
// ids. With another text in again, people store the same file once more.
func addIDs(rows []batchfile.Row, user, again string) {
	equal := map[[sha256.Size]byte]int{}
	for n := range rows {
		var fields map[string]jsontext.Value
		if json.Unmarshal(rows[n].Item, &fields, lenient.Options()) != nil || fields == nil || fields["id"] != nil {
			continue // if it is not an item, Belfry refuses it
		}
		content := fmt.Appendf(nil, "%q %q %s ", user, again, canonicalItem(fields))
		first := sha256.Sum256(append(content, '1'))
		equal[first]++
		sum := sha256.Sum256(strconv.AppendInt(content, int64(equal[first]), 10))
		id, _ := json.Marshal(eventlog.PrefixItem + base32.HexEncoding.EncodeToString(sum[:])[:idLength]) // letters and digits
		members, comma := bytes.TrimSpace(rows[n].Item)[1:], ","
		if len(fields) == 0 {
			comma = ""
		}
		rows[n].DerivedID = true
		rows[n].Item = slices.Concat([]byte(`{"id":`), id, []byte(comma), members)
	}
}

// canonicalItem returns the same text for the same item. The order of the fields and the format of
// the time do not matter, because spreadsheets change the format.
func canonicalItem(fields map[string]jsontext.Value) jsontext.Value {
	var at string
	if json.Unmarshal(fields["run_date_time"], &at) == nil {
		if t, err := command.ParseTime("", at); err == nil {
			fields["run_date_time"], _ = json.Marshal(t.String()) // digits
		}
	}
	text, err := json.Marshal(fields, json.Deterministic(true), lenient.Options())
	content := jsontext.Value(text)
	if err == nil {
		_ = content.Format(jsontext.ReorderRawObjects(true), lenient.Options()) // it is valid
	}
	return content
}

// idLength is the length of Belfry's ids without their prefix.
const idLength = 26
