package cluster_test

import (
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// apiSchema is an OpenAPI document, read by another library than the one that has written it.
type apiSchema struct {
	t        *testing.T
	compiler *jsonschema.Compiler
}

// newAPISchema is stricter than the document: a response may have only the fields that it describes.
func newAPISchema(t *testing.T, text string) *apiSchema {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}

	components := document.(map[string]any)["components"].(map[string]any)
	for _, component := range components["schemas"].(map[string]any) {
		s := component.(map[string]any)
		if s["properties"] != nil && s["additionalProperties"] == nil {
			s["additionalProperties"] = false
		}
	}

	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	if err := compiler.AddResource("urn:belfry", document); err != nil {
		t.Fatal(err)
	}
	return &apiSchema{t, compiler}
}

// body returns the schema of the JSON body at a pointer into the document.
func (s *apiSchema) body(pointer string) *jsonschema.Schema {
	s.t.Helper()
	compiled, err := s.compiler.Compile("urn:belfry#" + pointer + "/content/application~1json/schema")
	if err != nil {
		s.t.Fatal(err)
	}
	return compiled
}

func (s *apiSchema) request(operation string) *jsonschema.Schema {
	return s.body(operationPointer(operation) + "/requestBody").Ref
}

func (s *apiSchema) response(operation string) *jsonschema.Schema {
	return s.body(operationPointer(operation) + "/responses/200")
}

func operationPointer(operation string) string {
	return "/paths/~1api~1" + strings.Replace(operation, ".", "~1", 1) + "/post"
}

func validateJSON(schema *jsonschema.Schema, text string) error {
	value, err := jsonschema.UnmarshalJSON(strings.NewReader(text))
	if err != nil {
		return err
	}
	return schema.Validate(value)
}

// samplesOf returns a value of each JSON type that a schema allows, apart from null.
func samplesOf(schema *jsonschema.Schema) []string {
	if schema.Ref != nil {
		return samplesOf(schema.Ref)
	}

	var samples []string
	for _, choice := range schema.AnyOf {
		samples = append(samples, samplesOf(choice)...)
	}
	if schema.Types == nil {
		return samples
	}

	byType := map[string][]string{"string": {`"0"`}, "integer": {"1"}, "number": {"1"}, "boolean": {"true"}, "array": {"[]"}, "object": {"{}"}}
	if schema.Properties["id"] != nil {
		return []string{`{"id":"x"}`}
	}
	return byType[schema.Types.ToStrings()[0]]
}
