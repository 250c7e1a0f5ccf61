package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/lock"
	"github.com/belfryhq/belfry/exec/script"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// noteOnComment is for code whose block names dependencies and does not ask for them.
const noteOnComment = "Belfry does not install the dependencies of this code: add the line \"# [tool.belfry]\" at the end of its block if it should"

// lockOf returns the lock of a new version, which is "" without packages. old is the zero value in a create. given says that the
// request has the field lock.
func (c *codeChecker) lockOf(ctx context.Context, name string, old, next *eventlog.FunctionSpec, given bool) (text, note string, _ error) {
	block, err := blockOf(next.Code, next.Lock != "" && given)
	if err != nil {
		return "", "", err
	}
	if given && next.Lock != "" {
		return next.Lock, "", c.checkLock(ctx, next, block)
	}
	prefer := ""
	if !given && old.Lock != "" {
		was, _ := script.Parse(old.Code) // it was checked when it was stored
		if was.Belfry == block.Belfry && was.RequiresPython == block.RequiresPython && lock.Same(was.Dependencies, block.Dependencies) {
			return old.Lock, "", nil
		}
		prefer = old.Lock
	}
	switch {
	case len(block.Dependencies) == 0:
		return "", "", nil
	case !block.Belfry:
		return "", noteOnComment, nil
	}
	text, err = c.resolve(ctx, name, next.Pool, block, prefer)
	return text, "", err
}

// blockOf reads the block of code, and checks its dependencies if they are to be installed.
func blockOf(code string, installs bool) (script.Block, error) {
	block, err := script.Parse(code)
	if err == nil && (installs || block.Belfry) {
		if wrong := lock.CheckRequirements(block.Dependencies); wrong != nil {
			err = &script.Error{Line: block.LineOf("dependencies"), Message: wrong.Error()}
		}
	}
	if flaw, ok := errors.AsType[*script.Error](err); ok {
		refusal := api.Errorf(api.InvalidCode, "code", "%v", err)
		refusal.Line = flaw.Line
		return block, refusal
	}
	return block, err
}

// checkLock refuses a given lock that cannot serve the code, or no executor of its pool.
func (c *codeChecker) checkLock(ctx context.Context, f *eventlog.FunctionSpec, block script.Block) error {
	l, err := lock.Parse(f.Lock)
	if err == nil {
		err = l.Fits(block.Dependencies)
	}
	if err != nil {
		return api.Errorf(api.Invalid, "lock", "%v", err)
	}
	all, err := c.installers(ctx, f.Pool, block)
	if err == nil && !slices.ContainsFunc(all, func(e api.ExecStatus) bool { return l.Serves(e.Python) }) {
		return api.Errorf(api.Invalid, "lock", "the lock is for Python %s and later, and pool %q has %s: run belfry lock with this Belfry", l.Python, f.Pool, all[0].Python)
	}
	return err
}

// installers returns the live executors of a pool that have uv, and a Python that the block allows. There is at least one.
func (c *codeChecker) installers(ctx context.Context, pool string, block script.Block) (all []api.ExecStatus, _ error) {
	st, live, err := c.executorsOf(ctx, pool, true)
	if err != nil {
		return nil, err
	}
	none := api.Errorf(api.PackagesUnavailable, "", "packages need uv, and no executor of pool %q has it in its PATH: install uv there, and restart the executor", pool)
	for _, e := range st.Executors {
		switch {
		case !slices.Contains(live, e.Name) || !st.HasUV[e.Name]:
		case lock.Allows(block.RequiresPython, e.Python):
			all = append(all, e)
		default:
			none = api.Errorf(api.PackagesUnavailable, "code", "the code requires Python %s, and pool %q has %s: change requires-python, or choose another pool", block.RequiresPython, pool, e.Python)
		}
	}
	if len(all) == 0 {
		return nil, none
	}
	return all, nil
}

// resolve has an executor make a lock. It asks the same one each time, since that one goes on after the answer api.Resolving.
// One that has failed is asked last, so that its wrong index or password does not block the pool.
func (c *codeChecker) resolve(ctx context.Context, name, pool string, block script.Block, prefer string) (string, error) {
	all, err := c.installers(ctx, pool, block)
	if err != nil {
		return "", err
	}
	var executors, pythons []string
	for _, e := range all {
		executors, pythons = append(executors, e.Name), append(pythons, e.Python)
	}
	c.mu.Lock()
	slices.SortStableFunc(executors, func(a, b string) int { return c.failedAt[a].Compare(c.failedAt[b]) })
	c.mu.Unlock()
	question := wire.Resolve{Dependencies: block.Dependencies, Python: lock.LowestPython(block.RequiresPython, pythons), Prefer: prefer}
	body, _ := json.Marshal(question) // its texts are valid
	executor, reply, err := c.ask(ctx, executors, wire.VerbResolve, body)
	var resolved wire.Resolved
	switch {
	case err != nil || json.Unmarshal(reply.Data, &resolved) != nil:
		return "", api.Errorf(api.Unavailable, "code", "executor %s did not answer about the dependencies: try again", executor)
	case resolved.Pending:
		return "", api.Errorf(api.Resolving, "", "executor %s is still resolving the dependencies of %s", executor, name)
	case resolved.Error != "":
		c.mu.Lock()
		c.failedAt[executor] = time.Now()
		c.mu.Unlock()
		refusal := api.Errorf(api.PackagesUnavailable, "code", "executor %s cannot resolve the dependencies: %v", executor, errors.New(resolved.Error)) // an error may be longer than a text
		refusal.Line = block.LineOf("dependencies")
		return "", refusal
	}
	return resolved.Lock, nil
}

// lock resolves the dependencies of code, and stores nothing.
func (h *functions) lock(ctx context.Context, r *request, in api.LockInput) (any, error) {
	if err := h.reader.CatchUp(ctx, r.caller()); err != nil {
		return nil, err
	}
	block, err := blockOf(in.Code, true)
	if err != nil || len(block.Dependencies) == 0 {
		return api.Locked{}, err
	}
	if _, err := lock.Parse(in.Prefer); err != nil { // such as after a merge conflict: all versions would change silently
		return nil, api.Errorf(api.Invalid, "prefer", "%v", err)
	}
	text, err := h.checker.resolve(ctx, cmp.Or(in.Name, "the code"), cmp.Or(in.Pool, api.DefaultPool), block, in.Prefer)
	return api.Locked{Lock: text}, err
}
