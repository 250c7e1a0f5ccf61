package command

import (
	"cmp"
	"encoding/json/jsontext"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// A trigger or an item runs either a function or an automation.

// checkTarget refuses a draft that names both a function and an automation, or neither. In an
// update, a new one replaces the old one of the other kind.
func checkTarget(function, automation *eventlog.Ref, oldFunction, oldAutomation eventlog.Ref) error {
	none := eventlog.Ref{}
	switch {
	case *function == none && *automation == none:
		return api.Errorf(api.Invalid, "function", "function is missing: name the function to run")
	case *function == none || *automation == none:
	case *function != oldFunction && *automation != oldAutomation:
		return api.Errorf(api.Invalid, "automation", "function and automation are both given: keep one")
	case *function != oldFunction:
		*automation = none
	default:
		*function = none
	}
	return nil
}

// resolveTarget finds the function or the automation, unless it stayed the same.
func resolveTarget(state *projection.State, function, automation *eventlog.Ref, oldFunction, oldAutomation eventlog.Ref) (err error) {
	if *function != (eventlog.Ref{}) && *function != oldFunction {
		*function, err = functionRef(state, "function", *function)
	}
	if *automation != (eventlog.Ref{}) && *automation != oldAutomation {
		a := state.AutomationByRef(automation.ID+automation.Name, automation.ID != "")
		if a == nil {
			return api.Errorf(api.NotFound, "automation", "there is no automation %s: see automation.list", show(automation.ID+automation.Name))
		}
		*automation = eventlog.Ref{ID: a.ID, Name: a.Name}
	}
	if function.ID == oldFunction.ID && automation.ID == oldAutomation.ID {
		*function, *automation = oldFunction, oldAutomation // so that no event has a new name as its only change
	}
	return err
}

func functionRef(state *projection.State, field string, ref eventlog.Ref) (eventlog.Ref, error) {
	f := sentFunction(state, ref)
	if f == nil {
		return ref, api.Errorf(api.NotFound, field, "there is no function %s: see function.list", show(ref.ID+ref.Name))
	}
	return eventlog.Ref{ID: f.ID, Name: f.Name}, nil
}

// runner holds who may choose the user that a record runs as: the caller of a change, and the user
// before the change.
type runner struct {
	caller *projection.User
	old    string // before an update; "" for a new record
}

// resolve finds the user to run as. Only a maintainer or a superuser may choose another user.
func (r runner) resolve(state *projection.State, user *eventlog.UserID, old eventlog.UserID) error {
	if *user == old {
		return nil
	}
	u := state.UserByRef(string(*user), false)
	switch successor := state.UserOrSuccessor(string(*user)); {
	case u == nil && successor != "":
		return api.Errorf(api.NotFound, "running_user", "the user %s was deleted: name their successor %s, or another user", *user, successor)
	case u == nil:
		return api.Errorf(api.NotFound, "running_user", "there is no user %s: see user.list", show(string(*user)))
	case !access.ActsFor(r.caller, u.ID):
		return api.Errorf(api.Forbidden, "running_user", "letting it run as %s needs the role maintainer: ask a superuser for that role, or leave running_user out to run as yourself", u.ID)
	case u.ID == r.old:
		*user = old
	default:
		*user = eventlog.UserID(u.ID)
		return checkNotLeaving("running_user", u)
	}
	return nil
}

// refsOf is a target as events name it.
func refsOf(target string) (function, automation eventlog.Ref) {
	if strings.HasPrefix(target, eventlog.PrefixAutomation) {
		return function, eventlog.Ref{ID: target}
	}
	return eventlog.Ref{ID: target}, automation
}

func countOpenJobs(state *projection.State, id string) (open int) {
	for _, n := range state.OpenJobs(id) {
		open += n
	}
	return open
}

// inUse prevents the deletion of a record to which open jobs, active triggers, rules or automations refer.
func inUse(state *projection.State, what, id string) error {
	if open := countOpenJobs(state, id); open > 0 {
		user := slices.Min(slices.Collect(maps.Keys(state.OpenJobs(id))))
		return api.Errorf(api.InUse, "", "%d unfinished items or runs refer to %s, such as %s: cancel them or let them end, then delete it",
			open, what, describeOpenJob(state, id, user))
	}
	if callers := state.PendingCallers(id); len(callers) > 0 { // the field tells apply that no update of a record helps
		return api.Errorf(api.InUse, "id", "unfinished runs of the automation %s will still call %s: keep it until they have ended, or cancel them",
			show(state.AutomationByRef(callers[0], true).Name), what)
	}
	if t := activeTrigger(state, func(t *projection.Trigger) bool { return t.Target() == id }); t != nil {
		return api.Errorf(api.InUse, "", "the active schedule %s (%s) refers to %s: pause or delete it, then delete this", show(t.Name), t.ID, what)
	}
	if users := state.TriggersOn(id); len(users) > 0 {
		return api.Errorf(api.InUse, "", "the schedule %s (%s) uses %s: update or delete it, then delete this", show(users[0].Name), users[0].ID, what)
	}
	if by, part := state.Referrer(id); by != nil {
		return api.Errorf(api.InUse, "", "%s %s refers to %s: update that, then delete this", part, show(by.Header().Name), what)
	}
	return nil
}

// normalizeJob removes from a trigger or an item what may differ between two creates of the same content.
func normalizeJob(function, automation *eventlog.Ref, data *jsontext.Value, runningUser *eventlog.UserID, creator string) {
	function.Name, automation.Name = "", ""
	*data = data.Clone()
	_ = data.Format(jsontext.ReorderRawObjects(true)) // it is valid
	*runningUser = cmp.Or(*runningUser, eventlog.UserID(creator))
}

// activeTrigger finds an active trigger that fits: the first by id, so that the same state gives
// the same error.
func activeTrigger(state *projection.State, fits func(*projection.Trigger) bool) (found *projection.Trigger) {
	state.Triggers(func(t *projection.Trigger) bool {
		if bool(t.Active) && fits(t) && (found == nil || t.ID < found.ID) {
			found = t
		}
		return true
	})
	return found
}
