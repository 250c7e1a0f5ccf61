package service

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/projection"
)

func (h *items) cancelMany(ctx context.Context, r *request, in api.CancelMany) (any, error) {
	if _, err := command.NewCancelJob(h.changer.by(r), api.Cancel{Reason: in.Reason}); err != nil {
		return nil, err
	}
	left, _ := h.reader.CountOpenRuns(ctx, r.caller(), in.ItemFilter) // the cancel meets the same errors
	matched, changed, err := h.changeMany(ctx, &itemChange{
		items: h, r: r, dryRun: in.DryRun, filter: in.ItemFilter,
		applies: func(*projection.Job, func() string, *projection.User) bool { return true },
		command: func(of query.Selected) command.Command {
			return command.CancelJob{By: h.changer.by(r), ID: of.ID, Reason: in.Reason}
		},
	})
	return api.CanceledMany{Matched: matched, Canceled: changed, Left: left}, err
}

func (h *items) updateMany(ctx context.Context, r *request, in api.UpdateMany) (any, error) {
	shift, err := command.NewShift(in.Set, h.scheduler.Zone)
	if err != nil {
		return nil, err
	}
	matched, changed, err := h.changeMany(ctx, &itemChange{
		items: h, r: r, dryRun: in.DryRun, filter: in.ItemFilter, hasRevisions: true,
		applies: func(job *projection.Job, zone func() string, caller *projection.User) bool {
			return job.FirstClaimed == 0 && shift.Moves(job.RunDateTime, zone) && access.ActsFor(caller, job.Runner)
		},
		command: func(of query.Selected) command.Command {
			return shift.Item(h.changer.by(r), of.ID, of.Revision, of.Due)
		},
	})
	return api.UpdatedMany{Matched: matched, Updated: changed}, err
}

func (h *items) changeMany(ctx context.Context, c *itemChange) (matched, changed int, _ error) {
	if err := checkItemFilter(c.r.verb, c.filter); err != nil {
		return 0, 0, err
	}

	err := h.changer.inBulk(ctx, c.r, c.dryRun, 0, func(b *bulk) (hasMore bool, err error) {
		matched, changed, err = b.carryOut(ctx, c)
		return changed < matched, err
	})
	return matched, changed, err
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
	// hasRevisions is bulkChange.checksRevisions.
	hasRevisions bool
	// applies leaves out items that the change does not concern.
	applies func(job *projection.Job, zone func() string, caller *projection.User) bool
	command func(query.Selected) command.Command
}

// selected lists the newest items first. It leaves out what was created after the commit until, and what the request has
// changed already.
func (c *itemChange) selected(ctx context.Context, b *bulk) (query.Found, error) {
	rd, by := c.items.reader, c.r.caller()
	var caller *projection.User
	if err := rd.Read(ctx, by, func(st *projection.State) { caller = st.UserByRef(c.r.user, true) }); err != nil {
		return query.Found{}, err
	}

	var later laterItems
	found, err := rd.EachQueued(ctx, by, c.filter, c.dryRun, func(job *projection.Job, zone func() string) bool {
		applies := c.applies(job, zone, caller)
		old := job.Seq <= b.until || c.dryRun
		if applies && !old && job.Revision > 1 && !b.tally.subjects[job.ID] {
			later.add(job)
		}
		return applies && old
	})
	if err != nil {
		return found, err
	}

	err = c.addExisting(ctx, &found, later, b.until)
	return found, err
}

// laterItems are those that others have changed after the last commit that a bulk change covers. Only the log knows whether
// one existed before, so a request looks at no more than bulkChunk.
type laterItems struct {
	oldest    []projection.Job
	postponed int // the newer ones
}

// add takes the newest items first.
func (l *laterItems) add(job *projection.Job) {
	l.oldest = append(l.oldest, *job)

	if len(l.oldest) > bulkChunk {
		l.oldest = l.oldest[1:]
		l.postponed++
	}
}

// addExisting adds the items that existed at the commit until. It also counts the postponed ones if they may have existed,
// since the caller would else take the change for finished.
func (c *itemChange) addExisting(ctx context.Context, found *query.Found, later laterItems, until uint64) error {
	for _, job := range later.oldest {
		events, seqs, err := c.items.reader.HistoryUpTo(ctx, job.ID, uint64(job.Revision), job.Seq)

		switch {
		case api.Is(err, api.NotFound): // it has ended with history
		case err != nil:
			return err
		case seqs[0] > until:
			later.postponed = 0 // they are newer still
		case !slices.ContainsFunc(events, func(e eventlog.Event) bool { return e.Cause == c.r.cause }):
			found.Add(&job)
		}
	}

	found.Count += later.postponed
	return nil
}

func (c *itemChange) commandFor(of query.Selected) command.Command { return c.command(of) }

func (c *itemChange) checksRevisions() bool { return c.hasRevisions }
