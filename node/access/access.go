// Package access decides what callers may do and see. Each request asks it before it begins. A change asks again when it
// is decided, and a read when the state is read. It is pure.
package access

import (
	"slices"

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
	// AsApprover says that the request concerns only waits that name the caller. Such a request needs no role.
	AsApprover bool
	// ByCode says that the code of an open attempt asks, as its user. It needs no role, since an editor has chosen that code.
	ByCode bool
}

// Check returns the caller, or why they may not do it.
func Check(state *projection.State, r Request) (*projection.User, error) {
	caller := state.UserByRef(r.User, true)
	if caller == nil {
		return nil, api.Errorf(api.UnknownUser, "", "there is no user %q: create it first, or ask as another", r.User)
	}
	if !r.AsApprover && !r.ByCode && !May(caller, string(r.Entity)+"."+r.Verb) {
		return nil, errRole(caller, string(r.Entity)+"."+r.Verb)
	}
	n := slices.IndexFunc(r.For, func(user string) bool { return !ActsFor(caller, user) })
	switch {
	case n < 0:
		return caller, nil
	case r.Entity == eventlog.EntityUser:
		return nil, api.Errorf(api.Forbidden, "", "only a superuser may do %s.%s for another user: ask one, or leave the id out", r.Entity, r.Verb)
	case r.Field != "":
		return nil, api.Errorf(api.Forbidden, r.Field, "it runs as %s, so only a superuser may give %s: ask one, or leave %[2]s out", r.For[n], r.Field)
	}
	return nil, api.Errorf(api.Forbidden, "", "it runs as %s, so only a superuser may do %s.%s: ask one, or ask as one", r.For[n], r.Entity, r.Verb)
}

// errRole is the error for a caller whose role does not allow a verb.
func errRole(caller *projection.User, verb string) error {
	switch least, known := LeastRole(verb); {
	case !known:
		return api.Errorf(api.Forbidden, "", "no role may do %s: see the table of roles in the manual", verb)
	case least == Superuser:
		return api.Errorf(api.Forbidden, "", "only a superuser may do %s: ask one, or ask as one", verb)
	default:
		return api.Errorf(api.Forbidden, "", "%s needs the role %s, and %s has the role %s: ask a superuser for that role", verb, least, caller.ID, RoleOf(caller))
	}
}

// Cluster is the entity of requests about the cluster. It has no records.
const Cluster = eventlog.EntityCluster

// ActsFor says whether a caller may let something run as a user, or change what runs as that user.
func ActsFor(caller *projection.User, user string) bool {
	return user == caller.ID || caller.Superuser()
}
