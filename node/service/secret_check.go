package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/record/keyshape"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// secretChecks carries out secret.check. The leader answers, since its key and its files count.
type secretChecks struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	hooks     *hooks
}

func (h *secretChecks) check(ctx context.Context, r *request, in api.SecretCheck) (any, error) {
	if err := cmp.Or(validateSecretCheck(in), h.scheduler.CheckLeader()); err != nil {
		return nil, err
	}
	records, err := h.selectRecords(ctx, r, in)
	if err != nil {
		return nil, err
	}
	status, err := schedulerStatus(ctx, h.scheduler)
	if err != nil {
		return nil, err
	}

	sources, err := newEnvSources(h.scheduler, status)
	if err != nil {
		return nil, err
	}

	found := variableSet{}
	for _, v := range sources.findAll(in.Names, api.DefaultPool) {
		found.add(v, eventlog.Ref{})
	}

	for _, record := range records {
		ref := eventlog.Ref{ID: record.Header().ID, Name: record.Header().Name}
		switch record := record.(type) {
		case *projection.Function:
			for _, v := range sources.findAll(record.Env, record.Pool) {
				found.add(v, ref)
			}
		case *projection.Hook:
			if record.Spec.Secret != "" {
				_, v := h.hooks.findSecret(record.Spec.HookSpec)
				found.add(v, ref)
			}
		}
	}
	return found.response(), nil
}

func validateSecretCheck(in api.SecretCheck) error {
	switch {
	case in.ID != "" && in.Names != nil:
		return api.Errorf(api.Invalid, "names", "id and names exclude each other: give one of them")
	case len(in.Names) > api.EnvEntriesMax:
		return api.Errorf(api.Invalid, "names", "names has more than %d entries: check fewer at once", api.EnvEntriesMax)
	}

	for n, entry := range in.Names {
		if name := wire.EnvName(entry); len(name) > api.EnvNameMax || keyshape.IsValue(name) {
			return api.Errorf(api.Invalid, fmt.Sprintf("names[%d]", n), "entry %d looks like a value: give a name such as API_KEY", n+1)
		}
	}
	return nil
}

func (h *secretChecks) selectRecords(ctx context.Context, r *request, in api.SecretCheck) (records []projection.Record, _ error) {
	err := h.reader.Read(ctx, r.caller(), func(st *projection.State) {
		records = nil
		for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityHook} {
			if in.ID == "" && in.Names == nil {
				records = append(records, st.Records(entity)...)
			} else if record := st.Record(entity, in.ID, true); record != nil {
				records = append(records, record)
			}
		}
	})
	if err == nil && in.ID != "" && records == nil {
		return nil, api.Errorf(api.NotFound, "id", "no function or webhook has this id: see function.list")
	}
	return records, err
}

// variableSet merges the uses of each name.
type variableSet map[string]api.Variable

func (s variableSet) add(v api.Variable, user eventlog.Ref) {
	earlier := s[v.Name]
	if v.Problem != "" {
		v.Affects = user
	}

	v.Plain = v.Plain || earlier.Plain
	v.InFile = v.InFile || earlier.InFile
	v.Problem = cmp.Or(earlier.Problem, v.Problem)
	v.Affects = cmp.Or(earlier.Affects, v.Affects)
	s[v.Name] = v
}

func (s variableSet) response() api.Variables {
	var failing, working []api.Variable
	for _, name := range slices.Sorted(maps.Keys(s)) {
		if s[name].Problem != "" {
			failing = append(failing, s[name])
		} else {
			working = append(working, s[name])
		}
	}

	shown := min(len(s), api.SecretsMax)
	return api.Variables{Variables: slices.Concat(failing, working)[:shown], More: len(s) - shown}
}
