package itemcmd

import (
	"bytes"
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
)

// nameOf is the name of the item in the file, "" if it has none.
func nameOf(r batchfile.Row) string {
	var named struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(r.Item, &named, lenient.Options()) // the name stays "" if it is not a string
	return named.Name
}

// readItemFile reads a file of items. Their ids depend on the user who sends them.
func readItemFile(line *cmdkit.CommandLine, path, user string) (*batchfile.File, error) {
	text, err := line.Files.Read(path, batchfile.BytesMax, fmt.Sprintf("create-many reads less than %d MB at once, so split it", int64(batchfile.BytesMax/1e6)))
	if err != nil {
		return nil, cmderr.Usagef("%v", err)
	}
	f := &batchfile.File{}
	if f.Rows, f.InLines, err = readItems(text); err != nil {
		return nil, cmderr.Usagef("%s: %v", path, err)
	}
	if len(f.Rows) == 0 {
		return nil, cmderr.Usagef("%s: it has no items", path)
	}
	if err := prepare(f, line, path); err != nil {
		return nil, err
	}
	addIDs(f.Rows, user, line.Flags.String("request-id"))
	return f, nil
}

// readItems reads the items of a file: JSON, or CSV. InLines is true if people know the items by their lines.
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
