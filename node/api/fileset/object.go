package fileset

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"maps"

	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// Placeholder stands for the files between Cut and Paste.
const Placeholder = "{}"

// Cut replaces the field "files" of a JSON object with Placeholder, so that a decoder need not scan it. Unless those
// files are cached, it returns the object and nil. The rest is valid JSON exactly if the object is.
func Cut(object []byte) (rest []byte, files *Set) {
	at, found := locate(object)
	if !found {
		return object, nil
	}

	files = recent.find(func(s *Set) bool {
		end := at + len(s.JSON)
		return end <= len(object) && string(object[at:end]) == s.JSON
	})
	if files == nil {
		return object, nil
	}
	return join(object[:at], Placeholder, object[at+len(files.JSON):]), files
}

// Paste puts the files in place of the Placeholder of a JSON object. A nil set changes nothing.
func (s *Set) Paste(object []byte) []byte {
	if s == nil {
		return object
	}
	at, found := locate(object)
	if !found {
		return object
	}
	return join(object[:at], s.JSON, object[at+len(Placeholder):])
}

var errNoObject = errors.New("it is not a valid JSON object")

// Fields splits a JSON object into its fields.
func Fields(object []byte) (map[string]jsontext.Value, error) {
	rest, files := Cut(object)
	if value := jsontext.Value(rest); value.Kind() != jsontext.KindBeginObject || !value.IsValid() {
		return nil, errNoObject
	}

	fields := maps.Collect(jsonsplit.Members(bytes.Clone(rest))) // the caller may reuse its memory
	if files != nil {
		fields["files"] = jsontext.Value(files.JSON)
	}
	return fields, nil
}

// locate returns where the value of the object's own field "files" begins, if it follows the name without white space.
func locate(object []byte) (at int, found bool) {
	if !bytes.Contains(object, []byte(`"files":{`)) {
		return 0, false
	}

	d := jsontext.NewDecoder(bytes.NewBuffer(object))
	first, err := d.ReadToken()
	if err != nil || first.Kind() != jsontext.KindBeginObject {
		return 0, false
	}
	for {
		name, err := d.ReadValue()
		if err != nil {
			return 0, false
		}
		if string(name) == `"files"` {
			colon := int(d.InputOffset())
			return colon + 1, bytes.HasPrefix(object[colon:], []byte(":{"))
		}
		if d.SkipValue() != nil {
			return 0, false
		}
	}
}

func join(before []byte, value string, after []byte) []byte {
	joined := make([]byte, 0, len(before)+len(value)+len(after))
	joined = append(joined, before...)
	joined = append(joined, value...)
	return append(joined, after...)
}
