package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// drains carries out cluster.drain and cluster.drains.
type drains struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
	members   func() []api.NodeStatus // may be nil
}

func (h *drains) verbs() map[string]verb {
	return map[string]verb{"drain": decoded(h.reader, h.drain), "drains": decoded(h.reader, h.list)}
}

func (h *drains) drain(ctx context.Context, r *request, in api.ClusterDrain) (any, error) {
	if in.Name == "" && r.body.Has("name") { // an unset variable must not drain the whole cluster
		return nil, api.Errorf(api.Invalid, "name", "name is empty: give a node or an executor, or leave it out for the whole cluster")
	}

	known, err := h.names(ctx)
	if err != nil {
		return nil, err
	}

	answer, past, err := h.changer.do(ctx, r, nil, command.Drain{By: h.changer.by(r), ID: h.scheduler.NewID(""), Request: in, Known: known})
	if err == nil && len(past) == 0 {
		err = answer.Results[0].Err
	}
	if err != nil {
		return nil, err
	}

	response, err := h.read(ctx)
	response.Unchanged = len(past) == 0 && answer.Results[0].Events == 0
	return response, err
}

// names lists the nodes, the live executors, and the silent ones that have runs.
func (h *drains) names(ctx context.Context) (names []string, _ error) {
	if h.scheduler.WaitHeartbeats(ctx) != nil {
		return nil, api.Errorf(api.Unavailable, "", "this node does not know all executors yet: try again")
	}
	st, err := schedulerStatus(ctx, h.scheduler)
	if err != nil {
		return nil, err
	}

	for _, e := range st.Executors {
		names = append(names, e.Name)
	}
	for name := range st.Silent {
		names = append(names, name)
	}
	if h.members != nil {
		for _, n := range h.members() {
			names = append(names, n.Name)
		}
	}
	return names, nil
}

func (h *drains) list(ctx context.Context, _ *request, _ api.ReadInput) (any, error) {
	return h.read(ctx)
}

// read returns only when the log has confirmed what it has read. So a result that it no longer counts is stored.
func (h *drains) read(ctx context.Context) (api.Drains, error) {
	var response api.Drains
	err := h.scheduler.Read(ctx, func(st *projection.State) { response.Drains = drainsOf(st) })
	return response, err
}

func drainsOf(st *projection.State) []api.Drain {
	drained := st.Cluster().Drains

	open := map[string][]*projection.Job{} // by the name of a drain
	st.OpenClaims(func(job *projection.Job) {
		for _, name := range st.DrainsOf(job) {
			open[name] = append(open[name], job)
		}
	})

	all := []api.Drain{}
	for _, name := range slices.Sorted(maps.Keys(drained)) {
		jobs := open[name]
		slices.SortFunc(jobs, func(a, b *projection.Job) int {
			return cmp.Or(cmp.Compare(a.Live.Run.ClaimSeq, b.Live.Run.ClaimSeq), cmp.Compare(a.ID, b.ID))
		})

		drain := api.Drain{Name: name, Since: drained[name].Since, Running: len(jobs), Lost: drained[name].Lost, LostRuns: drained[name].LostRuns}
		for _, job := range jobs[:min(len(jobs), api.DrainRunsMax)] {
			drain.Runs = append(drain.Runs, job.RunID())
		}
		all = append(all, drain)
	}
	return all
}

// drainAdvice is for cluster.status. A drain of the whole cluster is a problem, since nothing runs until it is undone.
func drainAdvice(drained projection.Drains) (problems, notes []string) {
	for _, name := range slices.Sorted(maps.Keys(drained)) {
		if name == "" {
			problems = append(problems, `the cluster is drained, so no run starts: after the maintenance, run "belfry cluster drain --undo"`)
			continue
		}
		notes = append(notes, fmt.Sprintf(`%[1]s is drained, so no run starts there: after the maintenance, run "belfry cluster drain %[1]s --undo"`, name))
	}
	return problems, notes
}
