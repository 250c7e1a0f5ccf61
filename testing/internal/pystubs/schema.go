package pystubs

import (
	"reflect"
	"slices"

	"github.com/invopop/jsonschema"
)

type field struct {
	name     string
	schema   *schema
	required bool
}

func fieldsOf(s *schema) (fields []field) {
	if s.Properties == nil {
		return nil
	}

	for name, property := range s.Properties.FromOldest() {
		fields = append(fields, field{name, property, slices.Contains(s.Required, name)})
	}
	return fields
}

// hasCustomFields is true for an object such as a user, to which callers add fields of their own.
func hasCustomFields(s *schema) bool {
	return reflect.DeepEqual(s.AdditionalProperties, jsonschema.TrueSchema)
}

func hasOnlyKnownFields(s *schema) bool { return s.Properties != nil && !hasCustomFields(s) }
