package command

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/internal/trait"
)

// parseOnly checks the operations of a narrowed token, and returns them sorted and without duplicates.
func parseOnly(names []string) ([]string, error) {
	if len(names) == 0 {
		return nil, api.Errorf(api.Invalid, "only", "only is empty: name operations such as item.create, or leave it out for all rights of the user")
	}

	for _, name := range names {
		operation := api.OperationOf(name)
		if operation.Name == "" {
			return nil, api.Errorf(api.Invalid, "only", `%s is not an operation: give whole names such as item.create; "belfry api" lists them`, show(name))
		}
		if operation.Has(trait.GivesLogin) {
			return nil, api.Errorf(api.Invalid, "only", "%s would give a narrowed token a login with more rights: leave it out", name)
		}
	}

	only := slices.Clone(names)
	if slices.Contains(only, "cluster.backup") { // otherwise the status would show no backup
		only = append(only, "cluster.record_backup")
	}

	slices.Sort(only)
	return slices.Compact(only), nil
}
