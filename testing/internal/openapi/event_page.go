package openapi

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

const envelopeHeading = "The envelope"

// fieldGroups are embedded in many payloads. The page describes each once.
var fieldGroups = []reflect.Type{
	reflect.TypeFor[eventlog.RunAttempt](), reflect.TypeFor[eventlog.Ended](), reflect.TypeFor[eventlog.Limited](), reflect.TypeFor[eventlog.RunStep](),
}

// event is a type of event.
type event struct {
	name    string // without "belfry."
	entity  eventlog.Entity
	payload reflect.Type
}

func (m *manual) writeEvents() {
	p := m.newPage(eventsPage, "events", "eventlog")
	events := m.events()

	p.heading(2, envelopeHeading)
	p.fields("Event", m.schemas["Event"], fieldNames(m.schemas["Event"]), inResponse)
	p.note("type Event")

	var entity eventlog.Entity
	for _, e := range events {
		if e.entity != entity {
			entity = e.entity
			p.heading(2, "Events of "+code(entity))
			p.note(string(entity))
		}
		p.writeEvent(e)
	}

	p.heading(2, "Types")
	for _, name := range p.ownTypes() {
		if name != "Event" {
			p.writeType(3, name, m.schemas[name])
		}
	}

	p.note("outro")
	p.finish()
}

// events lists the types of events by entity.
func (m *manual) events() []event {
	var events []event
	for _, t := range eventlog.Types() {
		decoded, err := eventlog.Decode(fmt.Appendf(nil, `[{"type":%q,"data":{}}]`, t))
		if err != nil {
			m.faultf("find the payload of %s: %w", t, err)
			continue
		}

		name := strings.TrimPrefix(string(t), "belfry.")
		events = append(events, event{name, t.Entity(), reflect.TypeOf(decoded[0].Data).Elem()})
	}

	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.entity, b.entity) })
	return events
}

func (p *page) writeEvent(e event) {
	m := p.manual
	p.heading(3, e.name)

	found := slices.IndexFunc(m.notes, func(n *note) bool { return n.file == p.topic && slices.Contains(strings.Fields(n.heading), e.name) })
	if found < 0 {
		m.faultf("the event %s has no meaning: add it to notes/events.txt", e.name)
		return
	}

	heading := m.notes[found].heading
	if first := strings.Fields(heading)[0]; first != e.name {
		p.paragraph("It has the same meaning and fields as " + p.link(code(first), p.file, first) + ".")
		return
	}

	p.note(heading)
	p.writePayload(e)
}

func (p *page) writePayload(e event) {
	m := p.manual
	s := m.object(e.payload, inResponse)

	var own, stored, groups []string
	for _, f := range fieldsOf(e.payload) {
		_, isStored := kindOfSpec(f.owner)

		switch {
		case slices.Contains(fieldGroups, f.owner):
			group := m.of(f.owner, inResponse)
			m.placeInEvents(group)
			groups = append(groups, p.typeOf(group))
		case isStored:
			stored = append(stored, f.name)
		default:
			m.placeInEvents(s.Properties.Value(f.name))
			own = append(own, f.name)
		}
	}

	if len(stored) > 0 {
		record := p.link("the record", entityPage(string(e.entity)), recordHeading)
		p.paragraph("Its `data` has these fields of " + record + ", unless they are empty: " + codeList(stored) + ".")
	}
	if len(groups) > 0 {
		p.paragraph("Its `data` has the fields of " + strings.Join(slices.Compact(groups), " and ") + ".")
	}
	p.fields(e.name, s, own, inResponse)
}

// placeInEvents makes the page of events the home of those types in s that the API does not have.
func (m *manual) placeInEvents(s *schema) {
	for _, name := range m.typesIn(s) {
		if m.hasSection(name) && m.homes[name] == "" {
			m.homes[name] = eventsPage
			m.placeInEvents(m.schemas[name])
		}
	}
}
