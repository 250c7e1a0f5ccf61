package service

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// overdueListed bounds the lists of api.Hold, so that a status fits one message.
const overdueListed = 100

// restores carries out the verbs that the log keeps of backups and restores.
type restores struct {
	scheduler *scheduler.Scheduler
	reader    *query.Reader
	changer   *changer
}

func (h *restores) verbs() map[string]verb {
	return map[string]verb{"record_backup": decoded(h.reader, h.recordBackup), "resume": decoded(h.reader, h.resume)}
}

func (h *restores) recordBackup(ctx context.Context, r *request, in api.RecordBackup) (any, error) {
	_, err := h.do(ctx, r, command.RecordBackup{By: h.changer.by(r), ID: h.scheduler.NewID(""), Backup: in})
	return in, err
}

func (h *restores) resume(ctx context.Context, r *request, in api.ClusterResume) (any, error) {
	e, err := h.do(ctx, r, command.ResumeCluster{By: h.changer.by(r), ID: h.scheduler.NewID(""), Overdue: in.Overdue})
	if err != nil {
		return nil, err
	}
	resumed, ok := e.Data.(*eventlog.ClusterResumed)
	if !ok {
		return nil, idReused(pastEvent{event: *e})
	}

	response := api.Resumed{Overdue: resumed.Overdue, Runs: resumed.Runs, Triggers: resumed.Triggers, Waiting: resumed.Waiting}
	_ = h.scheduler.Look(func(st *projection.State) { // the resume is stored, so a missing count must not fail it
		st.Triggers(func(t *projection.Trigger) bool {
			if command.EndedByRestore(&t.Backfill) && t.Backfill.Finished == e.Time {
				response.Backfills++
			}
			return true
		})
	})
	return response, nil
}

// do decides a command, and returns its first event. For a repeated request that is the event of the first time.
func (h *restores) do(ctx context.Context, r *request, c command.Command) (*eventlog.Event, error) {
	answer, past, err := h.changer.do(ctx, r, nil, c)
	switch {
	case err != nil:
		return nil, err
	case len(past) > 0:
		return &past[0].event, nil
	}
	return answer.Results[0].First, answer.Results[0].Err
}

// addRestores adds the hold and the last backup to a status.
func addRestores(st *projection.State, status *api.ClusterStatus) {
	c := st.Cluster()
	status.LastBackup = c.LastBackup
	if c.Held() {
		runs, triggers, waiting := st.Overdue(eventlog.TimeOf(time.Now()))
		status.Hold = &api.Hold{Since: c.Hold.Since, Reason: c.Hold.Reason, Runs: runs, Triggers: triggers, Waiting: overdueWaits(st, waiting)}
		status.Hold.Backfills = overdueBackfills(st)
	}
}

// overdueWaits describes jobs by their ids. It returns nil for none.
func overdueWaits(st *projection.State, ids []string) *api.OverdueWaits {
	if len(ids) == 0 {
		return nil
	}

	slices.Sort(ids)

	waits := &api.OverdueWaits{Count: len(ids)}
	for _, id := range ids[:min(len(ids), overdueListed)] {
		waits.Runs = append(waits.Runs, st.Job(id).RunID())
	}
	return waits
}

// overdueBackfills returns nil for none.
func overdueBackfills(st *projection.State) *api.OverdueBackfills {
	triggers := st.OverdueBackfills()
	if len(triggers) == 0 {
		return nil
	}

	backfills := &api.OverdueBackfills{Count: len(triggers)}
	for _, t := range triggers[:min(len(triggers), overdueListed)] {
		backfills.Triggers = append(backfills.Triggers, eventlog.Ref{ID: t.ID, Name: t.Name})
	}
	return backfills
}

// refuseHeld refuses to wait for an open run during a hold. run is "" for one that the request would make.
func refuseHeld(ctx context.Context, of *scheduler.Scheduler, run string) (refusal error) {
	if !of.Held() {
		return nil
	}
	err := of.Read(ctx, func(st *projection.State) { // another node may have stored the resume
		switch job := st.JobOf(run); {
		case !st.Cluster().Held():
		case run == "":
			refusal = api.Errorf(api.IllegalTransition, "wait", "%s; nothing was stored", scheduler.RecoveryAdvice)
		case job != nil && !job.Status.Final():
			refusal = api.Errorf(api.IllegalTransition, "wait", "%s stays queued: %s", job.ID, scheduler.RecoveryAdvice)
		}
	})
	return cmp.Or(err, refusal)
}
