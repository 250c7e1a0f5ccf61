package command

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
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

// followsOutcomes is the default operation of a scoped token that release 0.7.0 would not limit.
const followsOutcomes = "audit.events"

// scopeTo limits a token to the functions and the project of a request. It also narrows the token to operations that respect
// this limit. So the token gives no login, and gains no operation in an upgrade.
func (c *CreateToken) scopeTo(in api.TokenCreate, isUpgraded bool) error {
	if !in.IsScoped() {
		return must(in.Also == nil, api.Invalid, "also", "also adds operations to a scoped token: give functions or project, or list the operations in only")
	}

	scope := &eventlog.TokenScoped{Token: c.Token.ID(), Project: in.Project}
	if err := checkText("project", in.Project, 0, api.NameLengthMax); err != nil {
		return err
	}
	if in.Functions != nil {
		if err := checkTokenFunctions(*in.Functions); err != nil {
			return err
		}
		scope.Patterns = slices.Compact(slices.Sorted(slices.Values(*in.Functions)))
	}

	only, err := c.scopedOperations(in.Also)
	if err != nil {
		return err
	}
	if !isUpgraded && in.Only == nil && in.Also == nil { // so a script that makes such tokens works during an upgrade
		only = slices.DeleteFunc(only, func(name string) bool { return name == followsOutcomes })
		c.Note = "the token cannot call " + followsOutcomes + ", because some nodes run an earlier release: create another one after their upgrade"
	}

	for _, name := range only {
		if name == followsOutcomes || api.OperationOf(name).Has(api.TraitScopedAlso) {
			scope.Also = append(scope.Also, name)
		}
	}

	c.Only = &only
	c.Scope = scope
	return nil
}

func checkTokenFunctions(patterns []string) error {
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
	return nil
}

// scopedOperations returns the sorted operations of a scoped token: Only or else the defaults, and those that also adds.
func (c *CreateToken) scopedOperations(also *[]string) ([]string, error) {
	only := operationsWith(api.TraitScoped)
	allowed := slices.Concat(only, operationsWith(api.TraitScopedAlso))
	if c.Only != nil {
		only = *c.Only
	}

	for _, name := range only {
		if !slices.Contains(allowed, name) {
			return nil, api.Errorf(api.Invalid, "only", "%s cannot be limited to a scope: create another token for it, or choose from %s", name, strings.Join(allowed, ", "))
		}
	}
	if also == nil {
		return only, nil
	}
	if len(*also) == 0 {
		return nil, api.Errorf(api.Invalid, "also", "also is empty: give trigger.* or run.signal, or leave it out")
	}

	for _, pattern := range *also {
		added := slices.DeleteFunc(slices.Clone(allowed), func(name string) bool {
			return pattern != name && (pattern != "trigger.*" || !strings.HasPrefix(name, "trigger."))
		})
		if len(added) == 0 {
			return nil, api.Errorf(api.Invalid, "also", "%s cannot be added to a scoped token: give run.signal, trigger.*, or an operation such as trigger.list", show(pattern))
		}
		only = slices.Concat(only, added)
	}
	return slices.Compact(slices.Sorted(slices.Values(only))), nil
}

func operationsWith(trait api.Trait) (names []string) {
	for _, operation := range api.Operations() {
		if operation.Has(trait) {
			names = append(names, operation.Name)
		}
	}

	slices.Sort(names)
	return names
}
