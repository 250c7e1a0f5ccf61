package cli

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// This file derives the command of a kind of record from its description in node/api.

// cells replace what columns show, by the heads of the columns.
type cells[R any] map[string]func(R) string

// flags replace the flags of fields, by the names of the fields.
type flags map[string][]fieldFlag

// entityOf returns a kind of record on the command line. Its record is R.
func entityOf[R any](of eventlog.Entity, shown cells[R], set flags) entity[R] {
	kind := api.KindOf(of)
	n := entity[R]{name: string(of), argument: "NAME_OR_ID", kind: kind}
	if api.Prefix(n.name) == "" {
		n.argument = "ID"
	}
	for _, c := range kind.Columns {
		cell := shown[c.Head]
		if cell == nil {
			cell = cellOf[R](c.Fields)
		}
		n.columns = append(n.columns, column[R]{c.Head, cell})
	}
	for _, f := range kind.Fields {
		switch own, replaced := set[f.Name]; {
		case replaced:
			n.fields = append(n.fields, own...)
		case f.Help != "":
			n.fields = append(n.fields, flagOf(f, kind.Input))
		}
	}
	return n
}

// records is the command of definitions, with the verbs that all of them have, and others.
func records[R any](n entity[R], others ...verb) verb {
	return group(n.name, n.kind.About, append([]verb{
		n.create(nil), n.get(), n.list([]cli.Flag{nameFilter()}, byName), n.count([]cli.Flag{nameFilter()}, byName), n.update(), n.delete(),
	}, others...)...)
}

// example returns the command lines that show a verb.
func (n entity[R]) example(verb string) string {
	var lines []string
	for _, line := range n.kind.Examples {
		if strings.HasPrefix(line+" ", "belfry "+n.name+" "+verb+" ") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// required lists the flags that a create needs. What it runs is checked apart, as that is a function or an automation.
func (n entity[R]) required() (names []string) {
	var needed map[string]jsontext.Value
	_ = json.Unmarshal([]byte(n.kind.Create), &needed) // a constant
	if needed["id"] != nil {
		names = append(names, "id")
	}
	for _, f := range n.kind.Fields {
		if needed[f.Name] != nil && f.Help != "" && f.Name != "function" {
			names = append(names, flagName(f))
		}
	}
	return names
}

func flagName(f api.Field) string {
	if f.Flag != "" {
		return f.Flag
	}
	return strings.ReplaceAll(f.Name, "_", "-")
}

// flagOf returns the flag that sets a field of input. The field's type says how the flag is read.
func flagOf(f api.Field, input any) fieldFlag {
	index, _ := fieldIndex(reflect.TypeOf(input), f.Name)
	t := reflect.TypeOf(input).FieldByIndex(index).Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	flag := textField(flagName(f), f.Help)
	switch {
	case t == reflect.TypeFor[jsontext.Value]():
		flag = jsonField(flagName(f), f.Help)
	case t == reflect.TypeFor[api.RetryInput]():
		flag = flag.by(readRetry)
	case f.Name == "start_within", f.Name == "jitter":
		flag = flag.by(readRemovable)
	case t.Kind() == reflect.Int:
		flag = numberField(flagName(f), f.Help, f.Default)
	case t.Kind() == reflect.Bool:
		flag = boolField(flagName(f), f.Help)
	case t.Kind() == reflect.Slice:
		flag = flag.by(func(s *session, flag string) (any, error) { return readList(s.line, flag, f) })
	}
	return flag.as(f.Name)
}

// readList reads the JSON list of a flag. The node checks its elements, and says which one is wrong.
func readList(line *commandLine, flag string, f api.Field) (any, error) {
	text, err := line.value(flag, api.RequestBytesMax, f.Example)
	if err != nil {
		return nil, err
	}
	if text.Kind() != jsontext.KindBeginArray {
		return nil, usagef("--%s is not a list of %s: write it like '%s'", flag, strings.ReplaceAll(f.Name, "_", " "), f.Example)
	}
	return text, nil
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
			return orHidden("", names[0], hidden.Interface().([]string))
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
		return formatTime(v)
	case eventlog.Ref:
		return nameOrID(v)
	case []string:
		return strings.Join(v, ",")
	case fmt.Stringer:
		return v.String()
	}
	switch field.Kind() {
	case reflect.String:
		return field.String()
	case reflect.Bool:
		return yesNo(field.Bool())
	case reflect.Slice:
		return strconv.Itoa(field.Len())
	default:
		return fmt.Sprint(field.Interface())
	}
}
