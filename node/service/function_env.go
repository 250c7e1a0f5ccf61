package service

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/internal/fileset"
	"github.com/belfryhq/belfry/node/internal/keyshape"
	"github.com/belfryhq/belfry/node/scheduler"
)

// envSources finds out, for one request, what provides the names in the env of functions.
type envSources struct {
	scheduler *scheduler.Scheduler
	status    scheduler.Status
	found     map[nameInPool]api.Variable
}

type nameInPool struct{ name, pool string }

func newEnvSources(sched *scheduler.Scheduler, status scheduler.Status) *envSources {
	return &envSources{scheduler: sched, status: status, found: map[nameInPool]api.Variable{}}
}

// find reports a problem only if a live executor is known to be without the name.
func (s *envSources) find(name, pool string) api.Variable {
	if v, known := s.found[nameInPool{name, pool}]; known {
		return v
	}

	value, err := s.scheduler.Secret(name)
	with, without := s.executors(name, pool)
	v := api.Variable{Name: name, Stored: value != "", InFile: len(with) > 0}
	switch {
	case v.Stored || len(without) == 0:
	case err != nil:
		v.Problem = fmt.Sprintf("Belfry cannot decrypt the secret %s, so runs wait", name)
	case v.InFile:
		v.Problem = fmt.Sprintf("%s has no value on executor %s, so runs fail there", name, without[0])
	default:
		v.Problem = fmt.Sprintf("%s has no value in pool %s, so runs fail", name, pool)
	}

	s.found[nameInPool{name, pool}] = v
	return v
}

// executors sorts those of a pool by whether their own files have a name. It leaves out those that announce no names.
func (s *envSources) executors(name, pool string) (with, without []string) {
	for _, executor := range s.status.In(pool) {
		names := s.status.Variables[executor]
		switch {
		case names == nil || s.status.Draining[executor]:
		case slices.Contains(names, name):
			with = append(with, executor)
		default:
			without = append(without, executor)
		}
	}
	return with, without
}

// envNote has a line for each name in the env of a function that has no value.
func envNote(ctx context.Context, sched *scheduler.Scheduler, f *api.Function) string {
	if len(f.Env) == 0 {
		return ""
	}

	var lines []string
	sources := newEnvSources(sched, sched.Status(ctx))
	for _, name := range f.Env {
		if problem := sources.find(name, f.Pool).Problem; problem != "" {
			lines = append(lines, withSecretRemedy(problem, name))
		}
	}
	return strings.Join(lines, "\n")
}

// withSecretRemedy adds what to do. The web UI knows such lines by the command, and shows a button in their place.
func withSecretRemedy(problem, name string) string {
	if capitals := strings.ToUpper(name); capitals != name {
		return problem + ": write it in capitals, in env and in the code, and store it with belfry secret set " + capitals
	}
	return problem + ": store it under Secrets in the web UI, or with belfry secret set " + name
}

// refusePastedKeys keeps a key out of env, and so out of the event log. A string that looks like a key is a name all the
// same if the function has it already, or if an executor has such a variable.
func refusePastedKeys(ctx context.Context, sched *scheduler.Scheduler, body command.Body, stored []string) error {
	var given struct {
		Env []string `json:"env"`
	}
	rest, _ := fileset.Cut(body.JSON)
	_ = json.Unmarshal(rest, &given) // the command has decoded it

	for n, name := range given.Env {
		if keyshape.IsValue(name) && !slices.Contains(stored, name) && !anyExecutorHas(sched.Status(ctx), name) {
			return api.Errorf(api.Invalid, "env", keyshape.InEnv, n+1)
		}
	}
	return nil
}

func anyExecutorHas(status scheduler.Status, variable string) bool {
	for _, names := range status.Variables {
		if slices.Contains(names, variable) {
			return true
		}
	}
	return false
}

// pastedKeyNote warns of the first API key in code.
func pastedKeyNote(code string) string {
	line := keyshape.Line(code)
	if line == 0 {
		return ""
	}
	return fmt.Sprintf("line %d seems to contain an API key, and the audit log keeps each version: make a new key, store it as a secret, and read it from os.environ", line)
}
