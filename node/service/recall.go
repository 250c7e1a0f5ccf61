package service

import (
	"context"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// pastEvent is an event of an earlier request with the same id.
type pastEvent struct {
	event eventlog.Event
	seq   uint64
}

// readPast reads the events of an earlier request with the same id from the log. It ignores other
// callers, and ids that are older than RequestMemory. If the caller used the id for a different
// request, it returns a conflict.
func (ch *changer) readPast(ctx context.Context, r *request, commits ...uint64) ([]pastEvent, error) {
	var all []pastEvent
	oldest := eventlog.TimeOf(time.Now().Add(-projection.RequestMemory))
	for _, seq := range commits {
		m, kept, err := ch.reader.Commit(ctx, seq)
		if err != nil {
			return nil, err
		}
		if !kept { // it is older than RequestMemory, which each cut leaves
			continue
		}
		events, err := eventlog.DecodeCaused(m.Body, r.id)
		if err != nil {
			return nil, query.LogError(err)
		}
		for _, e := range events {
			if e.Actor == r.user && e.Time >= oldest {
				all = append(all, pastEvent{e, seq})
			}
		}
	}
	return all, r.checkReuse(all, ch.scheduler.SecretsKey())
}

// past returns the events of an earlier request with the same id, without a new decision.
func (ch *changer) past(ctx context.Context, r *request) ([]pastEvent, error) {
	commits, err := ch.commitsOf(ctx, r)
	if err != nil {
		return nil, err
	}
	return ch.readPast(ctx, r, commits...)
}

// dryRun shows the state to a request that changes nothing. Its id must not be that of another request all the same.
func (ch *changer) dryRun(ctx context.Context, r *request, see func(*projection.State)) error {
	if err := ch.reader.Read(ctx, r.caller(), see); err != nil {
		return err
	}
	_, err := ch.past(ctx, r)
	return err
}

// commitsOf returns the commits that have the id of a request.
func (ch *changer) commitsOf(ctx context.Context, r *request) ([]uint64, error) {
	if !r.once() {
		return nil, nil
	}
	return ch.scheduler.CommitsOf(ctx, r.id)
}

// lastCovered returns the last commit that a request covers: the last one in the log, or for a
// repeated request the one before its first.
func (ch *changer) lastCovered(ctx context.Context, r *request) (uint64, error) {
	commits, err := ch.commitsOf(ctx, r)
	if err != nil {
		return 0, err
	}
	for _, seq := range commits {
		if past, err := ch.readPast(ctx, r, seq); err != nil || len(past) > 0 {
			return seq - 1, err
		}
	}
	info, failure := ch.reader.Log().Info(ctx)
	if failure != nil {
		return 0, query.LogError(failure)
	}
	return info.LastSeq, nil
}

// lastAbout returns the last event of an entity. A request may change others too: a pause cancels
// runs.
func lastAbout(past []pastEvent, entity eventlog.Entity) pastEvent {
	for n := len(past) - 1; n >= 0; n-- {
		if past[n].event.Entity == entity {
			return past[n]
		}
	}
	return past[len(past)-1]
}

// once carries a request out, unless it is a repetition: then it returns the events of the first
// time as past. If only another caller has used the same id, once calls do again, with the commits
// of that caller's request as known.
func (ch *changer) once(ctx context.Context, r *request, do func(known []uint64) (scheduler.Answer, error)) (answer scheduler.Answer, past []pastEvent, err error) {
	var known []uint64
	for {
		if answer, err = do(known); err != nil {
			return answer, nil, err
		}
		before := *r.stored
		r.note(answer)
		if len(answer.Repeated) == 0 {
			return answer, nil, nil
		}
		if past, err = ch.readPast(ctx, r, answer.Repeated...); err != nil || len(past) > 0 {
			return answer, past, err
		}
		*r.stored = before
		known = answer.Repeated
	}
}
