package project

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// document is TOML with the place of each key. A path has dots, as the fields in errors of the API: trigger.0.retry.backoff.
type document struct {
	file   string
	first  int // the line of the file at which the TOML begins
	text   string
	values map[string]any

	ends       []int          // the offsets of the line breaks
	offsets    map[string]int // by path
	statements []statement
	warnings   []Fault
}

// statement is a header of a table, or a key with its value.
type statement struct {
	path        string
	table       string // the path of the header above a key; that of a header is its own
	first, last int    // lines of the file
	comment     string // the rest of the line after a value
}

func parse(file, text string, first int) (*document, error) {
	d := &document{file: file, first: first, text: text, offsets: map[string]int{}}
	if err := toml.Unmarshal([]byte(text), &d.values); err != nil {
		line, message := script.ExplainTOML(text, err)
		return nil, faultf(file, first+line-1, api.Invalid, "this is not TOML: %s", message)
	}
	for n := range len(text) {
		if text[n] == '\n' {
			d.ends = append(d.ends, n)
		}
	}
	d.locate(text)
	return d, nil
}

// locate finds the places in a text that is valid.
func (d *document) locate(text string) {
	var p unstable.Parser
	p.Reset([]byte(text))
	table, lengths := "", map[string]int{}
	for p.NextExpression() {
		e := p.Expression()
		if e.Kind == unstable.KeyValue {
			from, to := int(e.Raw.Offset), int(e.Raw.Offset+e.Raw.Length)
			comment, _, _ := strings.Cut(text[to:], "\n")
			d.statements = append(d.statements, statement{d.locateKey(table, e), table, d.lineAt(from), d.lineAt(to), comment})
			continue
		}
		table = ""
		for keys := e.Key(); keys.Next(); {
			key := keys.Node()
			if table = d.note(table, string(key.Data), key); e.Kind == unstable.ArrayTable && keys.IsLast() {
				lengths[table]++
			}
			if n := lengths[table]; n > 0 {
				table = d.note(table, strconv.Itoa(n-1), key)
			}
			if line := d.lineAt(int(key.Raw.Offset)); keys.IsLast() {
				d.statements = append(d.statements, statement{path: table, table: table, first: line, last: line})
			}
		}
	}
}

// locateKey notes a key and those within its value, and returns its path.
func (d *document) locateKey(path string, e *unstable.Node) string {
	for keys := e.Key(); keys.Next(); {
		path = d.note(path, string(keys.Node().Data), keys.Node())
	}
	d.locateValue(path, e.Value())
	return path
}

func (d *document) locateValue(path string, value *unstable.Node) {
	if value.Kind == unstable.String {
		d.checkString(path, value)
	}

	for n, children := 0, value.Children(); children.Next(); n++ {
		switch child := children.Node(); {
		case value.Kind == unstable.InlineTable:
			d.locateKey(path, child)
		case child.Kind == unstable.InlineTable:
			d.locateValue(d.note(path, strconv.Itoa(n), child), child)
		default:
			d.locateValue(join(path, strconv.Itoa(n)), child)
		}
	}
}

// note remembers where a path first occurs, and returns it.
func (d *document) note(path, key string, at *unstable.Node) string {
	path = join(path, key)
	if _, known := d.offsets[path]; !known {
		d.offsets[path] = int(at.Raw.Offset)
	}
	return path
}

func join(path, key string) string {
	if path == "" || key == "" {
		return path + key
	}
	return path + "." + key
}

func (d *document) lineAt(offset int) int {
	n, _ := slices.BinarySearch(d.ends, offset)
	return d.first + n
}

// line is that of a path, or of the nearest table around it.
func (d *document) line(path string) int {
	for path != "" {
		if offset, found := d.offsets[path]; found {
			return d.lineAt(offset)
		}
		path = path[:max(0, strings.LastIndexByte(path, '.'))]
	}
	return d.first
}

// keys lists those of a table as they stand in the file. A function sees that order in its data.
func (d *document) keys(path string, table map[string]any) []string {
	return slices.SortedFunc(maps.Keys(table), func(a, b string) int {
		return cmp.Or(cmp.Compare(d.offsets[join(path, a)], d.offsets[join(path, b)]), cmp.Compare(a, b))
	})
}

// appendJSON appends a value. Dates and times become texts. The result is not valid for nan and inf, which JSON lacks.
func (d *document) appendJSON(to jsontext.Value, path string, value any) jsontext.Value {
	switch v := value.(type) {
	case map[string]any:
		to = append(to, '{')
		for n, key := range d.keys(path, v) {
			to = append(append(comma(to, n), api.JSON(key)...), ':')
			to = d.appendJSON(to, join(path, key), v[key])
		}
		return append(to, '}')
	case []any:
		to = append(to, '[')
		for n, element := range v {
			to = d.appendJSON(comma(to, n), join(path, strconv.Itoa(n)), element)
		}
		return append(to, ']')
	case float64:
		return append(to, formatFloat(v)...)
	case time.Time:
		value = v.Format(time.RFC3339Nano)
	case fmt.Stringer:
		value = v.String()
	}
	return append(to, api.JSON(value)...)
}

func comma(to []byte, n int) []byte {
	if n == 0 {
		return to
	}
	return append(to, ',')
}

// formatFloat keeps the point of 1.0, so that Python gets a float.
func formatFloat(f float64) string {
	switch size := math.Abs(f); {
	case size >= 1e16 || size != 0 && size < 1e-4:
		return strconv.FormatFloat(f, 'e', -1, 64)
	case f == math.Trunc(f):
		return strconv.FormatFloat(f, 'f', 1, 64)
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}
