package record

import (
	"bytes"
	"encoding/json/jsontext"
	"strings"

	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// Lists have a row for each run, so about is short, and reads only the beginning of large data.
const (
	aboutFieldsMax  = 3
	aboutLettersMax = 40 // of a name or a value
	aboutBytesMax   = 4 << 10
)

// A task's argument that JSON has no type for, such as a UUID or a date, is an object with these fields.
const (
	typeField  = "__type__"
	valueField = "__value__"
)

// largeField is the first field of an object that stands for a value in a file. It has the beginning of that value.
const largeField = "belfry_value"

// about tells a called run from the others of its step, which have the same name.
func about(l *projection.LiveJob) string {
	if l.CalledBy == nil {
		return ""
	}
	return Summary(l.Data)
}

// Summary returns the first strings and numbers of the data of a job, in one line. It leaves out the envelope of a task.
func Summary(data jsontext.Value) string {
	data = encrypted.Mask(data)

	var fields []string
	for d := jsontext.NewDecoder(bytes.NewReader(data[:min(len(data), aboutBytesMax)])); len(fields) < aboutFieldsMax; {
		token, err := d.ReadToken()
		if err != nil {
			break
		}
		within, read := d.StackIndex(d.StackDepth())
		isName := within == '{' && read%2 == 1
		if isName && d.StackDepth() == 1 && (token.String() == signature.Envelope || token.String() == signature.DjangoArgs) {
			if d.SkipValue() != nil {
				break
			}
			continue
		}

		if kind := token.Kind(); !isName && (kind == '"' || kind == '0') {
			value := token.String()
			if name := nameAt(d.StackPointer()); name != typeField {
				fields = append(fields, api.Cut(name, aboutLettersMax)+": "+api.Cut(value, aboutLettersMax))
			}
			if d.StackPointer().LastToken() == largeField {
				skipFields(d)
			}
		}
	}
	return strings.Join(strings.Fields(strings.Join(fields, ", ")), " ")
}

// skipFields skips the other fields of the current object.
func skipFields(d *jsontext.Decoder) {
	for d.PeekKind() != '}' {
		if d.SkipValue() != nil {
			return
		}
	}
}

// nameAt returns the name of the value at a pointer. The parts of a typed argument have the name of that argument.
func nameAt(pointer jsontext.Pointer) (name string) {
	for token := range pointer.Tokens() {
		if token == valueField || token == largeField {
			break
		}
		name = token
	}
	return name
}
