package pystubs

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"
)

// types translates schemas into Python types, and collects the declarations of types.pyi.
type types struct {
	schemas  map[string]*schema
	declared map[string]string // by name
}

func (t *types) resolve(s *schema) *schema {
	if s.Ref == "" {
		return s
	}
	return t.schemas[path.Base(s.Ref)]
}

// input is the type of a value in a request. _values.pyi declares the names with an underscore.
func (t *types) input(s *schema) string {
	target := t.resolve(s)

	switch {
	case hasOnlyKnownFields(target) && s.Ref != "":
		return t.declare(s, fieldsOf(target), t.input) + " | _Object"
	case target.AnyOf != nil:
		return union(target.AnyOf, t.input)
	case target.Enum != nil:
		return literal(target.Enum) + " | _String"
	case target.Format == "belfry-time":
		return "_Time"
	case target.Format == "belfry-duration":
		return "_Duration"
	case target.Type == "string":
		return "_String"
	case target.Type == "array":
		return "Sequence[" + t.input(target.Items) + "]"
	case target.Type == "object":
		return "_Object"
	}
	return scalar(target)
}

// output is the type of a value in a response.
func (t *types) output(s *schema) string {
	target := t.resolve(s)

	switch {
	case hasOnlyKnownFields(target) && s.Ref != "":
		return t.declare(s, fieldsOf(target), t.output)
	case target.AnyOf != nil && s.Ref != "":
		return t.merged(s)
	case target.AnyOf != nil:
		return union(target.AnyOf, t.output)
	case target.Enum != nil:
		return literal(target.Enum)
	case target.Type == "array":
		return "list[" + t.output(target.Items) + "]"
	case target.Type == "object" && target.AdditionalProperties != nil:
		return "dict[str, " + t.output(target.AdditionalProperties) + "]"
	case target.Type == "object":
		return "dict[str, Any]"
	}
	return scalar(target)
}

// merged declares a choice of objects as one object with optional fields. On a union, a type checker would reject each
// field that one choice is missing.
func (t *types) merged(ref *schema) string {
	var fields []field
	for _, choice := range t.resolve(ref).AnyOf {
		if !hasOnlyKnownFields(t.resolve(choice)) {
			return "Any"
		}

		for _, f := range fieldsOf(t.resolve(choice)) {
			n := slices.IndexFunc(fields, func(other field) bool { return other.name == f.name })
			if n < 0 {
				fields = append(fields, field{name: f.name, schema: f.schema})
			} else if t.output(fields[n].schema) != t.output(f.schema) {
				fields[n].schema = jsonschema.TrueSchema
			}
		}
	}
	return t.declare(ref, fields, t.output)
}

// declare adds a TypedDict, and returns its name.
func (t *types) declare(ref *schema, fields []field, typeOf func(*schema) string) string {
	name := path.Base(ref.Ref)
	if _, found := t.declared[name]; found {
		return name
	}
	t.declared[name] = "" // a type may contain itself

	var members string
	var reserved []string
	for _, f := range fields {
		annotation := typeOf(f.schema)
		if !f.required {
			annotation = "NotRequired[" + annotation + "]"
		}

		if isKeyword(f.name) {
			reserved = append(reserved, fmt.Sprintf("%q: %s", f.name, annotation))
		} else {
			members += fmt.Sprintf("    %s: %s\n%s", f.name, annotation, docstring("    ", f.schema.Description))
		}
	}

	base := "TypedDict"
	if reserved != nil { // a class cannot have a member such as try
		base = "_" + name + "Keywords"
		t.declared[name] = fmt.Sprintf("%s = TypedDict(%[1]q, {%s})\n\n", base, strings.Join(reserved, ", "))
	}
	if members == "" {
		members = "    ...\n"
	}
	t.declared[name] += fmt.Sprintf("class %s(%s):\n%s%s", name, base, docstring("    ", t.resolve(ref).Description), members)
	return name
}

func (t *types) stub() string {
	stub := header + `from collections.abc import Sequence
from typing import Any, Literal

from typing_extensions import NotRequired, TypedDict

from valstorm.client._values import _Duration, _Object, _String, _Time
`
	for _, name := range slices.Sorted(maps.Keys(t.declared)) {
		stub += "\n" + t.declared[name]
	}
	return stub
}
