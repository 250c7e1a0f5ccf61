package query

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"math"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// Events answers audit.events. It returns events in the order of the log or the newest first, each with its place.
func (rd *Reader) Events(ctx context.Context, by Caller, in api.AuditEvents) (api.AuditPage, error) {
	s, err := rd.newEventSearch(ctx, by, in)
	if err != nil {
		return api.AuditPage{}, err
	}
	var ends chainEnds
	var marked bool
	var known uint64
	err = rd.Read(ctx, by, func(st *projection.State) {
		if job := st.Run(s.filter.id); job != nil {
			s.filter.id = job.ID // the events of an item's run are the item's
		}
		ends = s.chainEndsIn(st)
		known = rd.scheduler.LastSeq() // not that of the state, whose last commit may still get events
		marked = st.History().LastMark().Seq != 0
	})
	if err != nil {
		return api.AuditPage{}, err
	}

	fresh := *s
	if err := rd.uncut(ctx, func(b beginning) error {
		*s = fresh
		return s.runFrom(ctx, b, ends)
	}); err != nil {
		return api.AuditPage{}, err
	}
	if marked && !s.newest && s.answer.Next == "" && s.filter.to == 0 {
		s.answer.LastSeq = known
	}
	if in.Wait != "" && s.answer.Next == "" {
		s.answer.Next = fresh.positionAfter(max(known, s.taken), in.After)
	}
	if in.Names {
		s.answer.Names, s.answer.Titles, err = rd.namesIn(ctx, by, s.answer.Events)
	}
	return s.answer, err
}

func (rd *Reader) newEventSearch(ctx context.Context, by Caller, in api.AuditEvents) (*eventSearch, error) {
	filter, err := newEventFilter(in)
	if err != nil {
		return nil, err
	}

	works, err := rd.newWorkFilter(ctx, by, in)
	if err != nil {
		return nil, err
	}

	s := &eventSearch{
		reader: rd, filter: filter, works: works, newest: in.Newest, seq: 1,
		answer: api.AuditPage{Events: []jsontext.Value{}},
	}
	if s.newest {
		s.seq = math.MaxUint64
	}
	if s.limit, err = limitOf("limit", in.Limit, api.PageDefault, api.PageMax); err != nil {
		return nil, err
	}
	if in.After == "" {
		return s, nil
	}
	place, wrong := eventlog.ParsePlace(in.After)
	if wrong != nil {
		return nil, api.Errorf(api.Invalid, "after", "%.40q is not a position in the log: pass the place of an event, or the next of a page", in.After)
	}
	s.goOn(place, in.After)
	return s, nil
}

// namesIn returns the names of the records in events, and the titles that differ from them, by id.
func (rd *Reader) namesIn(ctx context.Context, by Caller, events []jsontext.Value) (names, titles map[string]string, _ error) {
	names = map[string]string{}
	titles = map[string]string{}

	ids := map[string]eventlog.Entity{}
	for _, event := range events {
		var e struct {
			Entity  eventlog.Entity `json:"entity"`
			Subject string          `json:"subject"`
			Data    struct {
				Function   eventlog.Ref `json:"function"`
				Automation eventlog.Ref `json:"automation"`
				Hook       string       `json:"hook"`
			} `json:"data"`
		}
		if err := json.Unmarshal(event, &e); err != nil {
			return nil, nil, LogError(err)
		}
		if eventlog.PartitionOf(e.Entity, e.Subject) != eventlog.NoPartition {
			ids[e.Subject] = e.Entity
		}
		ids[e.Data.Function.ID], ids[e.Data.Automation.ID] = eventlog.EntityFunction, eventlog.EntityAutomation
		ids[e.Data.Hook] = eventlog.EntityHook
	}
	delete(ids, "") // the references that are not set
	err := rd.Read(ctx, by, func(st *projection.State) {
		for id, entity := range ids {
			if job := st.Job(id); job != nil {
				names[id] = job.Name
				titles[id] = title.Of(job, st)
			} else if found := st.Find(entity, id); found != nil {
				names[id] = found.Header().Name
			} else if deleted := st.Deletion(entity, id); deleted.Seq != 0 {
				names[id] = deleted.Name
			}
		}
	})

	maps.DeleteFunc(titles, func(id, text string) bool { return text == names[id] })
	return names, titles, err
}
