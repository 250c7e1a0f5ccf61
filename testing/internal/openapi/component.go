package openapi

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"github.com/belfryhq/belfry/eventlog"
)

type schema = jsonschema.Schema

const schemaPath = "#/components/schemas/"

// direction says who writes a value. A request refuses unknown fields, and takes null for an absent one. A response may
// gain fields in a later release.
type direction int

const (
	inRequest direction = iota
	inResponse
)

// components collects the named schemas.
type components struct {
	source  *source
	notes   notes
	schemas map[string]*schema
	types   map[string]reflect.Type // by the name of their schema
	faults  []error
}

// of returns the schema of a type. For a struct or an enum, that is a reference to a component.
func (c *components) of(t reflect.Type, d direction) *schema {
	reflector := jsonschema.Reflector{Anonymous: true, DoNotReference: true, Mapper: func(t reflect.Type) *schema { return c.mapType(t, d) }}

	s := reflector.ReflectFromType(t)
	s.Version = ""
	return s
}

// mapType returns nil for the types that the library describes in place.
func (c *components) mapType(t reflect.Type, d direction) *schema {
	if s := c.typeShape(t, d); s != nil {
		return s
	}

	switch {
	case t.Kind() == reflect.Struct:
		return c.define(componentName(t, d), t, func() *schema { return c.nestedObject(t, d) })
	case t.PkgPath() != "" && c.source.values[t.String()] != nil:
		return c.define(t.Name(), t, func() *schema { return c.enum(t) })
	}
	return nil
}

// define adds a component unless it exists, and returns a reference to it.
func (c *components) define(name string, t reflect.Type, build func() *schema) *schema {
	switch c.types[name] {
	case t:
	case nil:
		c.types[name] = t // before build, since a type may contain itself

		s := build()
		s.Description = cmp.Or(s.Description, c.typeNote(t), c.source.typeComment(t, name))
		c.schemas[name] = s
	default:
		c.faults = append(c.faults, fmt.Errorf("%v and %v are both named %s: rename one in componentName", c.types[name], t, name))
	}
	return ref(name)
}

// componentName names a struct. Generated clients use these names, so they must stay.
func componentName(t reflect.Type, d direction) string {
	switch {
	case d == inRequest:
		return strings.TrimSuffix(t.Name(), "Input") + "Input"
	case t == reflect.TypeFor[eventlog.Error]():
		return "RunError"
	case t == reflect.TypeFor[eventlog.RunStep](), t == reflect.TypeFor[eventlog.Wait](), t == reflect.TypeFor[eventlog.ColdStart]():
		return "Stored" + t.Name() // only events have these, and the API has types with the same names
	case sourceName(t) == "api.Page":
		return t.Field(0).Type.Elem().Name() + "Page"
	}
	return cmp.Or(t.Name(), "Empty")
}

func (c *components) nestedObject(t reflect.Type, d direction) *schema {
	s := c.object(t, d)
	if d == inRequest {
		allowNull(s, nil)
	}
	return s
}

// object returns a new schema of a struct.
func (c *components) object(t reflect.Type, d direction) *schema {
	s := &schema{Type: "object", Properties: jsonschema.NewProperties()}
	if d == inRequest {
		s.AdditionalProperties = jsonschema.FalseSchema
	}

	for _, f := range fieldsOf(t) {
		property := c.fieldShape(f, d)
		if !strings.Contains(f.Tag.Get("json"), ",omit") {
			s.Required = append(s.Required, f.name)
			if f.Type.Kind() == reflect.Pointer {
				property = orNull(property)
			}
		}

		property.Description = cmp.Or(property.Description, meaning(t, f.name), meaning(f.owner, f.name), c.fieldNote(f), c.source.fieldComment(t, f))
		s.Properties.Set(f.name, property)
	}

	c.completeObject(t, s)
	return s
}

// typeNote returns what notes/fields.txt says about a type of eventlog, whose comments are written for engineers.
func (c *components) typeNote(t reflect.Type) string { return c.notes.text("fields", sourceName(t)) }

func (c *components) fieldNote(f field) string {
	return c.notes.meaning("fields", sourceName(f.owner), f.name)
}

// allowNull lets the optional fields of an object be null, apart from some.
func allowNull(s *schema, except []string) {
	for name, property := range s.Properties.FromOldest() {
		if !slices.Contains(s.Required, name) && !slices.Contains(except, name) {
			s.Properties.Set(name, orNull(property))
		}
	}
}

func orNull(s *schema) *schema {
	if s.Type == "" && s.Ref == "" && s.AnyOf == nil {
		return s // any JSON
	}

	value := *s
	value.Description = ""
	choices := []*schema{&value}
	if s.AnyOf != nil {
		choices = slices.Clone(s.AnyOf)
	}
	return described(anyOf(append(choices, typed("null"))...), s.Description)
}

func described(s *schema, description string) *schema {
	s.Description = description
	return s
}

func ref(name string) *schema          { return &schema{Ref: schemaPath + name} }
func typed(name string) *schema        { return &schema{Type: name} }
func anyOf(choices ...*schema) *schema { return &schema{AnyOf: choices} }
func listOf(element *schema) *schema   { return &schema{Type: "array", Items: element} }
func mapOf(value *schema) *schema      { return &schema{Type: "object", AdditionalProperties: value} }
func enumOf(values ...any) *schema     { return &schema{Type: "string", Enum: values} }
