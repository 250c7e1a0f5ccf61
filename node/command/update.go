package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Update changes fields of a record.
type Update struct {
	By
	Entity     eventlog.Entity
	ID         string
	IfRevision *uint64
	// Fields has the fields to change. null resets a field to its default.
	Fields Body
	given  draft // the defaults of a new record with Fields; nil if Belfry itself makes the update
	// Run is an id for a run. An update of a trigger first decides its due occurrences, by the old
	// fields, and one of them may become this run.
	Run string

	role    eventlog.Role // the new one of a user, or ""
	impacts *[]api.Impact // of the deploy that the update is a part of: see hazard
}

// Target implements Command.
func (c Update) Target() (eventlog.Entity, string) { return c.Entity, c.ID }

// NewUpdate reads a request to change a record. run is an id in a trigger's partition.
func NewUpdate(by By, entity eventlog.Entity, request Body, run string) (Update, error) {
	request, wrong := by.Zones.applyZone(entity, request)
	c := Update{By: by, Entity: entity, Fields: request, Run: run}
	if wrong != nil {
		return c, wrong
	}
	if len(request.JSON) == 0 {
		c.Fields = ReadBody([]byte("{}"))
	}
	if entity == eventlog.EntityUser && request.Kind(fieldAccessRole) != jsontext.KindNull { // null removes a free field of that name
		c.role, c.Fields, wrong = takeRole(c.Fields)
		if wrong != nil {
			return c, wrong
		}
	}
	if entity == eventlog.EntityTrigger && request.Has("again") {
		return c, api.Errorf(api.Invalid, "again", "only a create takes again: leave it out")
	}
	trial := newDraft(entity)
	rest := takeFiles(trial, c.Fields)
	err := fill(trial, entity, rest)
	c.given = trial
	c.ID, c.IfRevision = trial.common().ID, trial.common().IfRevision
	if err == nil && entity != eventlog.EntityUser {
		err = cmp.Or(checkDescription(request), checkApplied(entity, request), checkActive(entity, request))
	}
	if t, ok := trial.(*triggerDraft); ok && err == nil {
		_, err = by.Zones.Find("time_zone", ReadZone(t.TimeZone)) // also loads it, before the update is decided
	}
	return c, err
}

// revise applies the update to a record. It returns the new record, and the event of the change,
// which is nil if nothing has changed.
func (c Update) revise(old draft, who runner, state *projection.State) (draft, eventlog.Payload, error) {
	next, fields := old.copy(), c.Fields
	switch was := old.(type) {
	case *triggerDraft:
		fields = c.Zones.boundsInUTC(c.Entity, fields, was.TimeZone)
	case *itemDraft:
		var err error
		fields, err = c.Zones.moveInUTC(fields, was.TimeZone)
		if err != nil {
			return nil, nil, err
		}
	}

	rest := takeFiles(next, fields)
	if err := fill(next, c.Entity, rest); err != nil {
		return nil, nil, err
	}
	if f, ok := next.(*functionDraft); ok {
		f.setDefaults(fields, old.(*functionDraft).IsTask())
	}
	c.reset(next, state)
	next.common().ID, next.common().IfRevision = "", nil
	if next.common().Name != old.common().Name {
		if err := checkName(next.common().Name); err != nil {
			return nil, nil, err
		}
	}
	for _, err := range next.check(c.By, old) {
		if err == nil {
			continue
		}
		if field, _, _ := strings.Cut(api.FieldOf(err), "."); c.Fields.Has(field) { // faults of fields that the request leaves alone do not matter
			return nil, nil, err
		}
	}
	if err := next.resolve(who, state, old); err != nil {
		return nil, nil, err
	}
	changed, err := changes(old, next)
	if err != nil {
		return nil, nil, api.Errorf(api.Invalid, "", "the change cannot be written: %v", err)
	}
	return next, changed, nil
}

