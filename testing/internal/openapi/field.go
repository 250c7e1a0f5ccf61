package openapi

import (
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// field is a field of a struct that its JSON has.
type field struct {
	reflect.StructField
	name  string       // in JSON
	owner reflect.Type // the struct that declares it, which may be embedded
}

// fieldsOf lists the fields of a struct, with those of embedded structs. Other types have none.
func fieldsOf(t reflect.Type) []field {
	if t.Kind() != reflect.Struct {
		return nil
	}

	var fields []field
	for _, f := range reflect.VisibleFields(t) {
		if f.Tag.Get("json") == ",embed" {
			fields = append(fields, fieldsOf(f.Type)...)
		}

		name := jsonName(f.Tag)
		if name == "" || name == "-" {
			continue
		}

		owner := t
		if len(f.Index) > 1 {
			owner = t.FieldByIndex(f.Index[:len(f.Index)-1]).Type
		}
		fields = append(fields, field{f, name, owner})
	}
	return fields
}

func jsonName(tag reflect.StructTag) string {
	name, _, _ := strings.Cut(tag.Get("json"), ",")
	return name
}

// kindOf returns the kind whose record or input has the type t.
func kindOf(t reflect.Type) (kind api.Kind, found bool) {
	for _, kind := range api.Kinds() {
		if t == reflect.TypeOf(kind.Record) || t == reflect.TypeOf(kind.Input) {
			return kind, true
		}
	}
	return api.Kind{}, false
}

// kindOfSpec returns the kind whose record embeds its stored fields as the type t.
func kindOfSpec(t reflect.Type) (kind api.Kind, found bool) {
	for _, kind := range api.Kinds() {
		part, embeds := reflect.TypeOf(kind.Record).FieldByName(t.Name())
		if embeds && part.Type == t && strings.HasSuffix(t.Name(), "Spec") {
			return kind, true
		}
	}
	return api.Kind{}, false
}

// meaning returns what api.Kinds says about a field of t, or "".
func meaning(t reflect.Type, name string) string {
	kind, found := kindOf(t)
	if !found {
		kind, found = kindOfSpec(t)
	}
	if !found && t != reflect.TypeFor[api.Meta]() {
		return ""
	}

	for _, f := range slices.Concat(kind.Fields, api.CommonFields()) {
		if f.Name == name {
			return f.Means
		}
	}
	return ""
}
