package openapi

import (
	"encoding/json/v2"
	"reflect"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const (
	recordHeading = "The record"
	commonHeading = "Fields of every record"
)

func recordName(kind api.Kind) string { return reflect.TypeOf(kind.Record).Name() }

// writeRecord describes the fields that callers can set, and then the others. It returns the former.
func (p *page) writeRecord(kind api.Kind) fieldSet {
	s := p.manual.schemas[recordName(kind)]
	create := p.manual.schemas[requestName(string(kind.Entity)+".create")]

	var settable, readOnly []string
	for _, name := range fieldNames(s) {
		isOwn := slices.ContainsFunc(kind.Fields, func(f api.Field) bool { return f.Name == name })
		isCommon := slices.ContainsFunc(api.CommonFields(), func(f api.Field) bool { return f.Name == name })

		switch {
		case isCommon && !isOwn:
		case create != nil && create.Properties.Value(name) != nil:
			settable = append(settable, name)
		default:
			readOnly = append(readOnly, name)
		}
	}

	p.heading(2, recordHeading)
	p.paragraph("Beside these fields, the record has the " + p.link("fields of every record", typesPage, commonHeading) + ".")
	if create != nil {
		p.writeSettable(kind, create, settable)
	}
	if len(readOnly) > 0 {
		p.paragraph("Belfry sets these fields, which are read-only:")
		p.fields(recordName(kind), s, readOnly, inResponse)
	}
	p.note("record")

	return fieldSet{"the settable fields of " + p.link("the record", p.file, recordHeading), s, settable}
}

func (p *page) writeSettable(kind api.Kind, create *schema, names []string) {
	s := p.manual.schemas[recordName(kind)]
	defaults := defaultsOf(kind)

	p.tableHead("Field", "Type", "Default", "Meaning")
	for _, name := range names {
		typeName := p.fieldType(s, name)
		inRequests := p.fieldType(create, name)
		if len(p.manual.typesIn(create.Properties.Value(name))) > 0 && typeName != inRequests && typeName != inRequests+" or null" {
			typeName += "; in requests, " + inRequests
		}

		byDefault := defaults[name]
		if slices.Contains(create.Required, name) {
			byDefault = "required"
		}
		p.row(code(name), typeName, byDefault, p.meaning(recordName(kind), s, name))
	}
}

// defaultsOf returns the defaults that are worth showing: numbers, booleans, and strings that are not empty.
func defaultsOf(kind api.Kind) map[string]string {
	record := kind.Record
	if kind.Entity != eventlog.EntityUser {
		record = command.Defaults(kind.Entity)
	}
	v := reflect.Indirect(reflect.ValueOf(record))

	defaults := map[string]string{}
	for _, f := range fieldsOf(v.Type()) {
		value := v.FieldByName(f.Name)
		isNumber := value.CanInt() && f.Type != reflect.TypeFor[eventlog.Time]()

		if isNumber || value.Kind() == reflect.Bool || value.Kind() == reflect.String && !value.IsZero() {
			text, _ := json.Marshal(value.Interface()) // these kinds always have JSON
			defaults[f.name] = code(string(text))
		}
	}
	return defaults
}
