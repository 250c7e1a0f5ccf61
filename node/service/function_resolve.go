package service

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// failedResolution says which executors could not resolve some dependencies.
type failedResolution struct {
	executors []string
	message   string // about the first one
}

// resolve has an executor make a lock. It asks the same one each time, since that one goes on after the answer api.Resolving.
// If that one fails, the repeated request goes to the next, which may have another Python, platform or index.
func (c *codeChecker) resolve(ctx context.Context, name, pool string, block script.Block, prefer string) (string, error) {
	executors, lowest, err := c.resolvers(ctx, pool, block)
	if err != nil {
		return "", err
	}

	body, _ := json.Marshal(wire.Resolve{ // its strings are valid
		Dependencies: block.Dependencies, Options: block.Tools.Options, RequiresPython: block.RequiresPython, Python: lowest, Prefer: prefer,
	})
	key := fmt.Sprint(name, executors, string(body))
	failed := c.failures.getOr(key, failedResolution{})
	executors = slices.DeleteFunc(executors, func(name string) bool { return slices.Contains(failed.executors, name) })

	executor, reply, err := c.ask(ctx, executors, wire.VerbResolve, body)
	var resolved wire.Resolved
	if err != nil || json.Unmarshal(reply.Data, &resolved) != nil {
		return "", api.Errorf(api.Unavailable, "code", "executor %s did not answer about the dependencies: try again", executor)
	}

	if resolved.Error != "" {
		failed.executors = append(slices.Clip(failed.executors), executor)
		failed.message = cmp.Or(failed.message, fmt.Sprintf("executor %s cannot resolve the dependencies: %s", executor, resolved.Error))
	}
	if resolved.Pending || resolved.Error != "" && executor != executors[len(executors)-1] {
		c.failures.put(key, failed)
		return "", api.Errorf(api.Resolving, "", "executor %s is still resolving the dependencies of %s", executor, name)
	}

	c.failures.remove(key)
	if resolved.Error != "" {
		refusal := api.Errorf(api.PackagesUnavailable, "code", "%v", errors.New(failed.message)) // an error may be longer than a string
		refusal.Line = block.LineOf("dependencies")
		return "", refusal
	}
	return resolved.Lock, nil
}

// resolvers names the executors to ask, in order, and the lowest Python that the lock should serve.
func (c *codeChecker) resolvers(ctx context.Context, pool string, block script.Block) (names []string, lowest string, _ error) {
	all, err := c.installers(ctx, pool, block)
	if err != nil {
		return nil, "", err
	}

	chosen := triersOf(all)
	if len(chosen) == 0 {
		chosen = all[:min(len(all), triersMax)]
	}

	for _, e := range chosen {
		names = append(names, e.name)
	}
	return names, lock.LowestPython(block.RequiresPython, []string{all[0].python}), nil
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
