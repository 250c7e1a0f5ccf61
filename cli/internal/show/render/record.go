package render

import (
	"bytes"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/node/api"
)

// valueWidth bounds a value that is printed beside its key. Longer values are printed below.
const valueWidth = 100

// Record has a line for each field in the order of the JSON, then the values with several lines, such as code.
// It also shows fields of later versions. inWords replaces the values of some fields.
func Record(raw jsontext.Value, inWords map[string]string) (string, error) {
	fields, err := fieldsOf(raw)
	if err != nil {
		return "", err
	}
	for n, f := range fields {
		var owner api.Applied
		if f.name == "applied" && json.Unmarshal(f.value, &owner, json.RejectUnknownMembers(true)) == nil { // hashes tell people nothing
			fields[n].value = api.JSON("from " + owner.File + " of the project " + owner.Project)
		}
		if text, ok := inWords[f.name]; ok {
			fields[n].value, _ = jsontext.AppendQuote(nil, text) // invalid UTF-8 is replaced
		}
	}
	markHidden(raw, fields)
	fields = unfold(fields)
	width := 0
	for _, f := range fields {
		width = max(width, utf8.RuneCountInString(f.name))
	}
	var lines, blocks strings.Builder
	for _, f := range fields {
		text, isBlock := f.show()
		if isBlock {
			fmt.Fprintf(&blocks, "\n%s\n", f.name)
			for line := range strings.Lines(strings.TrimRight(text, "\n")) {
				fmt.Fprintln(&blocks, strings.TrimRight("    "+ansi.Plain(strings.TrimRight(line, "\r\n")), " "))
			}
			continue
		}
		fmt.Fprintf(&lines, "%-*s  %s\n", width, f.name, text)
	}
	return lines.String() + blocks.String(), nil
}

// field is a member of a JSON object.
type field struct {
	name  string
	value jsontext.Value
}

func fieldsOf(object jsontext.Value) ([]field, error) {
	d := jsontext.NewDecoder(bytes.NewReader(object), Lenient())
	if _, err := d.ReadToken(); err != nil || object.Kind() != '{' {
		return nil, fmt.Errorf("the response is not a record: use -o json to see it")
	}
	var fields []field
	for d.PeekKind() != '}' {
		name, err := d.ReadToken()
		if err != nil {
			return nil, err
		}
		f := field{name: name.String()}
		value, err := d.ReadValue()
		if err != nil {
			return nil, err
		}
		f.value = value.Clone()
		fields = append(fields, f)
	}
	return fields, nil
}

// unfold replaces an object that holds text with several lines, such as an error with its
// traceback, by its members.
func unfold(fields []field) []field {
	var flat []field
	for _, f := range fields {
		members, err := fieldsOf(f.value)
		if err != nil || f.isUserData() || !slices.ContainsFunc(members, func(m field) bool { return strings.Contains(m.text(), "\n") }) {
			flat = append(flat, f)
			continue
		}
		for _, m := range members {
			flat = append(flat, field{f.name + "." + m.name, m.value})
		}
	}
	return flat
}

// show returns the text of a value, and whether it is a block of several lines.
func (f field) show() (text string, block bool) {
	switch kind := f.value.Kind(); {
	case kind == 'n':
		return "-", false
	case kind == '"':
		text := f.text()
		if strings.Contains(text, "\n") {
			return text, true
		}
		return cmp.Or(Printable(text), "-"), false
	case f.isUserData():
	case kind == '{' && f.reference() != "":
		return f.reference(), false
	case kind == '[' && f.rows() != "":
		return f.rows(), true
	}
	if len(f.value) > valueWidth {
		indented := f.value.Clone()
		if err := indented.Indent(jsontext.WithIndent("  "), Lenient()); err == nil {
			return ansi.Visible(string(indented)), true // Record would drop the controls, and change the value
		}
	}
	return string(f.value), false
}

// isUserData reports whether callers or functions chose the value. It is shown as JSON, so
// that people can copy it.
func (f field) isUserData() bool {
	return f.name == "data" || f.name == "result" || f.name == "cancel_on"
}

// text returns the value of a string, and "" for other kinds.
func (f field) text() string {
	if f.value.Kind() != '"' {
		return ""
	}
	text, _ := jsontext.AppendUnquote(nil, f.value) // invalid UTF-8 is replaced
	return string(text)
}

// reference shows {"id", "name"} as "name (id)", and returns "" for other objects.
func (f field) reference() string {
	members, err := fieldsOf(f.value)
	if err != nil || len(members) == 0 || len(members) > 2 || members[0].name != "id" {
		return ""
	}
	if len(members) == 1 {
		return Printable(members[0].text())
	}
	if members[1].name != "name" {
		return ""
	}
	return Printable(members[1].text()) + " (" + Printable(members[0].text()) + ")"
}

// rows shows a list of flat objects, such as lines of output, and returns "" for other lists.
func (f field) rows() string {
	var lines []string
	d := jsontext.NewDecoder(bytes.NewReader(f.value), Lenient())
	_, _ = d.ReadToken() // "[", as the kind said
	for d.PeekKind() != ']' {
		value, err := d.ReadValue()
		if err != nil {
			return ""
		}
		members, err := fieldsOf(value)
		if err != nil || slices.ContainsFunc(members, func(m field) bool { return m.value.Kind() == '{' || m.value.Kind() == '[' }) {
			return ""
		}
		var cells []string
		for _, m := range members {
			cell, _ := m.show()
			if text := m.text(); strings.Contains(text, "\x1b") { // colours of a line of output
				cell = ansi.Plain(text)
			}
			cells = append(cells, Printable(cell))
		}
		lines = append(lines, strings.Join(cells, "  "))
	}
	return strings.Join(lines, "\n")
}
