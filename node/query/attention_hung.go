package query

import (
	"context"
	"fmt"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// capacity names what open attempts can fill: the concurrency of a limit or of a group, a pool's slots, or a function's share.
type capacity struct {
	reason         api.HeldReason
	limit, group   string
	pool, function string
	executor       string // of an application, whose pools share its slots
	async          bool   // it is of shared workers, and not of slots
}

// openAttempt is an attempt with the capacities that it uses.
type openAttempt struct {
	job, run, target string // ids
	claimed          eventlog.Time
	uses             []capacity
	endless          bool // it has no timeout
}

func attemptOf(job *projection.Job) openAttempt {
	run := job.Live.Run
	return openAttempt{job: job.ID, run: job.RunID(), target: job.Target, claimed: run.Claimed, endless: job.Live.TimeoutOr(run.Timeout) == 0}
}

// findHung fills s.hung.
func (s *survey) findHung(ctx context.Context) error {
	var attempts []openAttempt
	if err := s.reader.scheduler.Look(func(st *projection.State) { attempts = openAttempts(st) }); err != nil {
		return err
	}

	var targets []string
	for _, a := range attempts {
		if a.claimed <= s.overdue {
			targets = append(targets, a.target)
		}
	}
	err := s.readDurations(ctx, targets)

	s.hung = map[capacity]openAttempt{}
	var draining []capacity
	for _, a := range attempts {
		for _, c := range a.uses {
			switch oldest, known := s.hung[c]; {
			case !s.runsTooLong(a):
				draining = append(draining, c)
			case !known, a.claimed < oldest.claimed, a.claimed == oldest.claimed && a.job < oldest.job:
				s.hung[c] = a
			}
		}
	}

	for _, c := range draining {
		delete(s.hung, c)
	}
	return err
}

func openAttempts(st *projection.State) (all []openAttempt) {
	st.OpenClaims(func(job *projection.Job) {
		uses := slotsOf(st, job, job.Live.Run.Executor)
		if l := st.LimitOf(job.Target); l != nil {
			uses = append(uses,
				capacity{reason: api.HeldConcurrency, limit: l.ID},
				capacity{reason: api.HeldGroupConcurrency, limit: l.ID, group: st.GroupOf(l, job.ID)},
			)
		}

		a := attemptOf(job)
		a.uses = uses
		all = append(all, a)
	})
	return all
}

// slotsOf returns the capacities from which a job takes its slot at an executor. An automation needs no slot.
func slotsOf(st *projection.State, job *projection.Job, executor string) []capacity {
	f := st.FunctionByRef(job.Target, true)
	if f == nil {
		return nil
	}

	async := job.RunsPerWorker(f) > 0
	if f.IsTask() {
		return []capacity{{reason: api.HeldSlots, executor: executor, async: async}}
	}
	return []capacity{{reason: api.HeldSlots, function: f.ID, async: async}, {reason: api.HeldSlots, pool: f.Pool, async: async}}
}

// explainConcurrency is explainHeld for a concurrency. It returns nil while the backlog drains.
func (s *survey) explainConcurrency(held *api.Held) *api.Attention {
	a := &api.Attention{Reason: string(held.Reason), Limit: held.Limit}
	full := capacity{reason: held.Reason, limit: held.Limit.ID}
	subject := "the limit"
	if held.Reason == api.HeldGroupConcurrency {
		a.Group = held.Group
		full.group = *held.Group
		subject = "a group of the limit"
	}

	oldest, isHung := s.hung[full]
	if !isHung {
		return nil
	}

	a.BlockedBy = oldest.job
	a.Message = fmt.Sprintf("%s %q is full, and %s has been running since %v and may hang; let it finish, raise the concurrency%s",
		subject, held.Limit.Name, oldest.run, oldest.claimed, orCancel)
	a.Remedy = "belfry run cancel " + oldest.run
	return a
}

// explainSlots is explainHeld for a job that waits for a slot. It returns nil while the backlog drains.
func (s *survey) explainSlots(p *present, job *projection.Job) *api.Attention {
	for _, slots := range slotsOf(p.state, job, s.hungExecutor(p, job)) {
		if oldest, isHung := s.hung[slots]; isHung {
			return &api.Attention{
				Reason: string(api.HeldSlots), BlockedBy: oldest.job, Remedy: "belfry run cancel " + oldest.run,
				Message: fmt.Sprintf("no slot is free, and %s has been running since %v and may hang; let it finish, start another executor%s",
					oldest.run, oldest.claimed, orCancel),
			}
		}
	}
	return nil
}

// hungExecutor returns one of the executors that could run a task, if all of them have only hung attempts. Otherwise it is "".
func (s *survey) hungExecutor(p *present, job *projection.Job) (name string) {
	f := p.state.FunctionOf(job)
	if f == nil {
		return ""
	}

	for _, name = range p.live.For(f).Executors(poolOf(job, f)) {
		if _, isHung := s.hung[capacity{reason: api.HeldSlots, executor: name, async: job.RunsPerWorker(f) > 0}]; !isHung {
			return ""
		}
	}
	return name
}
