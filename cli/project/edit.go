package project

import (
	"bytes"
	"encoding/json/jsontext"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// The TOML library writes whole documents, and would lose the comments and the order of a person's file. So this file edits lines.

// lineWidth is how long a list may be before each element gets a line.
const lineWidth = 100

// set gives a key of a table a value, and leaves the rest of the file as it is. Without a value it removes the key, and
// without a key the table.
func (t *tree) set(file, table, key string, value jsontext.Value) error {
	text, err := t.read(file)
	if err != nil {
		return err
	}
	doc, err := blockOf(file, text)
	if file == manifest {
		doc, err = parse(file, text, 1)
	}
	if err != nil {
		return err
	}
	within := func(s statement, path string) bool {
		return path == "" || s.path == path || strings.HasPrefix(s.path, path+".")
	}
	first := slices.IndexFunc(doc.statements, func(s statement) bool { return within(s, table) })
	if first < 0 || !within(statement{path: doc.statements[first].table}, table) {
		return faultf(file, doc.line(table), api.Invalid, "export cannot edit a record in braces or with dotted keys: give it a table of its own, with a header in brackets")
	}
	lines, written := strings.Split(text, "\n"), ""
	after, header := doc.statements[first].first-1, "["+table+"]\n" // a table that only has tables within needs no header
	if table == "" {
		header = ""
	}
	for _, s := range doc.statements {
		if s.table == table {
			after, header = s.last, ""
		}
	}
	if value != nil {
		written = header + keyLine(key, value)
	}
	removed := map[int]bool{}
	for _, s := range doc.statements {
		if s.path == join(table, key) && s.table == table && value != nil {
			after, written = s.last, written+s.comment
		}
		for line := s.first; line <= s.last && within(s, join(table, key)); line++ {
			removed[line] = true
		}
	}
	if file != manifest && written != "" {
		written = "# " + strings.ReplaceAll(written, "\n", "\n# ")
	}
	var next []string
	for n, line := range lines {
		if !removed[n+1] {
			next = append(next, line)
		}
		if n+1 == after && written != "" {
			next = append(next, written)
		}
	}
	t.edits[file] = strings.Join(next, "\n")
	return nil
}

// keyLine writes a key with its value. A long list takes several lines.
func keyLine(key string, value jsontext.Value) string {
	line := key + " = " + inline(value)
	if value.Kind() != jsontext.KindBeginArray || len(line) <= lineWidth {
		return line
	}
	var b strings.Builder
	for _, element := range elements(value) {
		b.WriteString("  " + inline(element) + ",\n")
	}
	return key + " = [\n" + b.String() + "]"
}

var bareKey = regexp.MustCompile(`^"[A-Za-z0-9_-]+"$`)

// inline writes JSON that fitsTOML in one line.
func inline(value jsontext.Value) string {
	parts, texts := elements(value), []string{}
	switch value.Kind() {
	case jsontext.KindBeginArray:
		for _, element := range parts {
			texts = append(texts, inline(element))
		}
		return "[" + strings.Join(texts, ", ") + "]"
	case jsontext.KindBeginObject:
		for member := range slices.Chunk(parts, 2) {
			key := inline(member[0])
			if bareKey.MatchString(key) {
				key = key[1 : len(key)-1]
			}
			texts = append(texts, key+" = "+inline(member[1]))
		}
		if len(texts) == 0 {
			return "{}"
		}
		return "{ " + strings.Join(texts, ", ") + " }"
	case jsontext.KindString:
		if text := textOf(value); strings.Contains(text, `"`) && !strings.ContainsFunc(text, func(r rune) bool { return r == '\'' || !strconv.IsPrint(r) }) {
			return "'" + text + "'"
		}
		return strings.ReplaceAll(string(api.JSON(textOf(value))), "\x7f", `\u007f`) // the other escapes are those of JSON
	default:
		return string(value)
	}
}

// elements returns those of a list, or the keys and values of an object in turns.
func elements(value jsontext.Value) (parts []jsontext.Value) {
	d := jsontext.NewDecoder(bytes.NewBuffer(value))
	_, _ = d.ReadToken() // a value that is no list or object ends here
	for d.StackDepth() > 0 {
		part, err := d.ReadValue()
		if err != nil {
			break
		}
		parts = append(parts, part.Clone())
	}
	return parts
}

// fitsTOML says whether JSON comes back from TOML as it was. TOML lacks null and long numbers.
func fitsTOML(value jsontext.Value) bool {
	switch text := string(value); value.Kind() {
	case jsontext.KindNull:
		return false
	case jsontext.KindNumber:
		whole, _ := strconv.ParseInt(text, 10, 64)
		float, _ := strconv.ParseFloat(text, 64)
		return text == strconv.FormatInt(whole, 10) || text == formatFloat(float)
	default:
		return !slices.ContainsFunc(elements(value), func(part jsontext.Value) bool { return !fitsTOML(part) })
	}
}

// emptyLike is the empty value of the same kind. It stands in for null, which TOML lacks.
func emptyLike(value jsontext.Value) jsontext.Value {
	switch value.Kind() {
	case jsontext.KindBeginArray:
		return jsontext.Value("[]")
	case jsontext.KindNumber:
		return jsontext.Value("0")
	case jsontext.KindTrue, jsontext.KindFalse:
		return jsontext.Value("false")
	default:
		return jsontext.Value(`""`)
	}
}
