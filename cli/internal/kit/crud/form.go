package crud

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
)

// Form has the flags of create and update, and collects their values. Each field with a Help in node/api has a flag,
// unless Bind or Parse replaces it.
type Form struct {
	// Fields are the given fields, by their names in the API. A struct could not tell an absent field from a removed
	// one, which is nil here.
	Fields map[string]any
	// Required are the fields that a create needs. Defaults to those of Kind.Create, except for function: see NeedsTarget.
	Required []string
	// Complete adds the fields that depend on several flags. Defaults to adding none.
	Complete func(*cmdkit.Session) error

	kind     api.Kind
	replaced map[string]bind.Flags // by field
}

// Parser returns the value of a field. nil removes the field.
type Parser func(bind.Value) (any, error)

func newForm(kind api.Kind) *Form {
	var required map[string]jsontext.Value
	_ = json.Unmarshal([]byte(kind.Create), &required) // a constant
	delete(required, "function")

	return &Form{
		Fields:   map[string]any{},
		Required: slices.Collect(maps.Keys(required)),
		Complete: func(*cmdkit.Session) error { return nil },
		kind:     kind,
		replaced: map[string]bind.Flags{},
	}
}

// Bind replaces the flag of a field by any number of bound flags.
func (f *Form) Bind(field string, flags ...bind.Flag) { f.replaced[field] = flags }

// Parse replaces the flag of a field, and how it is read.
func (f *Form) Parse(field string, flag bind.Flag, parse Parser) {
	f.Bind(field, f.Into(field, flag, parse))
}

// Repeat lets the flag of a field be repeated.
func (f *Form) Repeat(field string, parse Parser) {
	for _, described := range f.kind.Fields {
		if described.Name == field {
			f.Parse(field, bind.StringsFlag(flagName(described), described.Help), parse)
		}
	}
}

// Into binds a flag to one of Fields.
func (f *Form) Into(field string, flag bind.Flag, parse Parser) bind.Flag {
	return flag.OnValue(func(v bind.Value) (err error) {
		f.Fields[field], err = parse(v)
		return err
	})
}

// HasAny reports whether one of these fields is given.
func (f *Form) HasAny(fields ...string) bool {
	return slices.ContainsFunc(fields, func(field string) bool {
		_, given := f.Fields[field]
		return given
	})
}

// NeedsTarget refuses a create without a function or an automation.
func (f *Form) NeedsTarget(_ context.Context, s *cmdkit.Session) error {
	if !f.HasAny("function", "automation") {
		return input.Usagef("create needs --function or --automation: see %s --help", s.Command)
	}
	return nil
}

// CreateFlags returns the flags of the fields, then more, then --id.
func (f *Form) CreateFlags(more ...bind.Flag) bind.Flags {
	entity := string(f.kind.Entity)
	usage := "the " + entity + "'s `ID`: lower-case letters, digits, - and _"
	if prefix := api.Prefix(entity); prefix != "" {
		usage = "an `ID` of your own: " + prefix + " and 16 to 36 letters and digits"
	}

	id := f.Into("id", bind.StringFlag("id", usage), Text)
	if slices.Contains(f.Required, "id") {
		id = id.Required()
	}
	return slices.Concat(f.flags(f.Required), more, bind.Flags{id})
}

func (f *Form) flags(required []string) (all bind.Flags) {
	for _, field := range f.kind.Fields {
		flags, replaced := f.replaced[field.Name]
		if !replaced && field.Help != "" {
			flag, parse := derive(field, f.kind.Input)
			flags = bind.Flags{f.Into(field.Name, flag, parse)}
		}

		for _, flag := range flags {
			if slices.Contains(required, field.Name) {
				flag = flag.Required()
			}
			all = append(all, flag)
		}
	}
	return all
}

func flagName(field api.Field) string {
	return cmp.Or(field.Flag, strings.ReplaceAll(field.Name, "_", "-"))
}

// derive returns the flag of a field. The field's type in input says how the flag is read.
func derive(field api.Field, input any) (bind.Flag, Parser) {
	index, _ := fieldIndex(reflect.TypeOf(input), field.Name)
	t := reflect.TypeOf(input).FieldByIndex(index).Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	name := flagName(field)
	text := bind.StringFlag(name, field.Help)
	switch {
	case t == reflect.TypeFor[jsontext.Value]():
		return text, func(v bind.Value) (any, error) { return v.Data() }
	case t == reflect.TypeFor[api.RetryInput]():
		return text, func(v bind.Value) (any, error) { return v.Retry() }
	case field.Name == "start_within", field.Name == "jitter":
		return text, parseRemovable
	case t.Kind() == reflect.Int:
		return bind.IntFlag(name, field.Help).DefaultText(field.Default), func(v bind.Value) (any, error) { return v.Int, nil }
	case t.Kind() == reflect.Bool:
		return bind.BoolFlag(name, field.Help), Bool
	case t.Kind() == reflect.Slice:
		return text, func(v bind.Value) (any, error) { return parseList(v, field) }
	}
	return text, Text
}

// Text is the Parser that takes a text as it is.
func Text(v bind.Value) (any, error) { return v.Text, nil }

// Bool is the Parser of a flag without a value.
func Bool(v bind.Value) (any, error) { return v.Bool, nil }

// parseRemovable reads a text. An empty one removes the field.
func parseRemovable(v bind.Value) (any, error) {
	if v.Text == "" {
		return nil, nil
	}
	return v.Text, nil
}

// parseList reads a JSON list. The node checks its elements, and says which one is wrong.
func parseList(v bind.Value, field api.Field) (any, error) {
	list, err := v.JSON(api.RequestBytesMax, field.Example)
	if err != nil {
		return nil, err
	}

	if list.Kind() != jsontext.KindBeginArray {
		return nil, input.Usagef("--%s is not a list of %s: write it like '%s'", v.Name, strings.ReplaceAll(field.Name, "_", " "), field.Example)
	}
	return list, nil
}
