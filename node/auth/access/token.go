package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// CheckToken refuses a verb that a narrowed token does not name. The role of the token's user applies besides.
//
// A token's list never changes, so only the listeners ask.
func CheckToken(token projection.Token, verb string) error {
	if token.Only == nil || slices.Contains(*token.Only, verb) {
		return nil
	}
	if verb == "item.upload" && (slices.Contains(*token.Only, "item.create") || slices.Contains(*token.Only, "item.create_many")) {
		return nil // it is a part of sending a large item
	}
	return api.Errorf(api.Forbidden, "", "this token is narrowed to %s, and the request needs %s: use a token that allows it",
		strings.Join(*token.Only, ", "), api.Cut(verb, api.NameLengthMax))
}

// CheckLogin refuses a session for a narrowed token. The session would have all rights of the user.
func CheckLogin(token projection.Token) error {
	if token.Only == nil {
		return nil
	}
	return api.Errorf(api.Forbidden, "token", "a narrowed token cannot log in to the web UI: use another token, or a login link")
}

// CheckFunction refuses the name of a function that the Functions of a token do not match, unless they match one of its
// projection.State.TaskAliases. nil allows all.
func CheckFunction(functions *[]string, name string, aliases ...string) error {
	isMatch := func(name string) bool { return matches(*functions, name) }
	if functions == nil || isMatch(name) || slices.ContainsFunc(aliases, isMatch) {
		return nil
	}
	return errOtherFunction(*functions, fmt.Sprintf("%q", api.Cut(name, api.NameLengthMax)))
}

// CheckWork is CheckFunction for an item or a run, which may be nil. It refuses the work of automations and of deleted
// functions. The error tells nothing about the job.
func CheckWork(state *projection.State, functions *[]string, job *projection.Job) error {
	if functions == nil || job == nil {
		return nil
	}

	if f := state.FunctionByRef(job.Target, true); f != nil && CheckFunction(functions, f.Name, state.TaskAliases(f)...) == nil {
		return nil
	}
	return errOtherFunction(*functions, "the id or the key of other work")
}

// matches lets the name of a built-in task of Celery cover its function in each application, such as celery.map@crm.
// Otherwise a token would stop working when its application gets that function.
func matches(patterns []string, name string) bool {
	task, _, isOfApp := strings.Cut(name, "@")
	if isOfApp && strings.HasPrefix(task, "celery.") && slices.Contains(patterns, task) {
		return true
	}

	return name != "" && slices.ContainsFunc(patterns, func(pattern string) bool {
		prefix, isPrefix := strings.CutSuffix(pattern, "*")
		return name == pattern || isPrefix && strings.HasPrefix(name, prefix)
	})
}

func errOtherFunction(patterns []string, named string) error {
	return api.Errorf(api.Forbidden, "", "this token is only for the functions %s, and the request names %s: use a token that allows it",
		api.Cut(strings.Join(patterns, ", "), api.NameLengthMax), named)
}
