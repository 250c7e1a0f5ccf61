package command

import (
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/projection"
)

var envEntry = regexp.MustCompile(`^(?:[A-Za-z_][A-Za-z0-9_]*[*?]?|\*)$`)

// checkEnv refuses invalid entries, names that the runtime sets itself, and names that change how Python or the dynamic
// loader starts.
func checkEnv(entries []string) error {
	if len(entries) > api.EnvEntriesMax {
		return api.Errorf(api.Invalid, "env", "env has %d entries, more than %d: use a pattern such as SHOP_*", len(entries), api.EnvEntriesMax)
	}

	seen := map[string]bool{}
	for n, entry := range entries {
		name := wire.EnvName(entry)
		isPattern := wire.IsEnvPattern(entry)
		isEntry := envEntry.MatchString(entry) && len(name) <= api.EnvNameMax

		identity := name // A and A? contradict each other, but A and A* do not
		if isPattern {
			identity = entry
		}

		switch {
		case !isEntry && keyshape.IsValue(entry):
			return api.Errorf(api.Invalid, "env", keyshape.InEnv, n+1)
		case !isEntry:
			return api.Errorf(api.Invalid, "env", "%s is not the name of a variable: use letters, digits and underscores, no digit first, at most %d; a final ? makes it optional, and a final * a pattern", show(entry), api.EnvNameMax)
		case isPattern && !wire.MatchesEnv(entry, name+"X"):
			return api.Errorf(api.Invalid, "env", "%s can match only variables of Python, the loader or Belfry itself, which patterns leave out: take it out", show(entry))
		case !isPattern && wire.IsReservedEnv(name):
			return api.Errorf(api.Invalid, "env", "%s is set by the executor itself, or would change how Python starts: choose another name", show(name))
		case seen[identity]:
			return api.Errorf(api.Invalid, "env", "%s stands twice in env: take one out", show(identity))
		}
		seen[identity] = true
	}
	return nil
}

// checkUnneeded refuses to take the last stored value of a name from a function. A function that calls the name optional can
// do without it. One that matches it by a pattern does not say so.
func checkUnneeded(state *projection.State, name string) error {
	if state.Secret(name) != nil && state.Variable(name) != nil {
		return nil
	}

	for _, r := range state.Records(eventlog.EntityFunction) {
		f := r.(*projection.Function)
		if slices.Contains(f.Env, name) {
			return api.Errorf(api.InUse, "name", "the function %s has %s in its env: take it out there, or delete with force", show(f.Name), name)
		}

		n := slices.IndexFunc(f.Env, func(entry string) bool { return wire.MatchesEnv(entry, name) })
		if n >= 0 && !slices.Contains(f.Env, name+"?") {
			return api.Errorf(api.InUse, "name", "the function %s gets %s through %s in its env: delete with force if its code can do without it", show(f.Name), name, f.Env[n])
		}
	}
	return nil
}
