package openapi

import (
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// sharedFieldsMin is how many fields a request must share with an earlier table to refer to it.
const sharedFieldsMin = 4

// fieldSet is a table that a page has shown, and to which later requests may refer.
type fieldSet struct {
	label  string
	schema *schema
	names  []string
}

// writeEntity writes the record of an entity, its operations, and the types that only it uses.
func (m *manual) writeEntity(entity string) {
	p := m.newPage(entityPage(entity), entity, "node/api")
	operations := operationsOf(entity)

	var links []string
	for _, op := range operations {
		links = append(links, p.operationLink(op.Name))
	}
	p.paragraph("Operations: " + strings.Join(links, ", ") + ". [The API guide](../api.md) explains how to call them.")

	var shown []fieldSet
	if kind := api.KindOf(eventlog.Entity(entity)); kind.Record != nil {
		shown = append(shown, p.writeRecord(kind))
	}

	types := p.ownTypes()
	for _, op := range operations {
		p.writeOperationHead(op)
		shown = append(shown, p.writeRequest(op, shown))

		inPlace := p.writeResponse(op)
		types = slices.DeleteFunc(types, func(name string) bool { return name == inPlace })
		p.note(op.Name)
	}

	if len(types) > 0 {
		p.heading(2, "Types")
	}
	for _, name := range types {
		p.writeType(3, name, m.schemas[name])
	}
	p.finish()
}

func (p *page) writeOperationHead(op api.Operation) {
	purpose := withCodeFont(op.Doc)
	if op.Has(api.TraitBulk) {
		purpose += " It is a [bulk change](operations.md#bulk-changes)."
	}

	p.heading(2, op.Name)
	p.paragraph(purpose)
	p.paragraph(code("POST /api/"+op.Entity()+"/"+op.Verb()) + " · Roles: " + rolesOf(op))
}

// writeRequest describes a request. In place of the optional fields that an earlier table has, it links to that table.
func (p *page) writeRequest(op api.Operation, shown []fieldSet) fieldSet {
	s := p.manual.schemas[requestName(op.Name)]
	names := slices.DeleteFunc(fieldNames(s), func(name string) bool { return s.Properties.Value(name).Description == readOnlyInUpdate })

	base, shared := closestSet(s, shown)
	own := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(shared, name) })
	missing := slices.DeleteFunc(slices.Clone(base.names), func(name string) bool { return slices.Contains(names, name) })

	sentence := "The request may have " + base.label
	if len(missing) > 0 {
		sentence += ", except " + codeList(missing)
	}

	switch {
	case len(names) == 0:
		p.paragraph("The request has no fields.")
	case len(shared) == 0:
		p.paragraph("The request has these fields:")
	case len(own) == 0:
		p.paragraph(sentence + ".")
	default:
		p.paragraph(sentence + ". These fields are required, differ or are added:")
	}
	p.fields(op.Name, s, own, inRequest)

	return fieldSet{"the fields of " + p.operationLink(op.Name), s, names}
}

// closestSet returns the table that has the most optional fields of s with the same meaning, and their names.
func closestSet(s *schema, shown []fieldSet) (closest fieldSet, shared []string) {
	for _, set := range shown {
		same := slices.DeleteFunc(slices.Clone(set.names), func(name string) bool {
			own := s.Properties.Value(name)
			return own == nil || own.Description != set.schema.Properties.Value(name).Description || slices.Contains(s.Required, name)
		})

		if len(same) >= sharedFieldsMin && len(same) > len(shared) {
			closest = set
			shared = same
		}
	}
	return closest, shared
}

// writeResponse links to the type of a response. If nothing else has that type, it describes it in place, and returns its name.
func (p *page) writeResponse(op api.Operation) (inPlace string) {
	m := p.manual
	name := m.nameOf(m.responses[op.Name])
	s := m.schemas[name]

	if !m.hasSection(name) || m.uses[name] > 1 || s.Properties == nil {
		p.paragraph("The response has the type " + p.namedType(name) + ".")
		return ""
	}

	p.paragraph("The response has these fields:")
	p.fields(name, s, fieldNames(s), inResponse)
	return name
}

// writeSharedTypes writes the page of the types that several entities use.
func (m *manual) writeSharedTypes() {
	p := m.newPage(typesPage, "types", "node/api")

	common := m.object(reflect.TypeFor[api.Meta](), inResponse)
	common.Properties.Set("hidden", m.schemas["Item"].Properties.Value("hidden"))
	p.heading(2, commonHeading)
	p.fields("Meta", common, fieldNames(common), inResponse)
	p.note("record")

	anyPage := described(m.object(reflect.TypeFor[api.Page[api.Item]](), inResponse), "Page is one page of a list.")
	anyPage.Properties.Value("records").Items = typed("records")
	p.writeType(2, "Page", anyPage)

	for _, name := range p.ownTypes() {
		p.writeType(2, name, m.schemas[name])
	}
	p.finish()
}
