package command

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/projection"
)

// These members of a request are not fields of the user.
const (
	fieldAccessRole = "access_role"
	fieldRestore    = "restore"
)

// HasUserOptions says whether a request has members that a leader of 0.7.0 would store as fields of the user.
func HasUserOptions(request Body) bool {
	return request.Has(fieldAccessRole) || request.Has(fieldRestore)
}

// takeUserOptions moves access_role and restore from a request to the command.
func (c *Create) takeUserOptions(request Body) (rest Body, err error) {
	if request.Has(fieldRestore) {
		if json.Unmarshal(request.fields[fieldRestore], &c.restores) != nil {
			return request, api.Errorf(api.Invalid, fieldRestore, "restore must be true or false")
		}
		request = request.With(nil, fieldRestore)
	}

	c.role, rest, err = takeRole(request)
	return rest, err
}

// takeRole returns the access_role of a request, or "", and the rest. It refuses null and "", so that an unset variable
// makes no editor.
func takeRole(request Body) (eventlog.Role, Body, error) {
	if !request.Has(fieldAccessRole) {
		return "", request, nil
	}

	text, _ := request.Text(fieldAccessRole) // any other value is no role either
	role := eventlog.Role(text)
	return role, request.With(nil, fieldAccessRole), CheckRole(fieldAccessRole, role)
}

// checkRights refuses a request after which the user would have other rights than it seems to ask for. role is its
// access_role, or "". was has the fields from before the request.
func (u *userDraft) checkRights(role eventlog.Role, was eventlog.UserFields) error {
	if role != "" {
		return must(!u.superuser(), api.Invalid, fieldAccessRole,
			"a superuser may do everything, so the role %s would have no effect: set is_superuser to false, or leave access_role out", role)
	}

	free := u.Fields["role"]
	if bytes.Equal(free, was["role"]) || !u.promisesRole(free) {
		return nil
	}
	return api.Errorf(api.Invalid, "role", "the field role gives no rights, and is only for your functions: choose the user's role with access_role (--role)")
}

// promisesRole says whether the value of a free field reads like a role that it cannot give.
func (u *userDraft) promisesRole(value jsontext.Value) bool {
	var text string
	_ = json.Unmarshal(value, &text) // other values name no role

	for _, role := range access.Assignable() {
		if strings.EqualFold(text, role.String()) {
			return true
		}
	}
	return strings.EqualFold(text, access.Superuser.String()) && !u.superuser()
}

// user returns the events of a new user. Waits name their approvers by id, also in code that has not run yet. So the id
// of a deleted user always needs the caller's word that this is the same person.
func (c Create) user(created eventlog.Event, u *userDraft) ([]eventlog.Event, error) {
	if err := u.checkRights(c.role, nil); err != nil {
		return nil, err
	}
	if created.Former != 0 && !c.restores {
		return nil, api.Errorf(api.AlreadyExists, fieldRestore,
			"%s is the id of a deleted user, and approvals may still name it: choose another id for a new person, or set restore (--restore) and access_role (--role) for the same one", c.ID)
	}

	events := []eventlog.Event{created}
	if c.role != "" {
		events = append(events, c.ofUser(c.ID, created.Revision, &eventlog.RoleSet{Role: c.role})...)
	}
	return events, nil
}

// differsInRole says whether the user that exists has another role than the command asks for.
func (c Create) differsInRole(state *projection.State) bool {
	return c.role != "" && access.RoleOf(state.UserByRef(c.ID, true)).String() != string(c.role)
}

// user changes the fields and the role of a user in one commit, so that a refusal stores neither.
func (c Update) user(state *projection.State) ([]eventlog.Event, error) {
	r, err := findDefinition(state, c.Entity, c.ID, c.IfRevision)
	if err != nil {
		return nil, err
	}

	u := r.(*projection.User)
	revised, changed, err := c.revise(draftOf(c.Entity, r), runner{caller: c.caller(state)}, state)
	if err != nil {
		return nil, err
	}

	next := revised.(*userDraft)
	if next.Name != u.Name {
		if err := freeName(state, c.Entity, next.Name); err != nil {
			return nil, err
		}
	}
	if isLastSuperuser(state, u) && !next.superuser() {
		return nil, api.Errorf(api.Forbidden, projection.FieldSuperuser, "%s is the last superuser: make another one first", u.ID)
	}
	if err := next.checkRights(c.role, u.Fields); err != nil {
		return nil, err
	}

	var payloads []eventlog.Payload
	if c.role != "" && c.role != u.Role { // first, so that a superuser who steps down is no editor after any event
		payloads = append(payloads, &eventlog.RoleSet{Role: c.role})
	}
	if changed != nil {
		payloads = append(payloads, changed)
	}
	return c.ofUser(u.ID, u.Revision, payloads...), nil
}
