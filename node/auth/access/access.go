// Package access decides what callers may do and see. Each request asks it before it begins. A change asks again when it
// is decided, and a read when the state is read. It is pure.
package access

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// Request is what a caller asks for.
type Request struct {
	User   string          // the caller's id
	Entity eventlog.Entity // with Verb the name of the request, such as trigger.update
	Verb   string
	// For are the users as whom something runs that the request starts or changes, or whose tokens it concerns.
	For []string
	// Field is set if only this field of the request makes it act for those users.
	Field string
	// Through names the record that makes the request act for a user of For, such as an item. Only a refusal calls it. It may be nil.
	Through func(user string) string
	// Edit is set if a verb of operators is asked to change what the work does.
	Edit *Edit
	// AsApprover says that the request concerns only waits that name the caller. Such a request needs no role.
	AsApprover bool
	// ByCode says that the code of an open attempt asks, as its user. It needs no role, since an editor has chosen that code.
	ByCode bool
	// InProject says that the request names a project.
	InProject bool
}

// Edit is the part of a request that needs an editor.
type Edit struct {
	Field   string // of the request; may be ""
	Does    string // such as "give other data"
	Instead string // such as "leave data out"
}

// Check returns the caller, or why they may not do it.
func Check(state *projection.State, r Request) (*projection.User, error) {
	caller := state.UserByRef(r.User, true)
	if caller == nil {
		return nil, api.Errorf(api.UnknownUser, "", "there is no user %q: create it first, or ask as another", r.User)
	}
	if caller.Successor != "" && !r.ByCode && r.Entity != eventlog.EntityMessage { // their hooks deliver until they are handed over
		return nil, api.Errorf(api.Forbidden, "", "%s is being deleted: ask as another user", caller.ID)
	}
	if !r.AsApprover && !r.ByCode && !May(caller, r.operation()) && !r.deploys(caller) {
		return nil, errRole(caller, r.operation())
	}
	if r.Edit != nil && RoleOf(caller) == Operator {
		return nil, api.Errorf(api.Forbidden, r.Edit.Field, "the role operator may not %s: %s, or ask a maintainer", r.Edit.Does, r.Edit.Instead)
	}

	for _, user := range r.For {
		if !r.allowedFor(caller, user) {
			return nil, r.errOtherUser(user)
		}
	}
	return caller, nil
}

func (r Request) operation() string { return string(r.Entity) + "." + r.Verb }

// deploys reports whether a maintainer asks for a part of deploying a project.
func (r Request) deploys(caller *projection.User) bool {
	return r.InProject && RoleOf(caller) == Maintainer && api.OperationOf(r.operation()).Has(api.TraitDeploys)
}

// operates reports whether the request leaves code and data as they are.
func (r Request) operates() bool {
	return r.Edit == nil && api.OperationOf(r.operation()).Has(api.TraitOperates)
}

// allowedFor reports whether a caller may make the request for a user of For.
func (r Request) allowedFor(caller *projection.User, user string) bool {
	switch {
	case r.Entity == eventlog.EntityUser: // a token gives all rights of its user
		return user == caller.ID || caller.Superuser()
	case r.operates():
		return OperatesFor(caller, user)
	default:
		return ActsFor(caller, user)
	}
}

// errOtherUser is the error for a caller who may not make the request for a user.
func (r Request) errOtherUser(user string) error {
	role := "maintainer"
	if r.operates() {
		role = "operator or maintainer"
	}

	switch {
	case r.Entity == eventlog.EntityUser:
		return api.Errorf(api.Forbidden, "", "only a superuser may do %s for another user: ask one, or leave the id out", r.operation())
	case r.Field != "":
		return api.Errorf(api.Forbidden, r.Field, "it runs as %s, so %s needs the role %s: ask a superuser for that role, or leave %[2]s out", user, r.Field, role)
	case r.Through != nil:
		return api.Errorf(api.Forbidden, "", "%s runs this %s as %s, so %s needs the role %s: ask a superuser for that role, or ask %[3]s to remove that work",
			r.Through(user), r.Entity, user, r.operation(), role)
	}
	return api.Errorf(api.Forbidden, "", "it runs as %s, so %s needs the role %s: ask a superuser for that role", user, r.operation(), role)
}

// errRole is the error for a caller whose role does not allow a verb.
func errRole(caller *projection.User, verb string) error {
	switch least, known := LeastRole(verb); {
	case !known:
		return api.Errorf(api.Forbidden, "", "no role may do %s: see belfry docs roles", verb)
	case api.OperationOf(verb).Has(api.TraitDeploys):
		return api.Errorf(api.Forbidden, "", "only a superuser may do %s, or a maintainer who names a project: ask as one of them", verb)
	case least == Superuser:
		return api.Errorf(api.Forbidden, "", "only a superuser may do %s: ask one, or ask as one", verb)
	default:
		return api.Errorf(api.Forbidden, "", "%s needs the role %s, and %s has the role %s: ask a superuser for that role",
			verb, lowestRoles(verb, least), caller.ID, RoleOf(caller))
	}
}

// lowestRoles names the least role of a verb, after a role for a job that is enough, too.
func lowestRoles(verb string, least Role) string {
	for _, role := range []Role{Auditor, Operator} {
		if least == Editor && role.May(verb) {
			return role.String() + " or " + least.String()
		}
	}
	return least.String()
}

// Cluster is the entity of requests about the cluster. It has no records.
const Cluster = eventlog.EntityCluster

// ActsFor says whether a caller may let something run as a user, or change what runs as that user.
// Code that runs as a user gets that user's record, but none of their rights in the API.
func ActsFor(caller *projection.User, user string) bool {
	return user == caller.ID || caller.Superuser() || RoleOf(caller) == Maintainer
}

// OperatesFor says whether a caller may start, resume or rerun unchanged work that runs as a user.
func OperatesFor(caller *projection.User, user string) bool {
	return ActsFor(caller, user) || RoleOf(caller) == Operator
}
