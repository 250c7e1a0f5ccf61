package query

import (
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// beginning is where history begins. Its Seq is 0 before the first cut. Answers end there from the cut on, though rows and
// messages go later.
type beginning struct{ projection.Mark }

func beginningOf(st *projection.State) beginning { return beginning{st.History().First} }

// beginning is as far as this node knows.
func (rd *Reader) beginning() (b beginning) {
	if rd.scheduler.Look(func(st *projection.State) { b = beginningOf(st) }) == nil { // after a defect, reads fail anyway
		rd.log.BeginAt(b.Seq)
	}
	return b
}

// shortens returns the history_since of an answer that reaches back to a time.
func (b beginning) shortens(from eventlog.Time) eventlog.Time {
	if b.Seq == 0 || from >= b.Time {
		return 0
	}
	return b.Time
}

// kept returns nil in place of a job that has ended before history.
func (b beginning) kept(job *projection.Job) *projection.Job {
	if job == nil || b.Ended(job) {
		return nil
	}
	return job
}

// gone is the error of a request for what was before.
func (b beginning) gone(field, what string) error {
	return api.BeforeHistory(field, what, b.Time, "ask for what came later")
}

// orEnded completes the message that an item or a run is unknown.
func (b beginning) orEnded(entity eventlog.Entity) string {
	if entity != eventlog.EntityItem && entity != eventlog.EntityRun {
		return ""
	}
	return command.OrEnded(b.Mark)
}

// uncut calls read until no cut has overtaken it. A purge makes the reads of a member fail that has not folded the cut yet.
func (rd *Reader) uncut(ctx context.Context, read func(beginning) error) error {
	for b := rd.beginning(); ; {
		err := read(b)
		if err == nil || api.Is(err, api.NotFound) || rd.scheduler.Read(ctx, func(*projection.State) {}) != nil {
			return err
		}
		before := b.Seq
		if b = rd.beginning(); b.Seq == before {
			return err
		}
	}
}

// Commit reads a commit. kept is false if it is before the beginning of history. The error is one for callers.
func (rd *Reader) Commit(ctx context.Context, seq uint64) (m eventlog.Message, kept bool, err error) {
	err = rd.uncut(ctx, func(b beginning) (err error) {
		if kept = seq >= b.Seq; !kept {
			return nil
		}
		if m, err = rd.log.Get(ctx, seq); err != nil {
			return LogError(err)
		}
		return nil
	})
	return m, kept, err
}

// EventsOf is Commit for the events with a subject. It uses the cache.
func (rd *Reader) EventsOf(ctx context.Context, seq uint64, subject string) (events []eventlog.Event, kept bool, err error) {
	err = rd.uncut(ctx, func(b beginning) (err error) {
		if kept = seq >= b.Seq; !kept {
			return nil
		}
		if events, err = eventlog.EventsOf(ctx, rd.log, seq, subject); err != nil {
			return LogError(err)
		}
		return nil
	})
	return events, kept, err
}
