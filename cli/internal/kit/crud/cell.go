package crud

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// ColumnsFor returns the columns of a table of records. It has KEY if one of them has a key, and says what they wait for
// if one of them waits. A terminal gets TITLE in place of NAME, while a script gets the name that other commands accept.
func (n Entity[R]) ColumnsFor(term *terminal.Terminal, records []R) []render.Column[R] {
	columns := slices.Clone(n.Columns)
	after := func(head string, more ...render.Column[R]) {
		columns = slices.Insert(columns, 1+slices.IndexFunc(columns, func(c render.Column[R]) bool { return c.Head == head }), more...)
	}
	if n.KeyOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.KeyOf(r) != "" }) {
		after("NAME", render.Column[R]{Head: "KEY", Cell: n.KeyOf})
	}
	if n.ModuleOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.ModuleOf(r) != "" }) {
		after("NAME", render.Column[R]{Head: "MODULE", Cell: n.ModuleOf})
	}
	if n.WaitOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.WaitOf(r) != nil }) {
		after("STATUS", describe.WaitColumns(n.WaitOf)...)
	}
	if n.HeldOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.HeldOf(r) != nil }) {
		after("STATUS", render.Column[R]{Head: "HELD", Cell: func(r R) string { return describe.HeldInShort(n.HeldOf(r)) }})
	}
	if n.RerunOf != nil && slices.ContainsFunc(records, func(r R) bool { return n.RerunOf(r) != nil }) {
		after("STATUS", render.Column[R]{Head: "RERUN", Cell: func(r R) string { return string(cmp.Or(n.RerunOf(r), &api.Rerun{}).Status) }})
	}

	hasTitles := n.Kind.Entity == eventlog.EntityItem || n.Kind.Entity == eventlog.EntityRun
	if hasTitles && term.IsTerminal(term.Out) {
		at := slices.IndexFunc(columns, func(c render.Column[R]) bool { return c.Head == "NAME" })
		columns[at] = render.Column[R]{Head: "TITLE", Cell: cellOf[R]([]string{"title", "name"})}
	}
	return columns
}

// cellOf returns the text of the first of these fields that has a value.
func cellOf[R any](names []string) func(R) string {
	var indexes [][]int
	for _, name := range names {
		if index, ok := fieldIndex(reflect.TypeFor[R](), name); ok {
			indexes = append(indexes, index)
		}
	}
	return func(record R) string {
		for _, index := range indexes {
			if text := cell(reflect.ValueOf(record).FieldByIndex(index)); text != "" {
				return text
			}
		}
		if hidden := reflect.ValueOf(record).FieldByName("Hidden"); hidden.IsValid() && len(names) > 0 {
			return render.OrHidden("", names[0], hidden.Interface().([]string))
		}
		return ""
	}
}

// cell is a value as tables show it.
func cell(field reflect.Value) string {
	if field.Kind() == reflect.Pointer {
		if field.IsNil() {
			return ""
		}
		field = field.Elem()
	}
	switch v := field.Interface().(type) {
	case eventlog.Time:
		return render.Time(v)
	case eventlog.Ref:
		return render.NameOrID(v)
	case []string:
		return strings.Join(v, ",")
	case fmt.Stringer:
		return v.String()
	}
	switch field.Kind() {
	case reflect.String:
		return field.String()
	case reflect.Bool:
		return render.YesNo(field.Bool())
	case reflect.Slice:
		return strconv.Itoa(field.Len())
	default:
		return fmt.Sprint(field.Interface())
	}
}

// fieldIndex finds the field of a struct by its name in JSON.
func fieldIndex(t reflect.Type, name string) ([]int, bool) {
	fields := reflect.VisibleFields(t)
	n := slices.IndexFunc(fields, func(f reflect.StructField) bool {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		return tag == name
	})
	if n < 0 {
		return nil, false
	}
	return fields[n].Index, true
}
