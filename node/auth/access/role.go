package access

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Role is how much a user may do. Roles are only partly ordered, so ask May and do not compare them:
//
//	None ─ Viewer ─┬─ Sender ─── Editor ───┬─ Maintainer ─ Superuser
//	               └─ Auditor ── Operator ─┘
type Role int

// The roles that the table of operations names, the lowest first. Each may do all that the lower ones may.
const (
	None Role = iota
	Viewer
	Sender
	Editor
	Superuser
)

// The roles for jobs. They are negative, so that a comparison such as role >= Editor grants them nothing by mistake.
const (
	// Auditor reads all that an editor reads, and changes nothing.
	Auditor Role = -1 - iota
	// Operator is an auditor who also pauses, resumes, starts, cancels, reruns and resolves the work of all users.
	Operator
	// Maintainer is an editor who also changes work that runs as other users.
	Maintainer
)

// Assignable lists the roles that user.set_role takes. No role comes before one whose rights it includes.
func Assignable() []Role {
	return []Role{None, Viewer, Sender, Auditor, Operator, Editor, Maintainer}
}

func (r Role) String() string {
	switch r {
	case Auditor:
		return "auditor"
	case Operator:
		return "operator"
	case Maintainer:
		return "maintainer"
	default:
		return [...]string{"none", "viewer", "sender", "editor", "superuser"}[r]
	}
}

// SeesContents reports whether the role may see code, data, keys, results, error texts and output.
func (r Role) SeesContents() bool {
	return slices.Contains([]Role{Auditor, Operator, Editor, Maintainer, Superuser}, r)
}

// RoleOf returns the role of a user. It returns None for nil, and for a role that this release does not know.
func RoleOf(user *projection.User) Role {
	switch {
	case user == nil:
		return None
	case user.Superuser():
		return Superuser
	case user.Role == "":
		return Editor
	}

	for _, role := range Assignable() {
		if eventlog.Role(role.String()) == user.Role {
			return role
		}
	}
	return None
}
