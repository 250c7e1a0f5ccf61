package command

import (
	"cmp"
	"encoding/json/jsontext"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// Create stores a new record. With the id of a deleted one it brings that back: its revisions, and the
// versions of its code, go on.
type Create struct {
	By
	Entity eventlog.Entity
	ID     string
	record draft // as the caller wrote it: decide resolves the references

	// Run is an id for a run of a trigger whose fields the command replaces: see Update.Run.
	Run  string
	save triggerSave

	namesAgain bool // in the request of a rule, whose draft has the default otherwise

	role     eventlog.Role // of a new user; "" if the request names none
	restores bool          // the new user is the deleted one with that id

	// StoresMerge stores the id if an open item with the same key stands for the new one.
	StoresMerge bool
	// Replaces is the id of an item that the new one cancels, or "". If that has begun, the new one is refused.
	Replaces string
}

// Target implements Command.
func (c Create) Target() (eventlog.Entity, string) { return c.Entity, c.ID }

// NewCreate is NewCreateOf for JSON that is not read yet.
func NewCreate(by By, entity eventlog.Entity, request jsontext.Value, id string) (Create, error) {
	return NewCreateOf(by, entity, ReadBody(request), id)
}

// NewCreateOf reads a request to create a record. It uses id if the request has none.
func NewCreateOf(by By, entity eventlog.Entity, request Body, id string) (Create, error) {
	return Create{By: by, Entity: entity, ID: id, record: newDraft(entity)}.read(request)
}

// NewSingleItem is NewCreateOf for item.create. Without a name, the item gets that of its function. Without a time, it is due
// now. Lists and files have no such defaults, since a forgotten column would start all their items at once.
func NewSingleItem(by By, request Body, id string) (Create, error) {
	item := &itemDraft{takesTargetsName: !request.Has("name")}
	if !request.Has("run_date_time") && !request.Has("after") {
		item.After = new(eventlog.Duration(0))
	}
	return Create{By: by, Entity: eventlog.EntityItem, ID: id, record: item}.read(request)
}

// read fills the command's record from a request, and checks it.
func (c Create) read(request Body) (Create, error) {
	by, entity := c.By, c.Entity
	request = c.takeTrace(request)
	request, err := by.Zones.applyZone(entity, request)
	if err != nil {
		return c, err
	}
	if entity == eventlog.EntityUser {
		request, err = c.takeUserOptions(request)
		if err != nil {
			return c, err
		}
	}
	if entity == eventlog.EntityTrigger {
		return c.readTrigger(request)
	}
	return c.readFields(request)
}

// readFields fills and checks the draft.
func (c Create) readFields(request Body) (_ Create, err error) {
	by, entity := c.By, c.Entity
	request = by.Zones.boundsInUTC(entity, request, "")
	rest := takeFiles(c.record, request)
	if request.hasNull() || request.MalformedWith("null") || entity == eventlog.EntityUser {
		err = fill(c.record, entity, rest)
	} else {
		err = decode(rest, c.record, callerValues) // the same, and faster: items come by the thousand
	}
	h := c.record.common()
	switch {
	case err != nil:
		return c, err
	case h.IfRevision != nil:
		return c, api.Errorf(api.Invalid, "if_revision", "if_revision has no meaning in a create: leave it out")
	case entity == eventlog.EntityUser:
		c.ID = h.ID
	case h.ID != "":
		if err := checkID(api.Prefix(string(entity)), h.ID); err != nil {
			return c, err
		}
		c.ID = h.ID
	}
	if f, ok := c.record.(*functionDraft); ok {
		f.setDefaults(request, false)
	}
	c.namesAgain = entity == eventlog.EntityRule && namesAgain(request)

	badName := c.checkName()
	if i, ok := c.record.(*itemDraft); ok {
		i.sender = senderOf(i.Data)
		if i.takesTargetsName {
			badName = nil
		}
	}
	if entity != eventlog.EntityUser {
		if err := cmp.Or(badName, checkGiven(c.record, request), checkDescription(request), checkApplied(entity, request)); err != nil {
			return c, err
		}
	}
	return c, cmp.Or(c.record.check(by, nil)...)
}

// freeID refuses an id that is in use.
func (c Create) freeID(state *projection.State) error {
	i, advice := state.Job(c.ID), "choose another id, or update it"
	taken := i != nil
	if c.Entity != eventlog.EntityItem {
		taken = state.Find(c.Entity, c.ID) != nil
	} else if taken && i.Status.Final() {
		advice = "it is " + i.Status.String() + ", so choose another id"
	}
	if taken {
		err := api.Errorf(api.AlreadyExists, "id", "%s exists with other content: %s", show(c.ID), advice)
		err.Entity = c.ID
		return err
	}
	if c.Entity == eventlog.EntityItem && state.Job(eventlog.RunOfItem(c.ID)) != nil {
		return api.Errorf(api.AlreadyExists, "id", "the id of the run that %s would get is taken: choose another id", show(c.ID))
	}
	return nil
}

// asks also names a user as whom a deleted function or automation is still due to run: only who acts for that user may choose
// its code anew.
func (c Create) asks(state *projection.State) access.Request {
	if c.save.again == eventlog.AgainReplace {
		return c.wantsTrigger(state, "create", c.ID)
	}
	if c.Entity == eventlog.EntityTrigger || state.Deletion(c.Entity, c.ID).Seq == 0 {
		return c.wants(c.Entity, "create")
	}
	return c.wantsTarget(state, c.Entity, "create", c.ID)
}

func (c Create) decide(state *projection.State) ([]eventlog.Event, error) {
	if c.FromRun != nil {
		return c.enqueue(state)
	}
	if c.save.key != "" && state.Trigger(c.ID) != nil {
		return c.saveAgain(state, state.Trigger(c.ID))
	}
	return c.create(state)
}

func (c Create) create(state *projection.State) ([]eventlog.Event, error) {
	if err := c.freeID(state); err != nil {
		return nil, err
	}
	former := state.Deletion(c.Entity, c.ID)
	if err := freeName(state, c.Entity, c.record.common().Name); err != nil {
		return nil, err
	}
	record := c.record.copy()
	if err := record.resolve(runner{caller: c.caller(state)}, state, nil); err != nil {
		return nil, err
	}
	switch record := record.(type) {
	case *triggerDraft:
		if err := record.schedule(c.By, state); err != nil {
			return nil, err
		}
	case *functionDraft:
		record.Version += former.Version
	}
	created := c.event(c.Entity, c.ID, former.Revision+1, record.created())
	created.Former = former.Seq
	switch record := record.(type) {
	case *itemDraft:
		return c.item(state, created, record)
	case *ruleDraft:
		return c.rule(state, created, &record.RuleSpec)
	case *userDraft:
		return c.user(created, record)
	}
	return []eventlog.Event{created}, nil
}

// Function is the function that the command creates, nil if it creates another record.
func (c Create) Function() *eventlog.FunctionSpec {
	if f, ok := c.record.(*functionDraft); ok {
		return &f.FunctionSpec
	}
	return nil
}

// Item is the item that the command creates, nil if it creates another record.
func (c Create) Item() *eventlog.ItemSpec {
	if i, ok := c.record.(*itemDraft); ok {
		return &i.ItemSpec
	}
	return nil
}

// Name is that of the new record.
func (c Create) Name() string { return c.record.common().Name }

// Repeats says whether the record with the command's id has the content of the command, or had it when it was
// created. life has the record's events, from the one that created it or from a projection.Base. If not, differs names the fields that the
// record has otherwise now, as far as they are known.
func (c Create) Repeats(life []eventlog.Event, state *projection.State) (same bool, differs []string) {
	user := c.caller(state)
	if user == nil || life[0].Entity != c.Entity {
		return false, nil
	}
	if c.differsInRole(state) {
		return false, []string{fieldAccessRole}
	}
	created, creator := life[0].Time, life[0].Actor
	if r, job := projection.Base(life); r != nil {
		created, creator = r.Header().CreatedDate, r.Header().CreatedBy
	} else if job != nil {
		created, creator = job.Created, job.Live.CreatedBy
	}
	asked := c.record.copy()
	if err := asked.resolve(runner{caller: user}, state, nil); err != nil {
		field, _, _ := strings.Cut(api.FieldOf(err), ".")
		return false, []string{field} // it refers to a record that does not exist
	}
	if item, ok := asked.(*itemDraft); ok {
		asked = item.askedAt(created)
	}
	asked.common().ID = ""
	asked.normalize(c.User)
	for _, events := range [][]eventlog.Event{life[:1], life} {
		was := draftFromLog(events)
		if item, ok := was.(*itemDraft); ok {
			item.followPool(state, asked.(*itemDraft))
		}

		was.normalize(creator)
		difference, unwritable := c.changes(was, asked)
		if unwritable != nil {
			return false, nil
		}
		if difference == nil {
			return true, nil
		}
		differs = changedFields(difference)
	}
	return false, differs
}