// reset gives those fields their defaults that depend on the record. A user's name is its id. Other records run as
// their creator or the creator's successor, whom resolve checks like any other user.
func (c Update) reset(next draft, state *projection.State) {
	creator := ""
	switch user := string(c.Fields.fields["running_user"]); {
	case c.Entity == eventlog.EntityUser && c.Fields.Kind("name") == jsontext.KindNull:
		next.common().Name = c.ID
		return
	case c.Entity == eventlog.EntityUser || user != "null" && user != `""`:
		return
	case c.Entity == eventlog.EntityItem:
		creator = state.Job(c.ID).Live.CreatedBy
	case c.Entity == eventlog.EntityTrigger:
		creator = state.Trigger(c.ID).CreatedBy
	default:
		creator = state.Rule(c.ID).CreatedBy
	}
	creator = cmp.Or(state.UserOrSuccessor(creator), creator)
	field, _ := json.Marshal(map[string]string{"running_user": creator}) // an id
	_ = fill(next, c.Entity, field)                                      // it has taken the same field before
}

// asks also names the users as whom the record runs: only who acts for them may change what runs.
func (c Update) asks(state *projection.State) access.Request {
	switch c.Entity {
	case eventlog.EntityTrigger:
		return c.wantsTrigger(state, "update", c.ID)
	case eventlog.EntityRule:
		return c.wants(c.Entity, "update", ruleRunners(state, c.ID)...)
	case eventlog.EntityItem:
		if job := state.Job(c.ID); job != nil && !job.Status.Final() {
			return c.wants(c.Entity, "update", job.Live.Runner())
		}
		return c.wants(c.Entity, "update")
	default:
		return c.wantsTarget(state, c.Entity, "update", c.ID)
	}
}

func (c Update) decide(state *projection.State) ([]eventlog.Event, error) {
	switch c.Entity {
	case eventlog.EntityTrigger:
		return c.trigger(state)
	case eventlog.EntityItem:
		return c.item(state)
	case eventlog.EntityRule:
		return c.rule(state)
	case eventlog.EntityUser:
		return c.user(state)
	default:
		return c.definition(state)
	}
}

// definition updates a function, an automation or another record without rules of its own.
func (c Update) definition(state *projection.State) ([]eventlog.Event, error) {
	r, err := findDefinition(state, c.Entity, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}
	m := r.Header()
	old := draftOf(c.Entity, r)
	next, changed, err := c.revise(old, runner{caller: c.caller(state)}, state)
	if err != nil || changed == nil {
		return nil, err
	}
	if name := next.common().Name; name != m.Name {
		if err := freeName(state, c.Entity, name); err != nil {
			return nil, err
		}
	}
	if f, ok := next.(*functionDraft); ok {
		if err := f.checkConversion(state, r.(*projection.Function)); err != nil {
			return nil, err
		}
	}
	if calendar, ok := next.(*calendarDraft); ok {
		if err := c.hazard(api.BreakWaiting, calendar.keepsMoved(c.By, state, m.ID)); err != nil {
			return nil, err
		}
	}
	if limit, ok := next.(*limitDraft); ok {
		if err := c.hazard(api.ReleasePaused, limit.keepsPauses(state.Limit(m.ID), c.Now)); err != nil {
			return nil, err
		}
	}
	if f, ok := next.(*functionDraft); ok && !f.keepsTask(old) && state.Gate(m.ID, nil, c.Now).Snoozed != 0 {
		changed = resumingNewCode(changed.(*eventlog.Updated))
	}
	return []eventlog.Event{c.event(c.Entity, m.ID, m.Revision+1, changed)}, nil
}

// findDefinition finds a definition that the caller wants to change.
func findDefinition(state *projection.State, entity eventlog.Entity, id string, ifRevision *uint64) (projection.Record, error) {
	r := state.Record(entity, id, true)
	if r == nil {
		return nil, notFound(entity, id)
	}
	return r, checkRevision(ifRevision, projection.SetRevision(r), r.Header().Revision)
}
