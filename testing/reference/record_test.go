package reference_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// record describes a kind of record.
type record struct {
	api.Kind
	kind string
	new  any // a struct with the defaults
}

func records() []record {
	list := []record{{api.Kind{Record: api.Meta{}}, "every record", nil}}
	for _, kind := range api.Kinds() {
		r := record{Kind: kind, kind: string(kind.Entity)}
		switch {
		case kind.Entity == eventlog.EntityUser:
			r.new = api.User{}
		case kind.Input != nil:
			r.new = command.Defaults(kind.Entity)
		}
		list = append(list, r)
	}
	retry := api.Kind{Record: eventlog.Retry{}, Input: eventlog.Retry{}, Fields: []api.Field{
		{Name: "max_attempts", Means: "1 to 100; 1 means no retry"}, {Name: "backoff", Means: "before the second attempt"},
		{Name: "multiplier", Means: "factor by which each further wait grows; 1 to 100"}, {Name: "max_backoff", Means: "the longest wait; at most `30d`"},
	}}
	return append(list, record{retry, "retry", eventlog.DefaultRetry()})
}

// meaning returns what a field means.
func (r record) meaning(name string) string {
	for _, f := range slices.Concat(r.Fields, api.CommonFields()) {
		if f.Name == name {
			return f.Means
		}
	}
	return "MISSING"
}

// table lists the fields that callers can set, then the others. The fields that all records have are in their own table.
// Here are only those of them that a create needs.
func (r record) table() string {
	settable, shown := fieldsOf(r.Input, false), fieldsOf(r.Record, r.kind != "every record")
	if r.Create != "" {
		common := fieldsOf(api.Meta{}, false)[:2]
		if r.kind != "user" {
			common = common[1:]
		}
		shown = slices.Concat(common, shown)
	}
	var set, others strings.Builder
	for _, f := range shown {
		name := nameOf(f)
		meaning := r.meaning(name)
		switch {
		case r.Input == nil:
			fmt.Fprintf(&set, "| `%s` | %s | %s |\n", name, typeOf(f.Type), meaning)
		case slices.ContainsFunc(settable, func(f reflect.StructField) bool { return nameOf(f) == name }):
			fmt.Fprintf(&set, "| `%s` | %s | %s | %s |\n", name, typeOf(f.Type), r.byDefault(name), meaning)
		default:
			fmt.Fprintf(&others, "| `%s` | %s | read-only | %s |\n", name, typeOf(f.Type), meaning)
		}
	}
	if r.Input == nil {
		return "| field | type | meaning |\n|---|---|---|\n" + set.String()
	}
	return "| field | type | default | meaning |\n|---|---|---|---|\n" + set.String() + others.String()
}

// byDefault returns the default of a field, or that the field is required.
func (r record) byDefault(name string) string {
	var fields map[string]jsontext.Value
	_ = json.Unmarshal([]byte(r.Create), &fields)
	if fields[name] != nil {
		delete(fields, name)
		request, _ := json.Marshal(fields)
		if _, err := command.NewCreate(command.By{}, eventlog.Entity(r.kind), request, "x"); err != nil {
			return "**required**"
		}
	}
	v := reflect.Indirect(reflect.ValueOf(r.new))
	for _, f := range fieldsOf(v.Interface(), false) {
		if value := v.FieldByIndex(f.Index); nameOf(f) == name && (!value.IsZero() || value.CanInt() || value.Kind() == reflect.Bool) && typeOf(f.Type) != "retry" && typeOf(f.Type) != "time" {
			text, _ := json.Marshal(value.Interface())
			return "`" + string(text) + "`"
		}
	}
	return ""
}

// typeOf returns the name that the guide uses for the type of a field.
func typeOf(t reflect.Type) string {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t {
	case reflect.TypeFor[eventlog.Time]():
		return "time"
	case reflect.TypeFor[eventlog.Duration]():
		return "duration"
	case reflect.TypeFor[eventlog.Size]():
		return "size"
	case reflect.TypeFor[eventlog.Retry]():
		return "retry"
	case reflect.TypeFor[eventlog.Ref](), reflect.TypeFor[eventlog.UserID](), reflect.TypeFor[api.RefInput]():
		return "reference"
	case reflect.TypeFor[jsontext.Value]():
		return "JSON"
	case reflect.TypeFor[eventlog.Subjects]():
		return "string or list"
	}
	switch t.Kind() {
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Slice:
		return "list"
	case reflect.Struct, reflect.Map:
		return "object"
	default:
		return "number"
	}
}
