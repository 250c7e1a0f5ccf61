package command

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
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
		if operation.Has(api.TraitGivesLogin) {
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

// tokenFunctionsMax bounds the functions of a token, since each of its requests compares them all.
const tokenFunctionsMax = 100

// scopeTo limits a token to some functions. It also narrows the token to operations that respect this limit. So the token
// gives no login, and gains no operation in an upgrade.
func (c *CreateToken) scopeTo(patterns []string) error {
	if len(patterns) == 0 || len(patterns) > tokenFunctionsMax {
		return api.Errorf(api.Invalid, "functions", "functions has %d entries: give 1 to %d names, or patterns such as shop.*", len(patterns), tokenFunctionsMax)
	}

	for _, pattern := range patterns {
		if err := checkText("functions", pattern, 1, api.NameLengthMax); err != nil {
			return err
		}
		if strings.Contains(strings.TrimSuffix(pattern, "*"), "*") {
			return api.Errorf(api.Invalid, "functions", "%s has a * before its end: give a name, or a pattern such as shop.*", show(pattern))
		}
	}

	allowed := scopedOperations()
	if c.Only == nil {
		c.Only = &allowed
	}
	for _, name := range *c.Only {
		if !slices.Contains(allowed, name) {
			return api.Errorf(api.Invalid, "only", "%s cannot be limited to functions: create another token for it, or choose from %s", name, strings.Join(allowed, ", "))
		}
	}

	c.Functions = new(slices.Compact(slices.Sorted(slices.Values(patterns))))
	return nil
}

func scopedOperations() (names []string) {
	for _, operation := range api.Operations() {
		if operation.Has(api.TraitScoped) {
			names = append(names, operation.Name)
		}
	}

	slices.Sort(names)
	return names
}
