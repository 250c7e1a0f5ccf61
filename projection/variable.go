package projection

import (
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
)

// Variable is the plain value of an environment variable. A Secret with the same name wins.
type Variable = Definition[eventlog.PlainValue]

// Variable finds a variable by its name; nil if there is none. Its value never changes: updates replace it.
func (s *State) Variable(name string) *Variable {
	variable, _ := s.Named(eventlog.EntityVariable, name).(*Variable)
	return variable
}

// Variables lists all variables by name.
func (s *State) Variables() (all []*Variable) {
	for _, r := range s.definitions[eventlog.EntityVariable].byID.inMemory() {
		all = append(all, r.(*Variable))
	}

	slices.SortFunc(all, func(a, b *Variable) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// EnvNames returns the names in the env of a function, and the secrets and variables that its patterns match. Do not modify
// the result.
func (s *State) EnvNames(env []string) []string {
	if wire.IsAllRequiredEnv(env) { // each claim asks, so the usual case allocates nothing
		return env
	}

	secrets := maps.Keys(s.definitions[eventlog.EntitySecret].byName)
	variables := maps.Keys(s.definitions[eventlog.EntityVariable].byName)
	return wire.ExpandEnv(env, secrets, variables)
}

// withOptionalEnv returns a copy of an env with further entries, whose names become optional.
func withOptionalEnv(entries, further []string) []string {
	all := slices.Clone(entries)
	for _, entry := range further {
		if wire.IsRequiredEnv(entry) {
			entry += "?"
		}

		if !slices.Contains(all, entry) && !slices.Contains(all, strings.TrimSuffix(entry, "?")) {
			all = append(all, entry)
		}
	}
	return all
}
