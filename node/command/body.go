package command

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"

	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// Body is the JSON of a request, split into its fields. It never changes. A malformed body has no fields:
// Decode says what is wrong with it.
type Body struct {
	JSON   jsontext.Value
	fields map[string]jsontext.Value
}

// ReadBody splits a request into its fields.
func ReadBody(request []byte) Body {
	fields, err := fileset.Fields(request)
	if err != nil {
		return Body{JSON: request}
	}
	return Body{JSON: request, fields: fields}
}

// Has says whether the body has a field, which may be null.
func (b Body) Has(field string) bool { return b.fields[field] != nil }

// Kind is the kind of a field's value; jsontext.KindInvalid if the field is absent.
func (b Body) Kind(field string) jsontext.Kind { return b.fields[field].Kind() }

// Text returns the string in a field, or "". ok is false if the field has a value other than a string or null.
func (b Body) Text(field string) (text string, ok bool) {
	value := b.fields[field]
	return jsonsplit.Text(value), value == nil || value.Kind() == jsontext.KindString || value.Kind() == jsontext.KindNull
}

// MalformedWith says that the body is malformed and contains a text. It only chooses between errors.
func (b Body) MalformedWith(text string) bool {
	return b.fields == nil && bytes.Contains(b.JSON, []byte(text))
}

func (b Body) hasNull() bool {
	for _, value := range b.fields {
		if value.Kind() == jsontext.KindNull {
			return true
		}
	}
	return false
}

// With returns a copy that has some strings, and lacks some fields. The body must be well-formed.
func (b Body) With(texts map[string]string, without ...string) Body {
	b.fields = maps.Clone(b.fields)
	for field, text := range texts {
		b.fields[field], _ = jsontext.AppendQuote(nil, text) // invalid UTF-8 becomes U+FFFD
	}
	for _, field := range without {
		delete(b.fields, field)
	}
	b.JSON = joinFields(b.fields)
	return b
}

func joinFields(fields map[string]jsontext.Value) jsontext.Value {
	files := fileset.Cached(fields["files"])
	if files != nil {
		fields = maps.Clone(fields)
		fields["files"] = jsontext.Value(fileset.Placeholder)
	}

	object, _ := json.Marshal(fields, json.Deterministic(true)) // it was read from JSON
	return files.Paste(object)
}
