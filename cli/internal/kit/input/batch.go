package input

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
)

// This file reads a JSON file of items or messages.

// BatchBytesMax bounds a file, in bytes. That is about two million items, for which the command needs some GB of memory.
const BatchBytesMax = 200e6

// Row is an item or a message of a file.
type Row struct {
	At   int // its line, or its number in a JSON array, from 1
	Item jsontext.Value
}

// lenient accepts invalid UTF-8 and duplicate names, so that Belfry refuses only the row that has them.
func lenient() json.Options {
	return json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
}

// Batch has the rows of a file, as the API takes them.
type Batch struct {
	Rows    []Row
	InLines bool // people know the rows by their lines, not by their number
}

// ReadJSONRows reads an array of items or messages, or one after the other, as in JSON lines. It also reads the request of
// the API, whose only field is list: {"items": […]}.
func ReadJSONRows(text []byte, list string) (rows []Row, inLines bool, err error) {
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
		return nil, false, fmt.Errorf("this is not JSON (%s)", JSONFault(text, err))
	}
	var request map[string]jsontext.Value
	if len(rows) == 1 && inLines && json.Unmarshal(rows[0].Item, &request) == nil && len(request) == 1 && request[list].Kind() == jsontext.KindBeginArray {
		return ReadJSONRows(request[list], list)
	}
	return rows, inLines, nil
}
