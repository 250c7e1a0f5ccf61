package openapi

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"github.com/belfryhq/belfry/node/api"
)

const referenceHead = `<!-- Written by make generate. Change the table of operations or the types in node/api instead. -->

# API reference

This page has one entry for each operation, and then the [types](#types). [The API guide](README.md) explains how to send a request,
the [errors](README.md#verbs-and-errors), and the [forms of times, durations and null](README.md#fields).
The role of an operation is the lowest [role](README.md#roles) that may call it. An approver needs no role to list, get and signal the runs that wait for them.
The guide has the defaults of [each kind of record](README.md#fields).

A **bold** field is required in a request, and always present in a response.
`

// reference writes the API reference.
type reference struct {
	text     strings.Builder
	document *Document
	requests map[string]string // the operation of each request's schema
}

// Markdown returns the API reference, for the directory node/api.
func (d *Document) Markdown() string {
	r := &reference{document: d, requests: map[string]string{}}
	byEntity := map[string][]api.Operation{}
	for _, op := range api.Operations() {
		r.requests[requestName(op.Name)] = op.Name
		byEntity[op.Entity()] = append(byEntity[op.Entity()], op)
	}

	r.writeHead(byEntity)

	for _, entity := range slices.Sorted(maps.Keys(byEntity)) {
		r.printf("\n## Operations: %s\n", entity)
		for _, op := range byEntity[entity] {
			r.writeOperation(op)
		}
	}

	r.printf("\n## Types\n")
	for _, name := range slices.Sorted(maps.Keys(d.schemas)) {
		if r.requests[name] == "" {
			r.writeType(name, d.schemas[name])
		}
	}
	return r.text.String()
}

func (r *reference) printf(format string, args ...any) { fmt.Fprintf(&r.text, format, args...) }

func (r *reference) writeHead(byEntity map[string][]api.Operation) {
	r.printf("%s\n| entity | operations |\n|---|---|\n", referenceHead)
	for _, entity := range slices.Sorted(maps.Keys(byEntity)) {
		var links []string
		for _, op := range byEntity[entity] {
			links = append(links, link(op.Verb(), op.Name))
		}
		r.printf("| %s | %s |\n", entity, strings.Join(links, ", "))
	}

	r.printf("\n| trait | meaning |\n|---|---|\n")
	for _, t := range traits {
		r.printf("| `%s` | %s |\n", t.name, t.means)
	}
}

func (r *reference) writeOperation(op api.Operation) {
	r.printf("\n### %s\n\n%s\n\n`POST /api/%s/%s` · role `%s`", op.Name, op.Doc, op.Entity(), op.Verb(), op.Role)
	if names := traitNames(op); len(names) > 0 {
		r.printf(" · traits %s", codeList(names))
	}
	r.printf("\n")

	r.writeFields("request field", r.document.schemas[requestName(op.Name)])

	response := r.document.responses[op.Name]
	r.printf("\nResponse: %s", r.typeOf(response))
	if _, isRecord := kindOf(op.Response); !isRecord && len(fieldsOf(op.Response)) > 0 {
		fields := r.document.schemas[strings.TrimPrefix(response.Ref, schemaPath)].Properties
		r.printf(", with %s", codeList(slices.Collect(fields.KeysFromOldest())))
	}
	r.printf(".\n")
}

func (r *reference) writeType(name string, s *schema) {
	r.printf("\n### %s\n\n%s\n", name, s.Description)
	if s.Properties == nil {
		r.printf("\nValues: %s.\n", r.typeOf(s))
		return
	}
	r.writeFields("field", s)
}

func (r *reference) writeFields(head string, s *schema) {
	if s.Properties.Len() == 0 {
		r.printf("\nIt takes no fields.\n")
		return
	}

	inCell := strings.NewReplacer("](#", "](README.md#", "|", `\|`)
	r.printf("\n| %s | type | meaning |\n|---|---|---|\n", head)
	for name, property := range s.Properties.FromOldest() {
		label := "`" + name + "`"
		typeName := r.typeOf(property)
		if slices.Contains(s.Required, name) {
			label = "**" + label + "**"
		} else {
			typeName = strings.TrimSuffix(typeName, " or null") // the guide explains it once
		}
		r.printf("| %s | %s | %s |\n", label, typeName, inCell.Replace(property.Description))
	}

	if s.AdditionalProperties == jsonschema.TrueSchema {
		r.printf("| any other | JSON | a free field |\n")
	}
}

// typeOf names a schema for people.
func (r *reference) typeOf(s *schema) string {
	name := strings.TrimPrefix(s.Ref, schemaPath)

	switch {
	case r.requests[name] != "":
		return link(r.requests[name], r.requests[name])
	case name != "":
		return link(name, name)
	case s.AnyOf != nil:
		var choices []string
		for _, choice := range s.AnyOf {
			choices = append(choices, r.typeOf(choice))
		}
		return strings.Join(choices, " or ")
	case s.Enum != nil:
		return codeList(s.Enum)
	case s.Examples != nil:
		return codeList(s.Examples) + ", and more in later releases"
	case s.Items != nil:
		return "list of " + r.typeOf(s.Items)
	case s.AdditionalProperties != nil && s.AdditionalProperties != jsonschema.TrueSchema:
		return "map of " + r.typeOf(s.AdditionalProperties)
	case s.Type == "string" && s.Format != "":
		_, unit, _ := strings.Cut(s.Format, "-") // of date-time or belfry-size
		return unit
	case s.Type == "":
		return "JSON"
	}
	return s.Type
}

func link(text, heading string) string {
	return "[" + text + "](#" + strings.ToLower(strings.ReplaceAll(heading, ".", "")) + ")"
}

func codeList[T any](values []T) string {
	var list []string
	for _, value := range values {
		list = append(list, fmt.Sprintf("`%v`", value))
	}
	return strings.ReplaceAll(strings.Join(list, ", "), "``", "`\"\"`")
}
