package access

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Role is how much a user may do. Each role may do all that the lower ones may.
type Role int

// The roles, the lowest first.
const (
	None Role = iota
	Viewer
	Sender
	Editor
	Superuser
)

func (r Role) String() string {
	return [...]string{"none", "viewer", "sender", "editor", "superuser"}[r]
}

// SeesContents reports whether the role may see code, data, keys, results, error texts and output.
func (r Role) SeesContents() bool { return r >= Editor }

// RoleOf returns the role of a user. It returns None for nil.
func RoleOf(user *projection.User) Role {
	switch {
	case user == nil:
		return None
	case user.Superuser():
		return Superuser
	}
	switch user.Role {
	case "", eventlog.RoleEditor:
		return Editor
	case eventlog.RoleSender:
		return Sender
	case eventlog.RoleViewer:
		return Viewer
	default:
		return None
	}
}
