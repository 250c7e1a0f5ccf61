package openapi

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const (
	typesPage  = "api-types.md"
	eventsPage = "events.md"
)

// manual collects the pages of the reference. Each type is described on one page, its home, and the others link to it.
type manual struct {
	*components
	responses map[string]*schema // by operation
	requests  map[string]string  // the operation of each request's schema
	homes     map[string]string  // the page of each type
	uses      map[string]int     // how many fields and responses have each type
	pages     map[string]string
}

// Pages returns the pages of node/manual/reference that describe the API, by their file names.
func (d *Document) Pages() (map[string]string, error) {
	own := *d.components // the types of events must not reach the OpenAPI document
	own.schemas = maps.Clone(own.schemas)
	own.types = maps.Clone(own.types)

	m := &manual{
		components: &own, responses: d.responses,
		requests: map[string]string{}, homes: map[string]string{}, uses: map[string]int{}, pages: map[string]string{},
	}
	m.placeTypes()

	for _, entity := range entities() {
		m.writeEntity(entity)
	}
	m.writeSharedTypes()
	m.writeOperations()
	m.writeEvents()
	m.writeCodes()
	m.writeLimits()

	return m.pages, errors.Join(slices.Concat(m.faults, m.notes.unused())...)
}

func (m *manual) faultf(format string, args ...any) {
	m.faults = append(m.faults, fmt.Errorf(format, args...))
}

func entities() []string { return slices.Sorted(maps.Keys(api.Verbs())) }

func operationsOf(entity string) []api.Operation {
	return slices.DeleteFunc(api.Operations(), func(op api.Operation) bool { return op.Entity() != entity })
}

func entityPage(entity string) string { return "api-" + entity + ".md" }

// placeTypes gives each type the page of the only entity that uses it, or else the page of shared types.
func (m *manual) placeTypes() {
	for _, op := range api.Operations() {
		m.requests[requestName(op.Name)] = op.Name
	}
	for _, s := range slices.Concat(slices.Collect(maps.Values(m.schemas)), slices.Collect(maps.Values(m.responses))) {
		for _, name := range m.typesIn(s) {
			m.uses[name]++
		}
	}

	for _, op := range api.Operations() {
		m.place(m.schemas[requestName(op.Name)], entityPage(op.Entity()))
		m.place(m.responses[op.Name], entityPage(op.Entity()))
	}
	for _, kind := range api.Kinds() {
		m.place(m.schemas[recordName(kind)], entityPage(string(kind.Entity)))
	}

	m.homes["Event"] = eventsPage
	m.homes["Error"] = typesPage
}

// place notes that a page uses the types in s.
func (m *manual) place(s *schema, file string) {
	for _, name := range m.typesIn(s) {
		if !m.hasSection(name) || m.homes[name] == file || m.homes[name] == typesPage {
			continue
		}

		if m.homes[name] == "" {
			m.homes[name] = file
		} else {
			m.homes[name] = typesPage
		}
		m.place(m.schemas[name], file)
	}
}

// hasSection reports whether a type needs a heading of its own. typeOf names the others in another way.
func (m *manual) hasSection(name string) bool {
	_, isRecord := m.recordKind(name)
	return !isRecord && m.requests[name] == "" && !m.isPage(name) && !isReference(name) && m.schemas[name].Type != "string"
}

func (m *manual) recordKind(name string) (kind api.Kind, isRecord bool) {
	kind, found := kindOf(m.types[name])
	return kind, found && recordName(kind) == name
}

func (m *manual) isPage(name string) bool { return sourceName(m.types[name]) == "api.Page" }

func isReference(name string) bool { return name == "Ref" || name == "RefInput" }

// typesIn lists the named types that a schema refers to directly.
func (m *manual) typesIn(s *schema) []string {
	if s == nil {
		return nil
	}
	if s.Ref != "" {
		return []string{m.nameOf(s)}
	}

	inner := append([]*schema{s.Items, s.AdditionalProperties}, s.AnyOf...)
	if s.Properties != nil {
		inner = slices.AppendSeq(inner, s.Properties.ValuesFromOldest())
	}

	var names []string
	for _, part := range inner {
		names = append(names, m.typesIn(part)...)
	}
	return names
}

// nameOf returns the name of the type that s refers to, or "". An input with the fields of a response's type goes by that name.
func (m *manual) nameOf(s *schema) string {
	name := strings.TrimPrefix(s.Ref, schemaPath)

	plain := strings.TrimSuffix(name, "Input")
	if plain == "Retry" || m.types[plain] == m.types[name] {
		return plain
	}
	return name
}
