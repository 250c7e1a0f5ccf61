package sheet

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// applyTypes converts the cells of a row to the annotated types of their parameters, and reports whether it has changed
// the data.
func (r *importer) applyTypes(row *Row, fields *object) (isConverted bool, _ error) {
	if r.in.TextCells || len(row.cells) == 0 && !slices.ContainsFunc(r.file.Columns, func(c Column) bool { return isArgument(c.Field) }) {
		return false, nil
	}

	t := targetOfItem(*fields)

	runs, err := r.targets.of(t)
	if err != nil {
		return false, err
	}

	data := object{}
	if fields.has("data") {
		data = split(fields.get("data"))
	}

	isConverted = r.convert(row, &data, runs)
	r.noteUnknownTypes(row, t, runs)

	if t.kind == kindAutomation && runs.found && !row.HasWrongType {
		r.noteUntyped(row, runs)
	}

	if isConverted {
		fields.set("data", data.sorted().json())
	}
	return isConverted, nil
}

// convert changes data, and reports whether it has. data is nil if the item has another value than an object.
func (r *importer) convert(row *Row, data *object, runs definition) (isConverted bool) {
	for _, argument := range row.cells {
		key := argument.key()
		wanted := runs.typeOf(key)
		c := argument.cell

		refuse := func(err error) {
			row.HasWrongType = true
			row.refuse(about(fmt.Sprintf("%.60q for %s", c.shown(), key), err))
		}

		if wanted.isString() && *data != nil {
			if shown := c.shown(); shown != c.untyped() {
				data.set(key, quote(shown))
				isConverted = true
			}
			continue
		}

		if wanted.takesText() {
			if wanted.isFlag && !trueWords.MatchString(c.untyped()) {
				refuse(fmt.Errorf("would count as true, since it stays text: empty the cell, or declare the parameter as %s: bool", key))
			}

			r.noteUndeclared(key, runs)
			continue
		}

		if wanted.hasOtherUses {
			r.note("the cells of %q get the type that a typed task takes, and other steps use them too: check that these expect that type", key)
		}

		reader := cellReader{cell: c, field: argument.field, forms: r.forms}

		value, err := reader.valueAs(wanted.schema)
		if err != nil {
			refuse(err)
			continue
		}

		data.set(key, value)
		isConverted = true
	}

	for _, column := range r.file.Columns { // an empty cell is None for a task that has no other default
		key, isData := strings.CutPrefix(column.Field, dataColumn)
		if isData && *data != nil && runs.needsNull(key) && !data.has(key) {
			data.set(key, jsontext.Value("null"))
			isConverted = true
		}
	}
	return isConverted
}

// noteUnknownTypes warns of a task whose types only belfry apply can tell.
func (r *importer) noteUnknownTypes(row *Row, t target, runs definition) {
	hasOtherType := func(c fieldCell) bool { return runs.types[c.key()].schema != nil && runs.types[c.key()].Type == "" }

	switch {
	case t.kind == kindFunction && t.name != "" && !runs.found && !r.in.Check && len(row.cells) > 0:
		r.note("there is no function %.60q, so its cells stay strings: if it is a task, run belfry apply first", t.name)
	case runs.isOldTask && slices.ContainsFunc(row.cells, hasOtherType):
		r.note("cells for %.60q stay strings, since an earlier release has applied it: if it is a typed task, run belfry apply first", t.name)
	}
}

// noteUndeclared warns of a parameter whose default suggests a type that no annotation declares.
func (r *importer) noteUndeclared(key string, runs definition) {
	n := slices.IndexFunc(runs.fields, func(p api.Parameter) bool { return p.Name == key })
	if n < 0 || runs.typeOf(key).schema != nil {
		return
	}

	p := runs.fields[n]
	if annotation := map[string]string{"number": "float", "array": "list", "object": "dict"}[p.Type]; annotation != "" {
		r.note("the cells of %q stay strings, although its default is %s: to convert them, declare a parameter such as %[1]s: %[3]s", p.Name, p.Default, annotation)
	}
}

// noteUntyped warns of the cells for an automation that look like a bool, a number or JSON, and have no type.
func (r *importer) noteUntyped(row *Row, runs definition) {
	for _, argument := range row.cells {
		if runs.typeOf(argument.key()).schema == nil && looksTyped(argument.text) {
			r.note(`the cells of %q stay strings, so Python counts "false" and "0" as true: to convert them, `+
				"let the steps only pass the field whole to annotated parameters, or give it as JSON in a column data", argument.key())
		}
	}
}

func looksTyped(text string) bool {
	_, isNumber := readNumber(text, cmp.Or(markShownBy(text), point))
	return isNumber || trueWords.MatchString(text) || falseWords.MatchString(text) || jsontext.Value(text).IsValid()
}
