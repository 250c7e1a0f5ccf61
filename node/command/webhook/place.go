package webhook

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"iter"
	"net/http"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// found is the string or the number at a place of a delivery. It is zero for other values.
type found struct {
	text     string
	isNumber bool
}

// find returns the first value at places such as "body.a.b or header.NAME".
func find(places string, header http.Header, data jsontext.Value) found {
	for place := range strings.SplitSeq(places, eventlog.HookOr) {
		if f := findOne(place, header, data); f.text != "" {
			return f
		}
	}
	return found{}
}

func findOne(place string, header http.Header, data jsontext.Value) (f found) {
	if name, isHeader := strings.CutPrefix(place, "header."); isHeader {
		return found{text: strings.ToValidUTF8(headerValue(header, name), "\uFFFD")}
	}

	switch value := valueAt(place, data); value.Kind() {
	case jsontext.KindNumber:
		return found{text: string(value), isNumber: true}
	case jsontext.KindString:
		_ = json.Unmarshal(value, &f.text) // it was read before
		return f
	default:
		return found{}
	}
}

// headerValue also finds a header of Standard Webhooks under its name at Svix, and the other way round.
func headerValue(header http.Header, name string) string {
	prefix, rest, _ := strings.Cut(strings.ToLower(name), "-")
	if prefix != "webhook" && prefix != "svix" {
		return header.Get(name)
	}
	return cmp.Or(header.Get(name), header.Get("webhook-"+rest), header.Get("svix-"+rest))
}

// valueAt returns the value at body.a.b, or nil.
func valueAt(place string, value jsontext.Value) jsontext.Value {
	for _, name := range strings.Split(place, ".")[1:] {
		value = member(value, name)
	}
	return value
}

// member returns a field of an object, or an element of a list by its number. It returns nil for a missing one.
func member(of jsontext.Value, name string) jsontext.Value {
	if of.Kind() != jsontext.KindBeginArray {
		return fieldsOf(of)[name]
	}

	wanted, err := strconv.Atoi(name)
	if err != nil {
		return nil
	}

	for n, element := range elementsOf(of) {
		if n == wanted {
			return element.Clone()
		}
	}
	return nil
}

func fieldsOf(value jsontext.Value) (fields map[string]jsontext.Value) {
	_ = json.Unmarshal(value, &fields, jsontext.AllowDuplicateNames(true)) // only an object has fields
	return fields
}

// elementsOf yields the elements of a list, each valid until the next. A list may have millions, so it collects none.
func elementsOf(value jsontext.Value) iter.Seq2[int, jsontext.Value] {
	return func(yield func(int, jsontext.Value) bool) {
		if value.Kind() != jsontext.KindBeginArray {
			return
		}

		d := jsontext.NewDecoder(bytes.NewReader(value), jsontext.AllowDuplicateNames(true))
		_, _ = d.ReadToken() // the bracket
		for n := 0; ; n++ {
			element, err := d.ReadValue()
			if err != nil || !yield(n, element) {
				return
			}
		}
	}
}

func lengthOf(list jsontext.Value) (length int) {
	for range elementsOf(list) {
		length++
	}
	return length
}
