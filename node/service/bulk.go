package service

import (
	"context"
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

// bulk is a change of all items or runs that match a filter.
type bulk struct {
	changer *changer
	r       *request
	of      bulkChange
	dryRun  bool
	until   uint64 // the last commit that it covers; 0 for now
}

// bulkChange is what a bulk change does.
type bulkChange interface {
	// selected lists what matched at the commit until and is not changed yet.
	selected(ctx context.Context, until uint64) (query.Found, error)
	// changed counts what the request has changed so far.
	changed(ctx context.Context) (int, error)
	// commands returns the commands for the first ones of a chunk: one for each, and at least one.
	commands(ctx context.Context, chunk []query.Selected) ([]command.Command, error)
}

// carryOut changes what matches and existed at the time of the request, until the time is over. It counts the
// events with the request's id, so a repeated request continues, and answers with the total. A record that the request
// has changed is not selected again.
func (b *bulk) carryOut(ctx context.Context) (matched, changed int, err error) {
	if !b.dryRun {
		if err := b.changer.scheduler.CheckLeader(); err != nil {
			return 0, 0, err
		}
		b.r.setForwardID() // its events are found by the id
	}
	last, err := b.changer.lastCovered(ctx, b.r)
	if err != nil {
		return 0, 0, err
	}
	if b.until == 0 || b.until > last {
		b.until = last
	}
	if changed, err = b.of.changed(ctx); err != nil {
		return 0, 0, err
	}
	found, err := b.of.selected(ctx, b.until)
	if changed > 0 && api.Is(err, api.NotFound) {
		err = nil // the function was deleted after the first time
	}
	left := found.First
	matched = changed + found.Count
	if err != nil || b.dryRun || len(left) == 0 {
		return matched, changed, err
	}
	for more := true; more; more = len(left) > 0 && time.Now().Before(lastStart(ctx)) {
		if left, err = b.changeChunk(ctx, left); err != nil {
			return 0, 0, b.r.callerError(err)
		}
	}
	changed, err = b.of.changed(ctx)
	return matched, changed, b.r.callerError(err)
}

// changeChunk changes the first ones of what is left, and returns the others. What somebody else changes at the same
// moment is left for the next request.
func (b *bulk) changeChunk(ctx context.Context, left []query.Selected) ([]query.Selected, error) {
	commands, err := b.of.commands(ctx, left[:min(bulkChunk, len(left))])
	if err != nil {
		return nil, err
	}
	did, err := b.changer.decide(ctx, b.r, scheduler.Request{Commands: commands, Until: lastStart(ctx)})
	if err != nil {
		return nil, err
	}
	if refused := did.Results[0].Err; !did.Stores() && refused != nil && api.OutcomeOf(refused) == api.NotStored { // the disk is full
		if *b.r.stored {
			return nil, nil // the answer says how many records are changed
		}
		return nil, refused
	}
	return left[len(did.Results):], nil
}
