package itemfile

import (
	"fmt"
	"slices"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
	"github.com/belfryhq/belfry/node/internal/signature"
)

// Typing says which cells have stayed strings although their parameters seem to take something else.
type Typing struct {
	// Misfits are the cells that do not fit an annotation, in the order of the file.
	Misfits []Misfit
	// Notes name the parameters whose default, or whose cell for an automation, suggests a type that no annotation declares.
	Notes []string
}

// Misfit is a cell that does not fit the annotation of its parameter.
type Misfit struct {
	Line   int
	Reason string
}

// ApplyTypes converts cells to the annotated types of their parameters. It asks once for each target.
// Call it after [File.Prepare].
func (f *File) ApplyTypes(lookUp LookUp) (Typing, error) {
	return f.applyTypes(newDefinitions(lookUp))
}

func (f *File) applyTypes(targets definitions) (Typing, error) {
	var typing Typing

	for n, row := range f.Rows {
		if len(row.Cells) == 0 {
			continue
		}

		target := targetOfRow(row)
		definition, err := targets.of(target)
		if err != nil {
			return typing, err
		}

		f.convert(&f.Rows[n], definition.Signature, &typing)
		if target.Kind == kindAutomation && definition.found {
			f.noteUntyped(row, definition.Annotated, &typing)
		}
	}
	return typing, nil
}

func (f *File) convert(row *batchfile.Row, execute signature.Signature, typing *Typing) {
	fields := membersOf(row.Item)
	data := membersOf(fields["data"])
	converted := false

	for _, p := range execute.Fields {
		if p.Type == "" || p.Type == "string" || !slices.Contains(row.Cells, p.Name) {
			continue
		}
		if !slices.Contains(execute.Annotated, p.Name) {
			typing.noteUndeclared(p)
			continue
		}

		cell := textOf(data[p.Name])
		value, err := f.valueOf(cell, p.Type)
		if err != nil {
			typing.Misfits = append(typing.Misfits, Misfit{row.At, fmt.Sprintf("%.60q for %s %v", cell, p.Name, err)})
			continue
		}

		data[p.Name] = value
		converted = true
	}

	if converted {
		fields["data"] = encode(data)
		row.Item = encode(fields)
		row.Typed = true
	}
}

func (t *Typing) noteUndeclared(p api.Parameter) {
	annotation := map[string]string{"boolean": "bool", "number": "float", "array": "list", "object": "dict"}[p.Type]
	t.note(fmt.Sprintf("the cells of %q stay strings, although its default is %s: to convert them, declare a parameter such as %s: %s", p.Name, p.Default, p.Name, annotation))
}

// noteUntyped warns of the cells for an automation that look like a bool, a number or JSON, and have no type.
func (f *File) noteUntyped(row batchfile.Row, typed []string, typing *Typing) {
	data := membersOf(membersOf(row.Item)["data"])

	for _, key := range row.Cells {
		if !slices.Contains(typed, key) && f.looksTyped(textOf(data[key])) {
			typing.note(fmt.Sprintf(`the cells of %q stay strings, so Python counts "false" and "0" as true: to convert them, `+
				"let the steps only pass the field whole to annotated parameters, or give it as JSON in a column data", key))
		}
	}
}

func (f *File) looksTyped(cell string) bool {
	_, err := f.numberOf(cell, false)
	return err == nil || trueWords.MatchString(cell) || falseWords.MatchString(cell) || jsontext.Value(cell).IsValid()
}

func (t *Typing) note(note string) {
	if !slices.Contains(t.Notes, note) {
		t.Notes = append(t.Notes, note)
	}
}
