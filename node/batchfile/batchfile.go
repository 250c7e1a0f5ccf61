// Package batchfile reads a file of items or messages, and splits it into requests.
package batchfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/usertext"
)

// BytesMax bounds a file, in bytes. That is about two million items, for which the command needs some GB of memory.
const BytesMax = 200e6

// Row is an item or a message of a file.
type Row struct {
	At   int // its line, or its number in a JSON array, from 1
	Item jsontext.Value
	// DerivedID is true if the command has derived the id from the content.
	DerivedID bool
	// Cells are the keys of the data whose values are cells of CSV, and so have no type of their own.
	Cells []string
	// Typed is true if some Cells were converted. A derived id does not depend on that.
	Typed bool
}

// Lenient accepts invalid UTF-8 and duplicate names, so that Belfry refuses only the row that has them.
func Lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// File has the rows of a file, as the API takes them.
type File struct {
	Rows    []Row
	InLines bool // people know the rows by their lines, not by their number
}

// PartBytesMax bounds the rows of one request. It leaves room for the rest of the message.
const PartBytesMax = api.RequestBytesMax - 4<<10

// Place says where a row stands in the file.
func (f *File) Place(r Row) string {
	return fmt.Sprintf("%s %d", strings.TrimSuffix(f.Unit(), "s"), r.At)
}

// Unit is what Place counts, in the plural.
func (f *File) Unit() string {
	if f.InLines {
		return "lines"
	}
	return "items"
}

// ReadJSONRows reads an array of items or messages, or one after the other, as in JSON lines. It also reads the request of
// the API, whose only field is list: {"items": […]}.
func ReadJSONRows(text []byte, list string) (rows []Row, inLines bool, err error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(text), Lenient())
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
		row := Row{At: len(rows) + 1, Item: text[end-len(value) : end : end]}
		if d.StackDepth() == 0 {
			line += bytes.Count(text[counted:end-len(value)], []byte("\n"))
			counted = end - len(value)
			row.At = line
			inLines = true
		}
		rows = append(rows, row)
	}
	if !errors.Is(err, io.EOF) {
		return nil, false, fmt.Errorf("this is not JSON (%s)", usertext.JSONFault(text, err))
	}
	var request map[string]jsontext.Value
	if len(rows) == 1 && inLines && json.Unmarshal(rows[0].Item, &request) == nil && len(request) == 1 && request[list].Kind() == jsontext.KindBeginArray {
		return ReadJSONRows(request[list], list)
	}
	return rows, inLines, nil
}

// Parts cuts rows so that each part fits in a request.
func Parts(rows []Row) [][]Row {
	var all [][]Row
	begin, size := 0, 0
	for i, r := range rows {
		if i > begin && (i-begin == api.ManyMax || size+len(r.Item)+1 > PartBytesMax) {
			all = append(all, rows[begin:i])
			begin = i
			size = 0
		}
		size += len(r.Item) + 1
	}
	return append(all, rows[begin:])
}
