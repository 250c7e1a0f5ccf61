package itemfile

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/internal/batchfile"
	"github.com/belfryhq/belfry/internal/signature"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// CodeOf returns the code of a function, by its name or id; "" if it is unknown.
type CodeOf func(function string) (string, error)

// FetchCode asks Belfry for what a [CodeOf] returns.
func FetchCode(ctx context.Context, c *client.Client, function string) (string, error) {
	found, err := c.Functions().Get(ctx, function)
	if api.Is(err, api.NotFound) || api.Is(err, api.Invalid) || api.Is(err, api.TooLarge) { // only its rows are refused
		return "", nil
	}
	return found.Code, err
}

// Typing says which cells have stayed strings although their parameters seem to take something else.
type Typing struct {
	// Misfits are the cells that do not fit an annotation, in the order of the file.
	Misfits []Misfit
	// Notes name the parameters whose default suggests a type that no annotation declares.
	Notes []string
}

// Misfit is a cell that does not fit the annotation of its parameter.
type Misfit struct {
	Line   int
	Reason string
}

// ApplyTypes converts cells to the annotated types of their parameters. It asks once for each function.
// Call it after [File.Prepare].
func (f *File) ApplyTypes(codeOf CodeOf) (Typing, error) {
	var typing Typing
	signatures := map[string]signature.Signature{}

	for n, row := range f.Rows {
		if len(row.Cells) == 0 {
			continue
		}

		function := Field(row, "function")
		if _, known := signatures[function]; !known && function != "" {
			code, err := codeOf(function)
			if err != nil {
				return typing, err
			}
			signatures[function] = signature.Read(code)
		}

		f.convert(&f.Rows[n], signatures[function], &typing)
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
	note := fmt.Sprintf("the cells of %q stay strings, although its default is %s: to convert them, declare a parameter such as %s: %s", p.Name, p.Default, p.Name, annotation)

	if !slices.Contains(t.Notes, note) {
		t.Notes = append(t.Notes, note)
	}
}
