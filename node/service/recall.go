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
func (ch *changer) readPast(ctx context.Context, r *request, answer scheduler.Answer) ([]pastEvent, error) {
	var all []pastEvent
	oldest := eventlog.TimeOf(time.Now().Add(-projection.RequestMemory))
	for _, seq := range answer.Repeated {
		m, err := ch.reader.Log().Get(ctx, seq)
		if err != nil {
			return nil, query.LogError(err)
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
	return all, r.checkReuse(all)
}

// past returns the events of an earlier request with the same id, without a new decision.
func (ch *changer) past(ctx context.Context, r *request) ([]pastEvent, error) {
	if !r.once() {
		return nil, nil
	}
	var known scheduler.Answer
	err := ch.scheduler.Read(ctx, func(st *projection.State) { known.Repeated = st.Request(r.id) })
	if err != nil {
		return nil, err
	}
	return ch.readPast(ctx, r, known)
}

// firstPast returns the first commit of an earlier request with the same id; 0 if there is none.
func (ch *changer) firstPast(ctx context.Context, r *request) (uint64, error) {
	if !r.once() {
		return 0, nil
	}
	var commits []uint64
	err := ch.scheduler.Read(ctx, func(st *projection.State) { commits = st.Request(r.id) })
	for _, seq := range commits {
		past, err := ch.readPast(ctx, r, scheduler.Answer{Repeated: []uint64{seq}})
		if err != nil || len(past) > 0 {
			return seq, err
		}
	}
	return 0, err
}

// lastCovered returns the last commit that a request covers: the last one in the log, or for a
// repeated request the one before its first.
func (ch *changer) lastCovered(ctx context.Context, r *request) (uint64, error) {
	first, err := ch.firstPast(ctx, r)
	if first != 0 || err != nil {
		return first - 1, err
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
		if past, err = ch.readPast(ctx, r, answer); err != nil || len(past) > 0 {
			return answer, past, err
		}
		*r.stored = before
		known = answer.Repeated
	}
}
