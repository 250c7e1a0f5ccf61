// Package access decides what callers may do. Each request asks it: a change when it is decided, a read when the state is
// read. It is pure.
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
	// For are the users as whom something runs that the request starts or changes.
	For []string
}

// Check returns the caller, or why they may not do it.
func Check(state *projection.State, r Request) (*projection.User, error) {
	caller := state.UserByRef(r.User, true)
	if caller == nil {
		return nil, api.Errorf(api.UnknownUser, "", "there is no user %q: create it first, or ask as another", r.User)
	}
	if needsSuperuser(r.Entity, r.Verb) && !caller.Superuser() {
		return nil, api.Errorf(api.Forbidden, "", "only a superuser may do %s.%s: ask one, or ask as one", r.Entity, r.Verb)
	}
	if n := slices.IndexFunc(r.For, func(user string) bool { return !ActsFor(caller, user) }); n >= 0 {
		return nil, api.Errorf(api.Forbidden, "", "it runs as %s, so only a superuser may do %s.%s: ask one, or ask as one", r.For[n], r.Entity, r.Verb)
	}
	return caller, nil
}

func needsSuperuser(entity eventlog.Entity, verb string) bool {
	switch entity {
	case eventlog.EntityUser:
		return verb == "create" || verb == "update" || verb == "delete"
	case Cluster:
		return verb == "remove" || verb == "transfer" || verb == "backup" || verb == "record_backup" || verb == "resume"
	default:
		return false
	}
}

// Cluster is the entity of requests about the cluster. It has no records.
const Cluster = eventlog.EntityCluster

// ActsFor says whether a caller may let something run as a user, or change what runs as that user.
func ActsFor(caller *projection.User, user string) bool {
	return user == caller.ID || caller.Superuser()
}
