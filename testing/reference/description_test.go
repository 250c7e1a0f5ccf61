package reference_test

import (
	"encoding/json/v2"
	"os"
	"regexp"
	"strings"
	"testing"
)

type describedSchema struct {
	Description string                     `json:"description"`
	Properties  map[string]describedSchema `json:"properties"`
}

func describedSchemas(t *testing.T) map[string]describedSchema {
	t.Helper()
	if *update {
		t.Skip("another test writes the document")
	}

	text, err := os.ReadFile("../../node/web/openapi.json")
	if err != nil {
		t.Fatal(err)
	}

	var document struct {
		Components struct {
			Schemas map[string]describedSchema `json:"schemas"`
		} `json:"components"`
	}
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	return document.Components.Schemas
}

func TestEachFieldHasADescription(t *testing.T) {
	for name, schema := range describedSchemas(t) {
		for field, property := range schema.Properties {
			if property.Description == "" {
				t.Errorf("%s.%s has no description: comment its Go field, and run make generate", name, field)
			}
		}
	}
}

func TestDescriptionsHaveNoNamesThatOnlyGoKnows(t *testing.T) {
	schemas := describedSchemas(t)
	goName := regexp.MustCompile(`\b([A-Z][a-z]+){2,}\b|[a-z\x60]\.[A-Z][a-z]+`) // DefaultRetry, or Calls.List

	for name, schema := range schemas {
		texts := []string{schema.Description}
		for _, property := range schema.Properties {
			texts = append(texts, property.Description)
		}

		for _, word := range goName.FindAllString(strings.Join(texts, " "), -1) {
			_, isSchema := schemas[word]
			if !isSchema && word != "JetStream" && word != "CloudEvents" {
				t.Errorf("a description in %s has %q: use the terms of the API in its Go comment", name, word)
			}
		}
	}
}
