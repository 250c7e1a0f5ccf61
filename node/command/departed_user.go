package command

import (
	"cmp"
	"encoding/json/v2"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// After a hand-over, the successor is responsible for all work. Work that has begun still keeps its current_user, also in its
// calls and in the reruns that continue it. Otherwise it would book for one person and refund another, or repeat a step that
// has the user in its name.

// chooseUser sets as whom a new run runs, and which user its code sees. created must have its kept work.
func (c Call) chooseUser(state *projection.State, created *eventlog.RunCreated) error {
	caller := c.caller(state)
	user, err := UserOfRerun(state, caller, created.RunningUser, c.RunAs)
	if err != nil {
		return err
	}

	isSame := user == state.UserOrSuccessor(created.RunningUser)
	created.RunningUser = user
	if !isSame {
		return nil
	}

	of := state.Run(created.RetryOf)
	if of == nil || !keepsWork(created) && !worksForCaller(of) {
		return nil
	}

	// A hand-over gives no right to choose data in the name of the departed user.
	departed := state.DepartedUser(of)
	if departed != nil && (c.edit == nil || access.ActsFor(caller, departed.ID)) {
		created.InheritedUser = departed
	}
	return nil
}

// UserOfRerun returns the id of the user as whom a rerun runs. original is the user of the old run, or "" for the caller.
// runAs is the user that the request names, or "". The user changes only on request, since code acts for its current_user.
func UserOfRerun(state *projection.State, caller *projection.User, original, runAs string) (string, error) {
	user := cmp.Or(state.UserOrSuccessor(original), original, caller.ID)

	if runAs != "" {
		named := state.UserByRef(runAs, false)
		if named == nil {
			return "", api.Errorf(api.NotFound, "run_as", "there is no user %s: see user.list", show(runAs))
		}
		if named.ID != user {
			_, err := access.Check(state, access.Request{
				User: caller.ID, Entity: eventlog.EntityRun, Verb: "retry", For: []string{named.ID}, Field: "run_as",
				Edit: &access.Edit{Field: "run_as", Does: "change the user of a run", Instead: "leave run_as out"},
			})
			return named.ID, err
		}
	}

	if !access.OperatesFor(caller, user) {
		return "", api.Errorf(api.Forbidden, "run_as",
			"the work runs as %s, so its rerun needs an operator or a maintainer: ask one, or set run_as to %s to run it as yourself", user, caller.ID)
	}
	if state.UserByRef(user, true) == nil {
		return "", api.Errorf(api.NotFound, "id", "the run ran as %s, who was deleted: set run_as to another user", user)
	}
	return user, nil
}

// worksForCaller reports whether a job is a call or handles a failure, also as a rerun.
func worksForCaller(job *projection.Job) bool {
	return job.Caller != "" || job.Live.FirstCaller != "" || job.Live.Handles != nil
}

// continuesWork reports whether a job is a part of work that another run has begun.
func continuesWork(job *projection.Job) bool {
	have := job.Progress()
	hasWork := have.Steps+len(keptCallsOf(have))+len(job.Live.Answers) > 0 || have.Copy != nil
	return worksForCaller(job) || job.Original() != "" && hasWork
}

// inheritedBytes is what a user, who may be nil, adds to an event.
func inheritedBytes(u *eventlog.FormerUser) int {
	if u == nil {
		return 0
	}
	return len(api.JSON(u))
}

// withSuccessor returns the command of a change, with the successor in place of a departed running_user. A rollback brings
// back files from before the hand-over.
func (d *deployment) withSuccessor(c *deployChange) (Command, error) {
	changed := *c
	fields := &changed.Update
	if c.Create != nil {
		fields = &changed.Create
	}

	var ref api.RefInput
	_ = json.Unmarshal((*fields)["running_user"], &ref) // most have none, and the command has checked the others

	user := idOfUser(d.before, ref.IDOrName)
	successor := d.before.UserOrSuccessor(user)
	if successor == "" || successor == user {
		return c.command, nil
	}

	d.impact(c.id, "", "%s has left, so it runs as their successor: set running_user to %q", user, successor)

	*fields = maps.Clone(*fields)
	(*fields)["running_user"] = api.JSON(successor)
	return changed.read(d.by)
}

// idOfUser finds a present or a departed user by id or by name. It returns ref if that is not the name of exactly one.
func idOfUser(state *projection.State, ref string) string {
	if u := state.UserByRef(ref, false); u != nil {
		return u.ID
	}
	if ref == "" || state.Deletion(eventlog.EntityUser, ref).Seq != 0 {
		return ref
	}

	named := slices.DeleteFunc(state.UsersWithSuccessors(), func(id string) bool { return state.Deletion(eventlog.EntityUser, id).Name != ref })
	if len(named) != 1 {
		return ref
	}
	return named[0]
}

// keepsWork says that a new run begins with finished work of another.
func keepsWork(created *eventlog.RunCreated) bool {
	return len(created.Steps)+len(created.KeptCalls)+len(created.Answers) > 0 || created.Partial != nil || created.CopyFrom != ""
}
