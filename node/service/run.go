package service

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// runs carries out the verbs of runs that other handlers do not have.
type runs struct {
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	reader    *reader
	changer   *changer
	failures  *failures
	outputs   *outputs
}

func (h *runs) verbs() map[string]verb {
	return map[string]verb{
		"get": decoded(h.reader, h.get), "list": decoded(h.reader, h.list), "count": decoded(h.reader, h.count),
		"cancel": decoded(h.reader, h.cancel), "cancel_many": decoded(h.reader, h.cancelMany), "signal": decoded(h.reader, h.signal), "skip": decoded(h.reader, h.skip),
		"retry": decoded(h.reader, h.retry), "retry_many": decoded(h.reader, h.retryMany),
	}
}

func (h *runs) get(ctx context.Context, r *request, in api.Get) (any, error) {
	ref, err := oneOf(in)
	if err != nil {
		return nil, err
	}
	if in.ID == "" {
		if ref, err = h.reader.idByName(ctx, r, eventlog.EntityRun, in.Name); err != nil {
			return nil, err
		}
	}
	run, err := h.reader.run(ctx, r, ref)
	if err != nil {
		return nil, err
	}
	h.outputs.addTo(ctx, run)
	return run, nil
}

func (h *runs) count(ctx context.Context, r *request, in api.RunList) (any, error) {
	match, err := h.filter(ctx, r, in, 0)
	if err != nil {
		return nil, err
	}
	return count(ctx, h.reader, r, runsSince(in.Since), match)
}

// runsSince is ScanRuns for a checked filter. It ends at the first run before a time, so that a list of the last hour
// does not visit the runs of all days.
func runsSince(since string) scanOf[projection.Job] {
	from, _, _ := timeRange("since", since, "", "")
	return func(st *projection.State, after projection.Cursor, steps, limit int, match func(*projection.Job) bool) ([]projection.Job, projection.Cursor, bool) {
		found, last, done := st.ScanRuns(after, steps, limit, match)
		return found, last, done || last.Time < from
	}
}

func (h *runs) list(ctx context.Context, r *request, in api.RunList) (any, error) {
	match, err := h.filter(ctx, r, in, 0)
	if err != nil {
		return nil, err
	}
	p, err := newPage(in.List)
	if err != nil {
		return nil, err
	}
	of := lister{
		next: newestFirst(h.reader, runsSince(in.Since), match, func(job *projection.Job) projection.Cursor {
			return projection.Cursor{Time: job.RunSince(), ID: job.ID}
		}),
		show: h.reader.jobRecords(r, match, func(job *projection.Job, st *projection.State) record.Record {
			run := record.Run(job, st)
			if !in.Data {
				run.Data = nil
			}
			return run
		}).show,
	}
	if in.TopLevel {
		of.show = h.withCalled(of.show)
	}
	return h.reader.list(ctx, r, p, of)
}

// filter makes the filter of a list. since and until bound the time of the run's creation; until
// is exclusive. upTo is that of unresolved.
func (h *runs) filter(ctx context.Context, r *request, in api.RunList, upTo uint64) (func(*projection.Job) bool, error) {
	fits, err := h.reader.jobFilter(ctx, r, api.ItemFilter{Name: in.Name, Key: in.Key, Status: in.Status, Function: in.Function, RunningUser: in.RunningUser, Rule: in.Rule})
	if err != nil {
		return nil, err
	}
	from, to, err := timeRange("since", in.Since, "until", in.Until)
	if err != nil {
		return nil, err
	}
	trigger, err := h.reader.filterID(ctx, r, eventlog.EntityTrigger, in.Trigger)
	if err != nil {
		return nil, err
	}
	item, err := h.reader.filterID(ctx, r, eventlog.EntityItem, in.Item)
	if err != nil {
		return nil, err
	}
	batch, err := parseBatch(in.Batch)
	if err != nil {
		return nil, err
	}
	alike := func(*projection.Job) bool { return true }
	if in.Failure != "" {
		if alike, err = h.failures.like(ctx, r, in.Failure); err != nil {
			return nil, err
		}
		if in.Unresolved = true; in.Since == "" {
			from = eventlog.TimeOf(time.Now().Add(-api.FailuresDefault))
		}
	}
	unresolved := map[string]bool{}
	if in.Unresolved {
		if err := h.failures.unresolved(ctx, r, from, upTo, func(job *projection.Job) { unresolved[job.ID] = alike(job) }); err != nil {
			return nil, err
		}
	}
	return func(job *projection.Job) bool {
		return fits(job) && (in.CalledBy == "" || job.Caller == in.CalledBy) && (!in.TopLevel || job.Caller == "") && (!in.Waiting || job.Waiting() != nil) && (!in.Unresolved || unresolved[job.ID]) &&
			(item == "" || job.ID == item) && (trigger == "" || job.Trigger == trigger) && (!in.Untriggered || job.Trigger == "") && (!in.InStats || countsInStats(job)) && (in.RetryOf == "" || job.RetryOf == in.RetryOf) && (batch == 0 || job.Batch == batch) &&
			(in.Approver == "" || access.IsApprover(in.Approver, job)) && job.RunSince() >= from && (to == 0 || job.RunSince() < to)
	}, nil
}

// cancel stops a run and answers when it has ended.
func (h *runs) cancel(ctx context.Context, r *request, in api.Cancel) (any, error) {
	check, err := command.NewCancelJob(h.changer.by(r), api.Cancel{Reason: in.Reason})
	if err != nil {
		return nil, err
	}
	if _, _, err := h.changer.once(ctx, r, func(known []uint64) (scheduler.Answer, error) {
		return h.scheduler.CancelRun(ctx, known, check.By, in.ID, check.Reason)
	}); err != nil {
		return nil, err
	}
	*r.stored = true // the end of the run
	return h.steered(ctx, r, in.ID)
}
