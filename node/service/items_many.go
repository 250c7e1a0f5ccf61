package service

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func (h *items) cancelMany(ctx context.Context, r *request, in api.CancelMany) (any, error) {
	if _, err := command.NewCancelJob(h.changer.by(r), api.Cancel{Reason: in.Reason}); err != nil {
		return nil, err
	}
	left := h.countLeft(ctx, r, in.ItemFilter)
	matched, changed, err := h.changeMany(ctx, &itemChange{
		items: h, r: r, dryRun: in.DryRun, filter: in.ItemFilter,
		applies: func(*projection.Job, *projection.User) bool { return true },
		command: func(of selected) command.Command {
			return command.CancelJob{By: h.changer.by(r), ID: of.id, Reason: in.Reason}
		},
	})
	return api.CanceledMany{Matched: matched, Canceled: changed, Left: left}, err
}

// countLeft counts the open runs that fit a filter and are no queued items. It leaves errors to the cancel, which meets them too.
func (h *items) countLeft(ctx context.Context, r *request, in api.ItemFilter) (left int) {
	if match, err := itemFilter(ctx, h.reader, r, in); err == nil {
		_ = look(h.reader, (*projection.State).ScanRuns, projection.Cursor{}, func(job *projection.Job) bool {
			if (job.Status == projection.Processing || job.Status == projection.Queued && job.Kind != projection.KindItem) && match(job) {
				left++
			}
			return true
		})
	}
	return left
}

func (h *items) updateMany(ctx context.Context, r *request, in api.UpdateMany) (any, error) {
	shift, err := command.NewShift(in.Set, h.scheduler.Zone)
	if err != nil {
		return nil, err
	}
	matched, changed, err := h.changeMany(ctx, &itemChange{
		items: h, r: r, dryRun: in.DryRun, filter: in.ItemFilter,
		applies: func(job *projection.Job, caller *projection.User) bool {
			return job.FirstClaimed == 0 && shift.From(job.RunDateTime) != job.RunDateTime && access.ActsFor(caller, job.Live.Runner())
		},
		command: func(of selected) command.Command { return shift.Item(h.changer.by(r), of.id, of.revision, of.at) },
	})
	return api.UpdatedMany{Matched: matched, Updated: changed}, err
}

func (h *items) changeMany(ctx context.Context, c *itemChange) (matched, changed int, _ error) {
	if err := checkItemFilter(c.r.verb, c.filter); err != nil {
		return 0, 0, err
	}
	b := bulk{scheduler: h.scheduler, changer: h.changer, r: c.r, of: c, dryRun: c.dryRun}
	return b.carryOut(ctx)
}

// checkItemFilter returns an error for an empty filter, and for a status whose items cannot be changed.
func checkItemFilter(verb string, in api.ItemFilter) error {
	_, name := split(verb)
	switch {
	case in.IsZero():
		return api.Errorf(api.Invalid, "", `%s needs a filter, such as function or due_before: for every queued item, give {"status": "Queued"}`, name)
	case in.Status != "" && in.Status != api.Queued:
		return api.Errorf(api.Invalid, "status", "%s changes only Queued items, not %s ones: leave status out", name, in.Status)
	}
	return nil
}

// itemChange is a bulkChange of the queued items that match a filter.
type itemChange struct {
	items  *items
	r      *request
	dryRun bool
	filter api.ItemFilter
	// applies leaves out items that the change does not concern. It runs with the state's lock.
	applies func(job *projection.Job, caller *projection.User) bool
	command func(selected) command.Command
}

// selected lists the newest items first. It leaves out what was created after the commit until, and what the request has
// changed already.
func (c *itemChange) selected(ctx context.Context, until uint64) ([]selected, error) {
	filter := c.filter
	filter.Status = api.Queued
	match, err := itemFilter(ctx, c.items.reader, c.r, filter)
	if err != nil {
		return nil, err
	}
	var caller *projection.User
	if _, err := c.items.reader.read(ctx, c.r, func(st *projection.State) { caller = st.UserByRef(c.r.user, true) }); err != nil {
		return nil, err
	}
	fits := func(job *projection.Job) bool { return match(job) && c.applies(job, caller) }
	var all []selected
	var changed []string
	if err := visit(ctx, c.items.reader, c.r, scanItems(filter.Key), func(job *projection.Job) bool {
		switch {
		case !fits(job):
		case job.Seq <= until || c.dryRun:
			all = append(all, selected{job.ID, job.RunDateTime, uint64(job.Revision)})
		case job.Revision > 1 && !job.Live.SetBy(c.r.cause):
			changed = append(changed, job.ID)
		}
		return true
	}); err != nil || len(changed) == 0 {
		return all, err
	}
	others, err := c.changedByOthers(ctx, until, changed[:min(len(changed), bulkChunk)], fits) // the rest comes next time
	if err != nil {
		return nil, err
	}
	return append(all, others...), nil
}

// changedByOthers selects from items that have changed after the commit until. Only the log knows whether they existed
// before, and whether this request changed them earlier.
func (c *itemChange) changedByOthers(ctx context.Context, until uint64, changed []string, fits func(*projection.Job) bool) (all []selected, _ error) {
	jobs := make([]projection.Job, len(changed))
	open, err := c.items.reader.read(ctx, c.r, func(st *projection.State) {
		for n, id := range changed {
			jobs[n] = projection.Job{}
			if job := st.Job(id); fits(job) {
				jobs[n] = *job
			}
		}
	})
	if err != nil {
		return nil, err
	}
	log := eventlog.NewCached(c.items.log)
	for _, job := range jobs {
		if job.ID == "" {
			continue
		}
		events, seqs, err := historyOfJob(ctx, log, &job, open)
		if err != nil {
			return nil, err
		}
		if seqs[0] <= until && !slices.ContainsFunc(events, func(e eventlog.Event) bool { return e.Cause == c.r.cause }) {
			all = append(all, selected{job.ID, job.RunDateTime, uint64(job.Revision)})
		}
	}
	return all, nil
}

// changed counts the events of the request: one for each item.
func (c *itemChange) changed(ctx context.Context) (int, error) {
	past, err := c.items.changer.past(ctx, c.r)
	return len(past), err
}

func (c *itemChange) commands(_ context.Context, chunk []selected) ([]command.Command, error) {
	commands := make([]command.Command, len(chunk))
	for n, of := range chunk {
		commands[n] = c.command(of)
	}
	return commands, nil
}
