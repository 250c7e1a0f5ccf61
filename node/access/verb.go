package access

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// LeastRole returns the lowest role that may ask for a verb, such as "item.create".
func LeastRole(verb string) (role Role, known bool) {
	name := api.OperationOf(verb).Role
	for role := None; role <= Superuser; role++ {
		if role.String() == name {
			return role, true
		}
	}
	return None, false
}

// May reports whether the role of a user allows a verb, such as "item.create". It is false for a nil user, and for
// an unknown verb.
func May(user *projection.User, verb string) bool {
	least, known := LeastRole(verb)
	return user != nil && known && RoleOf(user) >= least
}

// Verbs lists the verbs that May allows, sorted.
func Verbs(user *projection.User) []string {
	verbs := []string{}
	for _, operation := range api.Operations() {
		if May(user, operation.Name) {
			verbs = append(verbs, operation.Name)
		}
	}
	slices.Sort(verbs)
	return verbs
}
