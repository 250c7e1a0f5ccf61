package access

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// LeastRole returns the lowest role from None to Superuser that may ask for a verb, such as "item.create".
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
	return user != nil && RoleOf(user).May(verb)
}

// May reports whether the role allows a verb, such as "item.create". It is false for an unknown verb.
func (r Role) May(verb string) bool {
	least, known := LeastRole(verb)
	if !known {
		return false
	}

	switch r {
	case Auditor:
		operation := api.OperationOf(verb)
		onlyReads := operation.Has(api.TraitRead) && !operation.Has(api.TraitRunsCode)
		return least <= Viewer || least <= Editor && onlyReads
	case Operator:
		return Auditor.May(verb) || api.OperationOf(verb).Has(api.TraitOperates)
	case Maintainer:
		return least <= Editor
	default:
		return least <= r
	}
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
