package service

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
)

const (
	// bulkRest is the time before the deadline in which a bulk change begins nothing new. It is for the commit that is being
	// stored, and for counting.
	bulkRest = 1500 * time.Millisecond
	// bulkChunk is how many records are changed at once. Other requests are decided in between.
	bulkChunk = 1000
)

// lastStart is the time after which a request begins nothing new.
func lastStart(ctx context.Context) time.Time {
	until, _ := ctx.Deadline() // that of the node that got the request
	return until.Add(-bulkRest)
}

// bulk is one request of a change of all items, runs or schedules that match a filter.
type bulk struct {
	*bulkMemory
	changer *changer
	r       *request
	dryRun  bool
	// refusal is the first error of a command, and refused the id of its record.
	refusal error
	refused string
}

// inBulk lets change work on what existed when the first request with this id arrived, or at the commit until if that is
// earlier and not 0. change reports whether it has left work for a duplicate.
func (ch *changer) inBulk(ctx context.Context, r *request, dryRun bool, until uint64, change func(*bulk) (bool, error)) error {
	if !dryRun {
		if err := ch.scheduler.CheckLeader(); err != nil {
			return err
		}
		r.setForwardID() // its events are found by the id
	}

	election, _ := ch.scheduler.Election()
	memory, err := ch.bulks.take(ctx, r, election)
	if err != nil {
		return err
	}

	isUnfinished := false
	defer func() { ch.bulks.release(memory, isUnfinished) }()

	if memory.until == 0 {
		last, err := ch.lastCovered(ctx, r)
		if err != nil {
			return err
		}
		memory.until = min(cmp.Or(until, last), last)
	}

	hasMore, err := change(&bulk{bulkMemory: memory, changer: ch, r: r, dryRun: dryRun})
	isUnfinished = hasMore && !dryRun
	if err != nil {
		isUnfinished = api.OutcomeOf(err) != api.Rejected
	}
	return r.callerError(err)
}

// bulkChange is a change with one command for each record.
type bulkChange interface {
	// selected lists what matched at the commit until and is not changed yet.
	selected(ctx context.Context, b *bulk) (query.Found, error)
	commandFor(query.Selected) command.Command
	// checksRevisions says that a command fails if its record has changed. Only then may a selection outlast its request.
	checksRevisions() bool
}

// backlog is what a request has selected, and has had no time for.
type backlog struct {
	matched int // as the request has responded
	left    []query.Selected
}

// carryOut changes what matches, until the time is over. It counts the events with the request's id, so a duplicate
// continues, and responds with the total. What another request changes at the same moment is left for the next request.
func (b *bulk) carryOut(ctx context.Context, of bulkChange) (matched, changed int, _ error) {
	if err := b.tally.update(ctx, b.changer, b.r); err != nil {
		return 0, 0, err
	}
	changed = b.tally.events

	if len(b.backlog.left) > 0 { // a selection would read all that the change has moved so far
		matched, total, err := b.workOff(ctx, of, b.backlog)
		if err != nil || total > changed { // clients stop after a request without progress
			return matched, total, err
		}
	}

	found, err := of.selected(ctx, b)
	if changed > 0 && api.Is(err, api.NotFound) {
		err = nil // the function was deleted after the first time
	}

	matched = changed + found.Count
	if err != nil || b.dryRun || len(found.First) == 0 {
		return matched, changed, err
	}
	return b.workOff(ctx, of, backlog{matched: matched, left: found.First})
}

// workOff changes records until the time is over. It keeps the rest for a duplicate, unless a refusal shows that the
// selection is out of date.
func (b *bulk) workOff(ctx context.Context, of bulkChange, work backlog) (matched, changed int, _ error) {
	b.backlog = backlog{}
	mayKeep := of.checksRevisions()

	for more := true; more; more = len(work.left) > 0 && time.Now().Before(lastStart(ctx)) {
		commands := make([]command.Command, min(bulkChunk, len(work.left)))
		for n := range commands {
			commands[n] = of.commandFor(work.left[n])
		}

		results, err := b.store(ctx, commands)
		if err != nil {
			return 0, 0, err
		}
		if results == nil {
			break
		}

		n := slices.IndexFunc(results, func(r scheduler.Result) bool { return r.Err != nil })
		if n >= 0 && b.refusal == nil {
			b.refusal = results[n].Err
			b.refused = work.left[n].ID
		}

		work.left = work.left[len(results):]
		mayKeep = mayKeep && n < 0
	}

	if mayKeep {
		b.backlog = work
	}

	err := b.tally.update(ctx, b.changer, b.r)
	return work.matched, b.tally.events, err
}

// store decides the first commands, as many as the time allows, and returns their results. It returns none if the disk has
// filled up during the request, whose response then says how many records are changed.
func (b *bulk) store(ctx context.Context, commands []command.Command) ([]scheduler.Result, error) {
	did, err := b.changer.decide(ctx, b.r, scheduler.Request{Commands: commands, Until: lastStart(ctx)})
	if err != nil {
		return nil, err
	}

	refused := did.Results[0].Err
	isDiskFull := !did.Stores() && refused != nil && api.OutcomeOf(refused) == api.NotStored
	switch {
	case !isDiskFull:
		return did.Results, nil
	case *b.r.stored:
		return nil, nil
	}
	return nil, refused
}
