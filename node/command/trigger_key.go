package command

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// triggerSave is what a create needs if a trigger already has its key. It is zero for other creates.
type triggerSave struct {
	key   string
	again eventlog.Again
	// setsActive says that the request has the field active. Without it, a paused trigger stays paused.
	setsActive bool
}

// readTrigger reads the request for a trigger. A key gives the id, so the state needs no index of keys.
func (c Create) readTrigger(request Body) (Create, error) {
	key, _ := request.Text("key") // readFields refuses other types
	again, isText := request.Text("again")
	if !isText {
		return c, api.Errorf(api.Invalid, "again", `again is no string: use "refuse", "keep" or "replace"`)
	}
	if request.Has("again") {
		request = request.With(nil, "again")
	}

	active := string(request.fields["active"])
	c.save = triggerSave{key: key, again: eventlog.Again(again), setsActive: active == "true" || active == "false"}

	c, err := c.readFields(request)
	if err = cmp.Or(err, c.save.check()); err != nil || key == "" {
		return c, err
	}

	c.ID = api.TriggerID(key)
	given := c.record.common().ID
	return c, must(given == "" || given == c.ID, api.Invalid, "id", "the key of a schedule gives its id: leave id out")
}

func (s triggerSave) check() error {
	switch s.again {
	case "":
		return nil
	case eventlog.AgainRefuse, eventlog.AgainKeep, eventlog.AgainReplace:
		return checkAgain(s.again, s.key)
	default:
		return api.Errorf(api.Invalid, "again", `%s is not a valid value: use "refuse", "keep" or "replace"`, show(string(s.again)))
	}
}

// checkName lets a trigger with a key pass without a name: see nameByTarget.
func (c Create) checkName() error {
	if c.Name() == "" && c.save.key != "" {
		return nil
	}
	return checkName(c.Name())
}

// nameByTarget gives a trigger without a name that of its function or automation. The key would be no good default: viewers
// see names, and names outlive a deletion.
func (t *triggerDraft) nameByTarget() { t.Name = cmp.Or(t.Name, t.Function.Name, t.Automation.Name) }

// checkKey checks the key of a new trigger, and refuses a change. old is nil for a new one.
func (t *triggerDraft) checkKey(old draft) error {
	if old == nil {
		return checkKey(t.Key)
	}
	return must(t.Key == before[triggerDraft](old).Key, api.Invalid, "key", "the key of a schedule never changes: create a schedule with the new key, and delete this one")
}

// saveAgain decides a create whose key a trigger has. It returns no events if the trigger stays as it is.
func (c Create) saveAgain(state *projection.State, t *projection.Trigger) ([]eventlog.Event, error) {
	old := draftOf(c.Entity, t).(*triggerDraft)
	next, err := c.triggerReplacement(state, t, old)
	if err != nil {
		return nil, err
	}

	switch {
	case t.Key != next.Key: // a caller has chosen the id
		return nil, api.Errorf(api.AlreadyExists, "key", "the id of this key belongs to the schedule %s, which has no key: delete it, or choose another key", t.ID)
	case t.Target() != next.Target():
		return nil, api.Errorf(api.AlreadyExists, "key", "the key %s belongs to a schedule of another function: choose another key, or change its function with trigger.update", show(t.Key))
	case c.save.again == eventlog.AgainKeep:
		return nil, nil
	}

	differs := c.triggerDifferences(old, next, t.CreatedBy)
	switch {
	case len(differs) == 0:
		return nil, nil
	case c.save.again != eventlog.AgainReplace:
		const format = `the schedule with the key %s has another %s: set again to "replace" or "keep", or choose another key`
		return nil, api.Errorf(api.AlreadyExists, "key", format, show(t.Key), strings.Join(differs, ", "))
	}
	return Update{By: c.By, Entity: c.Entity, ID: c.ID, Run: c.Run}.changeTrigger(state, t, old, next)
}

// IsTargetOf reports whether the references of a request name the function or the automation of a trigger.
func IsTargetOf(state *projection.State, t *projection.Trigger, function, automation api.RefInput) bool {
	if t.Automation.ID != "" {
		a := state.AutomationByRef(automation.IDOrName, automation.IsID)
		return a != nil && a.ID == t.Automation.ID
	}

	f := sentFunction(state, eventlog.Ref{Name: function.IDOrName}) // which also finds an id
	return f != nil && f.ID == t.Function.ID
}

// triggerReplacement is the trigger with the fields of the request. It keeps what Belfry has derived. It also keeps the pause and
// the user, unless the request names them.
func (c Create) triggerReplacement(state *projection.State, t *projection.Trigger, old *triggerDraft) (*triggerDraft, error) {
	next := c.record.copy().(*triggerDraft)
	next.ID = ""
	next.Anchor = old.Anchor
	next.ServedUntil = old.ServedUntil
	next.NextRun = old.NextRun
	next.RunningUser = cmp.Or(next.RunningUser, old.RunningUser)
	if !c.save.setsActive {
		next.Active = old.Active
	}

	return next, next.resolve(runner{c.caller(state), t.Runner()}, state, old)
}

// triggerDifferences names the fields in which two drafts of a trigger differ. It changes neither.
func (by By) triggerDifferences(old, next *triggerDraft, creator string) []string {
	a := old.copy()
	b := next.copy()
	a.normalize(creator)
	b.normalize(creator)

	changed, err := by.changes(a, b)
	if err != nil {
		return []string{"content"}
	}
	return changedFields(changed)
}
