package query

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// eventFilter selects events. Empty fields select all.
type eventFilter struct {
	entity, id, actor string
	byUsers           bool // without deliveries to webhooks, and what Belfry did by itself
	upkeep            bool // with the events of upkeep
	verbs             []string
	from, to          eventlog.Time // to is exclusive
}

func newEventFilter(in api.AuditEvents) (f eventFilter, err error) {
	f = eventFilter{entity: in.Entity, id: in.ID, actor: in.Actor, byUsers: in.ByUsers, verbs: in.Verbs, upkeep: in.Upkeep}
	if f.from, f.to, err = timeRange("since", in.Since, "until", in.Until); err != nil {
		return f, err
	}
	if err := cmp.Or(api.CheckID("id", in.ID), api.CheckID("actor", strings.TrimPrefix(in.Actor, eventlog.MachinePrefix))); err != nil {
		return f, err
	}
	if in.Entity != "" && !eventlog.Entity(in.Entity).Known() {
		return f, api.Errorf(api.Invalid, "entity", "there are no events of %q: use %s", in.Entity, kindList(eventlog.EntitySecret, eventlog.EntityVariable, eventlog.EntityMessage, eventlog.EntityCluster, eventlog.EntityHistory, eventlog.EntityNode, eventlog.EntityPartitions))
	}
	for _, verb := range in.Verbs {
		f.upkeep = f.upkeep || eventlog.Type("belfry.history."+verb).Upkeep()
		if !eventlog.KnownVerb(verb) {
			return f, api.Errorf(api.Invalid, "verbs", "there are no events of the kind %q: use the last word of their type, such as created, updated or paused", verb)
		}
	}
	return f, nil
}

// eventHead is the part of an event that a filter looks at.
type eventHead struct {
	Type    eventlog.Type `json:"type"`
	Entity  string        `json:"entity"`
	Subject string        `json:"subject"`
	Actor   string        `json:"actor"`
	Time    eventlog.Time `json:"time"`
}

// event returns the Event at an index, without its JSON.
func (e *eventHead) event(index int) Event {
	return Event{Index: index, Entity: e.Entity, ID: e.Subject, Verb: e.Type.Verb()}
}

func (f *eventFilter) matches(e *eventHead) bool {
	return (f.entity == "" || e.Entity == f.entity) && (f.id == "" || e.Subject == f.id) &&
		(f.actor == "" || e.Actor == f.actor) && (!f.byUsers || e.Actor != eventlog.System) &&
		(len(f.verbs) == 0 || slices.Contains(f.verbs, e.Type.Verb())) &&
		(f.upkeep || !e.Type.Upkeep()) && e.Time >= f.from && (f.to == 0 || e.Time < f.to)
}

// leavesOutDelivery says whether an event is a delivery that the filter leaves out. Its actor is only the webhook's sender.
func (f *eventFilter) leavesOutDelivery(e *eventHead, raw jsontext.Value) bool {
	if !f.byUsers || e.Entity != string(eventlog.EntityMessage) {
		return false
	}

	var message struct {
		Data struct {
			Hook string `json:"hook"`
		} `json:"data"`
	}
	return json.Unmarshal(raw, &message) == nil && message.Data.Hook != ""
}

// kindList lists the kinds of records, and others, for an error.
func kindList(others ...eventlog.Entity) string {
	var names []string
	for _, kind := range eventlog.Kinds() {
		names = append(names, string(kind.Entity))
	}
	for _, other := range others {
		names = append(names, string(other))
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}
