package crud

import (
	"reflect"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// This file derives the command of a kind of record from its description in node/api.

// Cells replace what columns show, by the heads of the columns.
type Cells[R any] map[string]func(R) string

// Flags replace the flags of fields, by the names of the fields.
type Flags map[string][]FieldFlag

// Of returns a kind of record on the command line. Its record is R.
func Of[R any](of eventlog.Entity, shown Cells[R], set Flags) Entity[R] {
	kind := api.KindOf(of)
	n := Entity[R]{Name: string(of), Argument: "NAME_OR_ID", Kind: kind}
	if api.Prefix(n.Name) == "" {
		n.Argument = "ID"
	}
	for _, c := range kind.Columns {
		cell := shown[c.Head]
		if cell == nil {
			cell = cellOf[R](c.Fields)
		}
		n.Columns = append(n.Columns, render.Column[R]{Head: c.Head, Cell: cell})
	}
	for _, f := range kind.Fields {
		switch own, replaced := set[f.Name]; {
		case replaced:
			n.Fields = append(n.Fields, own...)
		case f.Help != "":
			n.Fields = append(n.Fields, flagOf(f, kind.Input))
		}
	}
	return n
}

// Commands is the command of definitions, with the verbs that all of them have, and others.
func Commands[R any](n Entity[R], others ...cmdkit.Command) cmdkit.Command {
	return cmdkit.Group(n.Name, n.Kind.About, append([]cmdkit.Command{
		n.Create(nil), n.Get(), n.List([]cli.Flag{NameFilter()}, ByName), n.Count([]cli.Flag{NameFilter()}, ByName), n.Update(), n.Delete(),
	}, others...)...)
}

// Example returns the command lines that show a verb.
func (n Entity[R]) Example(verb string) string {
	var lines []string
	for _, line := range n.Kind.Examples {
		if strings.HasPrefix(line+" ", "belfry "+n.Name+" "+verb+" ") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// Required lists the flags that a create needs. What it runs is checked apart, as that is a function or an automation.
func (n Entity[R]) Required() (names []string) {
	var needed map[string]jsontext.Value
	_ = json.Unmarshal([]byte(n.Kind.Create), &needed) // a constant
	if needed["id"] != nil {
		names = append(names, "id")
	}
	for _, f := range n.Kind.Fields {
		if needed[f.Name] != nil && f.Help != "" && f.Name != "function" {
			names = append(names, FlagName(f))
		}
	}
	return names
}

func FlagName(f api.Field) string {
	if f.Flag != "" {
		return f.Flag
	}
	return strings.ReplaceAll(f.Name, "_", "-")
}

// flagOf returns the flag that sets a field of input. The field's type says how the flag is read.
func flagOf(f api.Field, input any) FieldFlag {
	index, _ := fieldIndex(reflect.TypeOf(input), f.Name)
	t := reflect.TypeOf(input).FieldByIndex(index).Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	flag := TextField(FlagName(f), f.Help)
	switch {
	case t == reflect.TypeFor[jsontext.Value]():
		flag = jsonField(FlagName(f), f.Help)
	case t == reflect.TypeFor[api.RetryInput]():
		flag = flag.By(ReadRetry)
	case f.Name == "start_within", f.Name == "jitter":
		flag = flag.By(readRemovable)
	case t.Kind() == reflect.Int:
		flag = numberField(FlagName(f), f.Help, f.Default)
	case t.Kind() == reflect.Bool:
		flag = BoolField(FlagName(f), f.Help)
	case t.Kind() == reflect.Slice:
		flag = flag.By(func(s *cmdkit.Session, flag string) (any, error) { return readList(s.Line, flag, f) })
	}
	return flag.As(f.Name)
}

// readList reads the JSON list of a flag. The node checks its elements, and says which one is wrong.
func readList(line *cmdkit.CommandLine, flag string, f api.Field) (any, error) {
	text, err := line.Value(flag, api.RequestBytesMax, f.Example)
	if err != nil {
		return nil, err
	}
	if text.Kind() != jsontext.KindBeginArray {
		return nil, cmderr.Usagef("--%s is not a list of %s: write it like '%s'", flag, strings.ReplaceAll(f.Name, "_", " "), f.Example)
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
