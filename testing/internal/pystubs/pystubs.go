// Package pystubs writes the generated files of valstorm.client, from the OpenAPI document and the table of operations.
//
// The stubs are strict about names and lenient about values. A type checker infers str and dict for a variable, so a
// keyword that took only a Literal or a TypedDict would reject correct programs.
package pystubs

import (
	"encoding/json"
	"fmt"
	"path"
	"reflect"
	"strings"

	"github.com/invopop/jsonschema"

	"github.com/belfryhq/belfry/node/api"
)

const header = "# Written by make generate. Change the table of operations in node/api instead.\n"

type schema = jsonschema.Schema

// document is the part of OpenAPI that the stubs need.
type document struct {
	Paths map[string]struct {
		Post struct {
			RequestBody body
			Responses   map[string]body
		}
	}
	Components struct{ Schemas map[string]*schema }
}

type body struct {
	Content map[string]struct{ Schema *schema }
}

// operation is a row of the table with its schemas.
type operation struct {
	api.Operation
	request, response *schema
	// Of a paged operation: the field of the response with the records, and the field of the request that takes next.
	records, cursor string
}

// Files returns the content of each file by its name.
func Files(openAPI []byte) (map[string]string, error) {
	var doc document
	if err := json.Unmarshal(openAPI, &doc); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}

	types := &types{schemas: doc.Components.Schemas, declared: map[string]string{}}
	var operations []operation
	for _, row := range api.Operations() {
		post := doc.Paths[path.Join("/api", row.Entity(), row.Verb())].Post
		op := operation{
			Operation: row,
			request:   types.resolve(post.RequestBody.Content["application/json"].Schema),
			response:  post.Responses["200"].Content["application/json"].Schema,
		}
		if op.Has(api.TraitPaged) {
			op.records, op.cursor = pageFields(op.request, types.resolve(op.response))
		}
		operations = append(operations, op)
	}

	entities := entitiesStub(types, operations) // declares the types that it uses
	return map[string]string{"_entities.pyi": entities, "types.pyi": types.stub(), "_operations.py": traits(operations)}, nil
}

func pageFields(request, response *schema) (records, cursor string) {
	for _, f := range fieldsOf(response) {
		if f.schema.Type == "array" {
			records = f.name
			break
		}
	}

	if request.Properties.Value("cursor") == nil {
		return records, "after" // a position in a log
	}
	return records, "cursor"
}

// traits writes what the client must know about operations at run time.
func traits(operations []operation) string {
	var pages, counts, bulk strings.Builder
	for _, op := range operations {
		if op.Has(api.TraitPaged) {
			fmt.Fprintf(&pages, "    %q: (%q, %q),\n", op.Name, op.records, op.cursor)
		}
		if op.Response == reflect.TypeFor[api.Counted]() {
			fmt.Fprintf(&counts, "    %q,\n", op.Name)
		}
		if op.Has(api.TraitBulk) {
			fmt.Fprintf(&bulk, "    %q,\n", op.Name)
		}
	}

	return header + fmt.Sprintf(`
# The field of a page with its records, and the field of the request that takes "next".
PAGES = {
%s}

# These may return their count in parts.
COUNTS = {
%s}

# These change all records that their filters select.
BULK = {
%s}
`, &pages, &counts, &bulk)
}
