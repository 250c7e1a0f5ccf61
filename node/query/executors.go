package query

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// These bound the size of an executor and of a run in a response, without their texts.
const (
	executorBytes    = 250
	releaseBytes     = 150
	executorRunBytes = 375
)

// ExecutorBytes bounds the size of an executor in a response. Executors choose their texts, and JSON may escape them.
func ExecutorBytes(e api.ExecStatus) int {
	size := executorBytes + 2*(len(e.Python)+len(e.App)+len(e.Pool))
	if e.Release != nil {
		size += releaseBytes + 2*(len(e.Release.Directory)+len(e.Release.Task))
	}
	return size
}

// claim is an open attempt at an executor.
type claim struct {
	openAttempt

	executor string
	number   int
}

// fleet is a response of cluster.executors while it is made.
type fleet struct {
	workloads map[string]scheduler.Workload
	claims    []claim
	byName    map[string]*api.Executor
	bytes     int
}

// Executors answers cluster.executors. The log has the claims, and the heartbeats tell which of them have begun.
func (rd *Reader) Executors(ctx context.Context, by Caller, in api.ExecutorsInput) (api.Executors, error) {
	if err := checkExecutorsInput(in); err != nil {
		return api.Executors{}, err
	}

	f := &fleet{byName: map[string]*api.Executor{}}
	err := rd.Read(ctx, by, func(st *projection.State) {
		f.workloads = rd.scheduler.Live().Workloads()
		f.claims = claimsOfExecutors(st)
	})
	if err != nil {
		return api.Executors{}, err
	}

	more := f.chooseExecutors(in.Name)
	if err := rd.describeRuns(ctx, f, f.chooseRuns(in)); err != nil {
		return api.Executors{}, err
	}

	answer := api.Executors{Executors: []api.Executor{}, More: more}
	for _, name := range slices.Sorted(maps.Keys(f.byName)) {
		answer.Executors = append(answer.Executors, *f.byName[name])
	}
	return answer, nil
}

func checkExecutorsInput(in api.ExecutorsInput) error {
	switch {
	case in.Limit < 0 || in.Limit > api.PageMax:
		return api.Errorf(api.Invalid, "limit", "limit is %d: give 1 to %d", in.Limit, api.PageMax)
	case in.PerExecutor < 0:
		return api.Errorf(api.Invalid, "per_executor", "per_executor is %d: give at least 1", in.PerExecutor)
	}
	return nil
}

// claimsOfExecutors leaves out the attempts that the leader carries out itself.
func claimsOfExecutors(st *projection.State) (all []claim) {
	st.OpenClaims(func(job *projection.Job) {
		if run := job.Live.Run; run.Incarnation != "" {
			all = append(all, claim{openAttempt: attemptOf(job), executor: run.Executor, number: run.Attempt})
		}
	})
	return all
}

// chooseExecutors fills byName, and returns how many did not fit. Those with the oldest claims are the last to be left out.
func (f *fleet) chooseExecutors(only string) (more int) {
	slices.SortFunc(f.claims, func(a, b claim) int { return cmp.Or(cmp.Compare(a.claimed, b.claimed), cmp.Compare(a.run, b.run)) })

	var names []string
	for _, c := range f.claims {
		names = append(names, c.executor)
	}
	for _, name := range slices.Sorted(maps.Keys(f.workloads)) {
		if f.workloads[name].Alive || name == only {
			names = append(names, name)
		}
	}

	seen := map[string]bool{}
	for _, name := range names {
		if seen[name] || only != "" && name != only {
			continue
		}
		seen[name] = true

		w := f.workloads[name] // zero if this node has never heard the executor
		w.Name = name

		size := ExecutorBytes(w.ExecStatus)
		if f.bytes+size > api.PageBytesMax/2 { // the rest is for runs
			more++
			continue
		}

		f.bytes += size
		f.byName[name] = &api.Executor{ExecStatus: w.ExecStatus, SilentMS: w.Silence.Milliseconds(), Runs: []api.ExecutorRun{}}
	}
	return more
}

// chooseRuns counts the claims of each executor, and returns the longest ones that the request has room for.
func (f *fleet) chooseRuns(in api.ExecutorsInput) (chosen []claim) {
	states := map[string]map[wire.Attempt]wire.AttemptState{}
	for name, e := range f.byName {
		if e.Alive && e.SilentMS == 0 {
			states[name] = f.workloads[name].States()
		}
	}

	limit := cmp.Or(in.Limit, api.PageMax)
	for _, c := range f.claims {
		e := f.byName[c.executor]
		known, isHeard := states[c.executor]
		state := known[wire.Attempt{Run: c.run, Attempt: c.number}]

		switch {
		case e == nil, state == wire.AttemptEnded:
		case isHeard && state != wire.AttemptRunning:
			e.Starting++
		default:
			e.MoreRuns++ // until describeRuns lists it
			if len(chosen) < limit && e.MoreRuns <= cmp.Or(in.PerExecutor, limit) {
				chosen = append(chosen, c)
			}
		}
	}
	return chosen
}

// surveyClaims returns a survey that can tell which of these claims run too long.
func (rd *Reader) surveyClaims(ctx context.Context, claims []claim) (*survey, error) {
	now := rd.scheduler.Live().Now()
	s := &survey{reader: rd, now: now, overdue: eventlog.TimeOf(now.Std().Add(-api.OverdueAfterDefault)), usual: map[string]durations{}}

	var targets []string
	for _, c := range claims {
		if c.claimed <= s.overdue {
			targets = append(targets, c.target)
		}
	}
	return s, s.readDurations(ctx, targets)
}

// describeRuns adds runs to their executors, until the response is full.
func (rd *Reader) describeRuns(ctx context.Context, f *fleet, chosen []claim) error {
	s, err := rd.surveyClaims(ctx, chosen)
	if err != nil {
		return err
	}

	return inPortions(ctx, s, chosen, func(p *present, c claim) {
		e := f.byName[c.executor]
		job := p.state.Job(c.job)
		if job == nil || job.Status != projection.Processing || job.Live.Run.Attempt != c.number { // it has ended meanwhile
			e.MoreRuns--
			return
		}

		run := executorRun(p, job)
		run.BeforeReload = e.Release != nil && run.Since < e.Release.Loaded
		if s.runsTooLong(c.openAttempt) {
			run.MayHang = true
			run.SlowestMS = s.usual[c.target].codeMS
		}

		f.bytes += runBytes(run)
		if f.bytes <= api.PageBytesMax {
			e.Runs = append(e.Runs, run)
			e.MoreRuns--
		}
	})
}

func executorRun(p *present, job *projection.Job) api.ExecutorRun {
	attempt := job.Live.Run
	function, _ := record.Target(p.state, job.Target)
	return api.ExecutorRun{
		ID: job.RunID(), Name: job.Live.Name, Title: title.Of(job, p.state), Function: function,
		Attempt: attempt.Attempt, Since: attempt.Claimed, Async: attempt.RunsPerWorker > 0, Progress: p.live.Progress(job),
	}
}

func runBytes(run api.ExecutorRun) int {
	texts := len(run.Name) + len(run.Title) + len(run.Function.Name)
	if run.Progress != nil {
		texts += len(run.Progress.Note)
	}
	return executorRunBytes + 2*texts
}
