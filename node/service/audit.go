package service

import (
	"context"
	"math"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// audit carries out audit.events and audit.at.
type audit struct {
	reader    *reader
	scheduler *scheduler.Scheduler
	log       eventlog.Log
}

func (h *audit) verbs() map[string]verb {
	return map[string]verb{"events": decoded(h.reader, h.events), "at": decoded(h.reader, h.at)}
}

// events returns events in the order of the log or the newest first, each with its place.
func (h *audit) events(ctx context.Context, r *request, in api.AuditEvents) (any, error) {
	s, err := h.newSearch(in)
	if err != nil {
		return nil, err
	}
	last := uint64(0) // the commit with the last event of the one entity asked for
	_, err = h.reader.read(ctx, r, func(st *projection.State) {
		if job := st.Run(s.filter.id); job != nil {
			s.filter.id = job.ID // the events of an item's run are the item's
		}
		last = lastOf(st, s.filter.id)
	})
	if err != nil {
		return nil, err
	}
	if err := s.run(ctx, last); err != nil {
		return nil, err
	}
	if in.Names {
		s.answer.Names, err = h.namesIn(ctx, r, s.answer.Events)
	}
	return s.answer, err
}

func (h *audit) newSearch(in api.AuditEvents) (*eventSearch, error) {
	filter, err := newEventFilter(in)
	if err != nil {
		return nil, err
	}
	s := &eventSearch{
		scheduler: h.scheduler, log: h.log, filter: filter, newest: in.Newest, limit: api.PageDefault, seq: 1,
		answer: api.AuditPage{Events: []jsontext.Value{}},
	}
	if s.newest {
		s.seq = math.MaxUint64
	}
	if in.Limit != nil {
		if s.limit = *in.Limit; s.limit < 1 || s.limit > api.PageMax {
			return nil, api.Errorf(api.Invalid, "limit", "%d is out of range: use 1 to %d", s.limit, api.PageMax)
		}
	}
	if in.After == "" {
		return s, nil
	}
	place, wrong := eventlog.ParsePlace(in.After)
	if wrong != nil {
		return nil, api.Errorf(api.Invalid, "after", "%.40q is not a place in the log: pass the place of an event, or the next of a page", in.After)
	}
	s.goOn(place, in.After)
	return s, nil
}
