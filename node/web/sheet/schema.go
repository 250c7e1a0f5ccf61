package sheet

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// schema is the part of JSON Schema that valstorm/_tasks/schema.py writes. The zero schema allows any value.
type schema struct {
	Type   string           `json:"type,omitzero"`
	Format string           `json:"format,omitzero"` // of a string
	Enum   []jsontext.Value `json:"enum,omitzero"`
	AnyOf  []*schema        `json:"anyOf,omitzero"`

	Items       *schema            `json:"items,omitzero"`
	PrefixItems []*schema          `json:"prefixItems,omitzero"` // of a tuple
	Properties  map[string]*schema `json:"properties,omitzero"`  // an object with these has no others, unless Others allows them
	Required    []string           `json:"required,omitzero"`
	Others      *schema            `json:"additionalProperties,omitzero"`
}

// takesText reports whether any text fits.
func (s *schema) takesText() bool {
	if s == nil {
		return true
	}
	if s.AnyOf != nil {
		return slices.ContainsFunc(s.AnyOf, (*schema).takesText)
	}
	return (s.Type == "" || s.Type == "string") && s.Format == "" && s.Enum == nil
}

// isString reports whether the type is str, alone or with None.
func (s *schema) isString() bool {
	if s == nil || s.AnyOf == nil {
		return s != nil && s.Type == "string" && s.takesText()
	}

	isOther := func(other *schema) bool { return !other.isString() && (other == nil || other.Type != "null") }
	return !slices.ContainsFunc(s.AnyOf, isOther)
}

// hasNull reports whether None is one type of a union.
func (s *schema) hasNull() bool {
	return s != nil && slices.ContainsFunc(s.AnyOf, func(other *schema) bool { return other != nil && other.Type == "null" })
}

// member returns nil if the schema does not know a key.
func (s *schema) member(key string) *schema { return cmp.Or(s.Properties[key], s.Others) }

// check says why JSON does not fit. It converts nothing, since JSON has its own types.
func (s *schema) check(value jsontext.Value) error {
	var fits bool

	switch kind := value.Kind(); {
	case s == nil, s.Type == "" && s.AnyOf == nil && s.Enum == nil:
		return nil
	case s.AnyOf != nil:
		fits = slices.ContainsFunc(s.AnyOf, func(other *schema) bool { return other.check(value) == nil })
	case s.Enum != nil:
		fits = slices.ContainsFunc(s.Enum, func(other jsontext.Value) bool { return string(encode(other)) == string(encode(value)) })
	case s.Type == "array" && kind == jsontext.KindBeginArray:
		return s.checkElements(value)
	case s.Type == "object" && kind == jsontext.KindBeginObject:
		return s.checkMembers(objectOf(value))
	case kind == jsontext.KindString:
		fits = s.Type == "string" && hasFormat(jsonsplit.Text(value), s.Format)
	case kind == jsontext.KindNumber:
		fits = s.Type == "number" || s.Format == "decimal" || s.Type == "integer" && !strings.ContainsAny(string(value), ".eE")
	case kind == jsontext.KindTrue, kind == jsontext.KindFalse:
		fits = s.Type == "boolean"
	default:
		fits = s.Type == "null" && kind == jsontext.KindNull
	}

	if !fits {
		return fmt.Errorf("has %.60s, which does not fit its type: correct it", value)
	}
	return nil
}

func (s *schema) checkElements(list jsontext.Value) error {
	var elements []jsontext.Value
	_ = json.Unmarshal(list, &elements) // it is a valid array

	if s.PrefixItems != nil && len(elements) != len(s.PrefixItems) {
		return fmt.Errorf("has a list of %d values: give it %d", len(elements), len(s.PrefixItems))
	}

	for n, element := range elements {
		of := s.Items
		if s.PrefixItems != nil {
			of = s.PrefixItems[n]
		}

		if err := of.check(element); err != nil {
			return err
		}
	}
	return nil
}

func (s *schema) checkMembers(members object) error {
	for _, key := range s.Required {
		if !members.has(key) {
			return fmt.Errorf("is missing the field %.60q: add it", key)
		}
	}

	for _, m := range members.sorted() {
		if s.Properties != nil && s.member(m.name) == nil {
			return fmt.Errorf("has the unknown field %.60q: remove it", m.name)
		}

		if err := s.member(m.name).check(m.value); err != nil {
			return err
		}
	}
	return nil
}
