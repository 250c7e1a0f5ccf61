package cli

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// fileItem is an item of a file.
type fileItem struct {
	at   int // its line, or its number in a JSON array, from 1
	item jsontext.Value
	// derivedID is true if addIDs has set the id.
	derivedID bool
}

// name is the name of the item in the file, "" if it has none.
func (r fileItem) name() string {
	var named struct {
		Name string `json:"name"`
	}
	_ = json.Unmarshal(r.item, &named, lenient()) // the name stays "" if it is not a string
	return named.Name
}

// itemFile has the items of a file, as the API takes them.
type itemFile struct {
	rows      []fileItem
	inLines   bool     // people know the items by their lines, not by their number
	readAsUTC bool     // a time has neither an offset nor a zone
	changes   []string // what clocks that change do to items
}

// readItemFile reads a file of items. Their ids depend on the user who sends them.
func readItemFile(line *commandLine, path, user string) (*itemFile, error) {
	text, err := line.read(path, itemsFileMax, fmt.Sprintf("create-many reads less than %d MB at once, so split it", int64(itemsFileMax/1e6)))
	if err != nil {
		return nil, usagef("%v", err)
	}
	f := &itemFile{}
	if f.rows, f.inLines, err = readItems(text); err != nil {
		return nil, usagef("%s: %v", path, err)
	}
	if len(f.rows) == 0 {
		return nil, usagef("%s: it has no items", path)
	}
	if err := f.prepare(line, path); err != nil {
		return nil, err
	}
	addIDs(f.rows, user, line.flags.String("request-id"))
	return f, nil
}

// place says where an item stands in the file.
func (f *itemFile) place(r fileItem) string {
	return fmt.Sprintf("%s %d", strings.TrimSuffix(f.unit(), "s"), r.at)
}

func (f *itemFile) unit() string {
	if f.inLines {
		return "lines"
	}
	return "items"
}

// readItems reads the items of a file: JSON, or CSV. inLines is true if people know the items by their lines.
func readItems(text []byte) (rows []fileItem, inLines bool, err error) {
	if isJSON(text) {
		return readJSONRows(text, "items")
	}
	rows, err = readCSVItems(text)
	return rows, true, err
}

// beforeJSON matches lines that people put before JSON: comments, and the mark of code in Markdown.
var beforeJSON = regexp.MustCompile("\\A(?:\\s*(?:#|//|/\\*|```).*\n)*\\s*")

// isJSON reports whether a text is meant as JSON: an array or an object. Comments may precede it. They are errors, but
// the errors about CSV would not help.
func isJSON(text []byte) bool {
	rest := text[len(beforeJSON.Find(text)):]
	return len(rest) > 0 && (rest[0] == '[' || rest[0] == '{')
}

// readJSONRows reads an array of items or messages, or one after the other, as in JSON lines. It also reads the request of
// the API, whose only field is list: {"items": […]}.
func readJSONRows(text []byte, list string) (rows []fileItem, inLines bool, err error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(text), lenient())
	line, counted := 1, 0
	for {
		if kind := d.PeekKind(); kind == jsontext.KindEndArray || kind == jsontext.KindBeginArray && d.StackDepth() == 0 {
			if _, err = d.ReadToken(); err != nil {
				break
			}
			continue
		}
		var value jsontext.Value
		if value, err = d.ReadValue(); err != nil {
			break
		}
		end := int(d.InputOffset())
		row := fileItem{at: len(rows) + 1, item: text[end-len(value) : end : end]}
		if d.StackDepth() == 0 {
			line += bytes.Count(text[counted:end-len(value)], []byte("\n"))
			inLines, counted, row.at = true, end-len(value), line
		}
		rows = append(rows, row)
	}
	if !errors.Is(err, io.EOF) {
		return nil, false, fmt.Errorf("this is not JSON (%s)", jsonFault(text, err))
	}
	var request map[string]jsontext.Value
	if len(rows) == 1 && inLines && json.Unmarshal(rows[0].item, &request) == nil && len(request) == 1 && request[list].Kind() == jsontext.KindBeginArray {
		return readJSONRows(request[list], list)
	}
	return rows, inLines, nil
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
func addIDs(rows []fileItem, user, again string) {
	equal := map[[sha256.Size]byte]int{}
	for n := range rows {
		var fields map[string]jsontext.Value
		if json.Unmarshal(rows[n].item, &fields, lenient()) != nil || fields == nil || fields["id"] != nil {
			continue // if it is not an item, Belfry refuses it
		}
		content := fmt.Appendf(nil, "%q %q %s ", user, again, canonicalItem(fields))
		first := sha256.Sum256(append(content, '1'))
		equal[first]++
		sum := sha256.Sum256(strconv.AppendInt(content, int64(equal[first]), 10))
		id, _ := json.Marshal(eventlog.PrefixItem + base32.HexEncoding.EncodeToString(sum[:])[:idLength]) // letters and digits
		members, comma := bytes.TrimSpace(rows[n].item)[1:], ","
		if len(fields) == 0 {
			comma = ""
		}
		rows[n].derivedID = true
		rows[n].item = slices.Concat([]byte(`{"id":`), id, []byte(comma), members)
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
	text, err := json.Marshal(fields, json.Deterministic(true), lenient())
	content := jsontext.Value(text)
	if err == nil {
		_ = content.Format(jsontext.ReorderRawObjects(true), lenient()) // it is valid
	}
	return content
}

// idLength is the length of Belfry's ids without their prefix.
const idLength = 26
