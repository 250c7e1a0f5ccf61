package command

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// draft is a record that a create or an update is about to store. Each kind has its own, with the fields of its record, so
// that JSON can be read into it. A new kind needs one here, and its name in newDraft.
type draft interface {
	common() *header
	copy() draft
	// load takes the fields of a stored record.
	load(projection.Record)
	// check returns what is wrong with the fields. It has a nil entry for each check that found
	// nothing. old is the record before an update, nil for a new one.
	check(by By, old draft) []error
	// resolve replaces references as callers write them by ids, and checks that they exist.
	resolve(who runner, state *projection.State, old draft) error
	created() eventlog.Payload
	// normalize removes what may differ between two creates of the same content: names of other records, the order of data,
	// and what was derived.
	normalize(creator string)
}

// before is the record before an update. For a new record it is empty.
func before[D any](old draft) *D {
	if was, ok := any(old).(*D); ok {
		return was
	}
	return new(D)
}

// header is what all requests to create or update a record have.
type header struct {
	ID         string  `json:"id"`
	IfRevision *uint64 `json:"if_revision"`
	Name       string  `json:"name"`
}

func (h *header) common() *header { return h }

// newDraft has the defaults of a new record.
func newDraft(entity eventlog.Entity) draft {
	switch entity {
	case eventlog.EntityFunction:
		return newFunctionDraft()
	case eventlog.EntityAutomation:
		return new(automationDraft)
	case eventlog.EntityTrigger:
		return newTriggerDraft()
	case eventlog.EntityRule:
		return newRuleDraft()
	case eventlog.EntityHook:
		return new(hookDraft)
	case eventlog.EntityLimit:
		return new(limitDraft)
	case eventlog.EntityCalendar:
		return new(calendarDraft)
	case eventlog.EntityUser:
		return new(userDraft)
	default:
		return new(itemDraft)
	}
}

// Defaults points to a struct with the fields of a new record, for the reference of the API.
func Defaults(entity eventlog.Entity) any { return newDraft(entity) }

// draftOf is a stored record, ready to be changed.
func draftOf(entity eventlog.Entity, r projection.Record) draft {
	d := newDraft(entity)
	d.common().Name = r.Header().Name
	d.load(r)
	return d
}

// fill sets those fields of a draft that the request has. null resets a field to its default.
func fill(to draft, entity eventlog.Entity, request jsontext.Value) error {
	if entity == eventlog.EntityUser {
		return to.(*userDraft).fill(request)
	}

	if err := listLimitOf(to).checkJSON(request); err != nil {
		return err
	}

	err := eventlog.Merge(to, request, newDraft(entity), callerValues, json.RejectUnknownMembers(true))
	explainQuote(request, err)
	return jsonError(err)
}

// draftFromLog is the record that events have created and changed.
func draftFromLog(life []eventlog.Event) draft {
	seqs := make([]uint64, len(life)) // a draft has none
	if life[0].Entity == eventlog.EntityItem {
		job := projection.JobFromLog(life, seqs)
		return draftOfItem(&job)
	}
	return draftOf(life[0].Entity, projection.RecordFromLog(life, seqs))
}

// changes is the event that turns one draft into another; nil if they are equal.
func changes(old, next draft) (eventlog.Payload, error) {
	if user, ok := old.(*userDraft); ok {
		return user.changes(next.(*userDraft)), nil
	}
	u, err := eventlog.Changes(old, next)
	if u == nil {
		return nil, err
	}
	return u, err
}

// changedFields names the fields that an update changes.
func changedFields(p eventlog.Payload) []string {
	fields := map[string]jsontext.Value{}
	switch d := p.(type) {
	case *eventlog.Updated:
		_ = json.Unmarshal(d.Changes, &fields) // it was just written
	case *eventlog.UserUpdated:
		fields = maps.Clone(d.Fields)
		if d.Name != nil {
			fields = map[string]jsontext.Value{"name": nil}
			maps.Copy(fields, d.Fields)
		}
	}
	return slices.Sorted(maps.Keys(fields))
}

// freeName refuses a name that another record of the entity has.
func freeName(state *projection.State, entity eventlog.Entity, name string) error {
	if r := state.Named(entity, name); r != nil {
		return api.Errorf(api.AlreadyExists, "name", "another %s is named %s (%s): choose another name, or update that one", entity.Noun(), show(name), r.Header().ID)
	}
	return nil
}
