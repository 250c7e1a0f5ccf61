package service

import (
	"context"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

func (h *runs) signal(ctx context.Context, r *request, in api.Signal) (any, error) {
	c, err := command.NewSignalRun(h.changer.by(r), in)
	if err != nil {
		return nil, err
	}
	return h.steer(ctx, r, c, in.ID)
}

func (h *runs) skip(ctx context.Context, r *request, in api.Skip) (any, error) {
	return h.steer(ctx, r, command.SkipWait{By: h.changer.by(r), Request: in}, in.ID)
}

// steer decides a command for an open run, and answers with the run.
func (h *runs) steer(ctx context.Context, r *request, c command.Command, id string) (any, error) {
	answer, past, err := h.changer.do(ctx, r, nil, c)
	if err == nil && len(past) == 0 {
		err = answer.Results[0].Err
	}
	if err != nil {
		return nil, err
	}
	return h.steered(ctx, r, id)
}

// steered answers with a run that a command has found. That of an item may not have begun.
func (h *runs) steered(ctx context.Context, r *request, id string) (any, error) {
	var v view
	open, err := h.reader.read(ctx, r, func(st *projection.State) { v.job = st.JobOf(id).Copy() })
	if err != nil {
		return nil, err
	}
	return h.reader.showRun(ctx, v, open)
}

// addSteps reads the steps of a run from the log.
func (rd *reader) addSteps(ctx context.Context, run *api.Run, job *projection.Job, open scheduler.OpenCommits) error {
	if job.Live.Lasting == nil {
		return nil
	}
	life, _, err := historyOfJob(ctx, rd.cached, job, open)
	run.Steps = record.Steps(life)
	return err
}

// keepSteps gives a run that repeats another one the steps that this has finished.
func keepSteps(ctx context.Context, log eventlog.Log, c *command.Call, of *projection.Job, open scheduler.OpenCommits) (err error) {
	var life []eventlog.Event
	if of.Live.Lasting != nil {
		life, _, err = historyOfJob(ctx, log, of, open)
	}
	c.KeepSteps(of, eventlog.JournalOf(life))
	return err
}

// oldCodeNote says how many waiting runs keep an earlier version of a function or an automation; "" if none does.
func (rd *reader) oldCodeNote(target string, version int) string {
	old := 0
	_ = look(rd, (*projection.State).ScanRuns, projection.Cursor{}, func(job *projection.Job) bool { // the update is stored, with or without a note
		if job.Target == target && job.Waiting() != nil && job.Pinned() != version {
			old++
		}
		return true
	})
	const how = " the old code: to take one along, cancel it, then retry it with keep_steps; its wait begins anew"
	switch old {
	case 0:
		return ""
	case 1:
		return "1 waiting run keeps" + how
	}
	return strconv.Itoa(old) + " waiting runs keep" + how
}
