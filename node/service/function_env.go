package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/fileset"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// envNoteLinesMax bounds the warnings of a function whose env is long. secret.check has all.
const envNoteLinesMax = 64

// envSources finds out, for one request, what provides the names in the env of functions.
type envSources struct {
	scheduler *scheduler.Scheduler
	status    scheduler.Status
	secrets   map[string]bool // the stored ones, by name
	variables map[string]bool
	found     map[envQuestion]api.Variable
}

type envQuestion struct {
	name, pool string
	required   bool
}

func newEnvSources(sched *scheduler.Scheduler, status scheduler.Status) (*envSources, error) {
	s := &envSources{scheduler: sched, status: status, secrets: map[string]bool{}, variables: map[string]bool{}, found: map[envQuestion]api.Variable{}}

	err := sched.Look(func(st *projection.State) {
		for _, secret := range st.Secrets() {
			s.secrets[secret.Name] = true
		}
		for _, variable := range st.Variables() {
			s.variables[variable.Name] = true
		}
	})
	return s, err
}

// findAll has an element for each name that the entries of an env give, and one for each pattern that matches nothing.
func (s *envSources) findAll(entries []string, pool string) (all []api.Variable) {
	available := []iter.Seq[string]{maps.Keys(s.secrets), maps.Keys(s.variables)}
	for _, executor := range s.status.In(pool) {
		available = append(available, slices.Values(s.status.Variables[executor]))
	}

	names := wire.ExpandEnv(entries, available...)
	for _, name := range names {
		all = append(all, s.find(envQuestion{name, pool, slices.Contains(entries, name)}))
	}

	for _, entry := range entries {
		if !wire.IsEnvPattern(entry) || slices.ContainsFunc(names, func(name string) bool { return wire.MatchesEnv(entry, name) }) {
			continue
		}

		v := api.Variable{Name: entry}
		if _, known := s.executors(entry, pool); len(known) > 0 {
			v.Problem = fmt.Sprintf("%s matches no secret and no variable in pool %s", entry, pool)
		}
		all = append(all, v)
	}
	return all
}

// find reports a problem only if a live executor is known to be without the name.
func (s *envSources) find(q envQuestion) api.Variable {
	if v, known := s.found[q]; known {
		return v
	}

	value, err := s.scheduler.Secret(q.name)
	with, without := s.executors(q.name, q.pool)
	v := api.Variable{Name: q.name, Stored: value != "", Plain: s.variables[q.name], InFile: len(with) > 0}
	switch {
	case v.Stored || len(without) == 0:
	case err != nil:
		v.Problem = fmt.Sprintf("Belfry cannot decrypt the secret %s, so runs wait", q.name)
	case v.Plain || !q.required:
	case v.InFile:
		v.Problem = fmt.Sprintf("%s has no value on executor %s, so runs fail there", q.name, without[0])
	default:
		v.Problem = fmt.Sprintf("%s has no value in pool %s, so runs fail", q.name, q.pool)
	}

	s.found[q] = v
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

// envNote has a line for each required name in the env of a function that has no value, and for each pattern without a match.
func envNote(ctx context.Context, sched *scheduler.Scheduler, f *api.Function) string {
	if len(f.Env) == 0 {
		return ""
	}

	sources, err := newEnvSources(sched, sched.Status(ctx))
	if err != nil { // the function is saved, with or without warnings
		return ""
	}

	var lines []string
	for _, v := range sources.findAll(f.Env, f.Pool) {
		if v.Problem != "" {
			lines = append(lines, withSecretRemedy(v.Problem, v.Name))
		}
	}

	if more := len(lines) - envNoteLinesMax; more > 0 {
		lines = append(lines[:envNoteLinesMax], fmt.Sprintf("%d more names need belfry secret set or belfry variable set: belfry secret list shows them", more))
	}
	return strings.Join(lines, "\n")
}

// withSecretRemedy adds what to do.
func withSecretRemedy(problem, name string) string {
	if wire.IsEnvPattern(name) {
		return problem + ": correct the pattern, or store values with belfry secret set or belfry variable set"
	}
	if capitals := strings.ToUpper(name); capitals != name {
		return problem + ": write it in capitals, in env and in the code, and store it with belfry secret set " + capitals + " or belfry variable set " + capitals + " VALUE"
	}
	return problem + ": store it under Secrets in the web UI, or with belfry secret set " + name + ", or belfry variable set " + name + " VALUE if it is not confidential"
}

// refusePastedKeys keeps a key out of env, and so out of the event log. A string that looks like a key is a name all the
// same if the function has it already, or if an executor has such a variable.
func refusePastedKeys(ctx context.Context, sched *scheduler.Scheduler, body command.Body, stored []string) error {
	var given struct {
		Env []string `json:"env"`
	}
	rest, _ := fileset.Cut(body.JSON)
	_ = json.Unmarshal(rest, &given) // the command has decoded it

	for n, entry := range given.Env {
		name := wire.EnvName(entry)
		isKept := slices.Contains(stored, entry) || slices.Contains(stored, name)
		if keyshape.IsValue(name) && !isKept && !anyExecutorHas(sched.Status(ctx), name) {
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
