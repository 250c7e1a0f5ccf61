package query

import (
	"context"
	"encoding/json/v2"
	"errors"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// Each event names the commit with the previous event of its record. These chains lead to the events of a record, or of a
// kind, past all other commits. They only lead backwards, so a page may have to walk far to its first event.

const (
	// kindEventsMax and recordEventsMax bound that walk, by the events of a kind and of one record. The cache has the latter.
	kindEventsMax   = 2000
	recordEventsMax = 50_000
)

// errLongChain says that a search has added nothing to its page, and must scan the log instead.
var errLongChain = errors.New("the page is too far from the end of the chain")

// chainEnds are the last commits of the records that a search selects.
type chainEnds struct {
	record    uint64   // of the record with the filter's id; 0 if it is unknown
	kind      []uint64 // of the records of the filter's entity
	knowsKind bool
}

func (s *eventSearch) chainEndsIn(st *projection.State) (ends chainEnds) {
	if !s.filter.upkeep || st.History().LastMark().Seq == 0 { // no event of a record links to its restatements
		ends.record = lastOf(st, s.filter.id)
	}
	if ends.record != 0 {
		return ends
	}

	seqs, events, known := st.LastCommits(eventlog.Entity(s.filter.entity))
	beginsAtEnd := s.newest && !s.resumes && s.filter.to == 0
	return chainEnds{kind: seqs, knowsKind: known && (beginsAtEnd || events <= kindEventsMax)}
}

// kindChains walks the chains of all records of an entity together, the newest commit first.
type kindChains struct {
	log    eventlog.Log
	entity string
	ahead  []uint64 // Invariant: ascending, without duplicates
}

func (s *eventSearch) newKindChains(ends []uint64) *kindChains {
	return &kindChains{log: s.reader.log, entity: s.filter.entity, ahead: slices.Compact(slices.Sorted(slices.Values(ends)))}
}

// next is the commit that read will return; 0 at the end.
func (c *kindChains) next() uint64 {
	if len(c.ahead) == 0 {
		return 0
	}
	return c.ahead[len(c.ahead)-1]
}

func (c *kindChains) read(ctx context.Context) (eventlog.Message, error) {
	m, err := c.log.Get(ctx, c.next())
	if err != nil {
		return m, LogError(err)
	}
	c.ahead = c.ahead[:len(c.ahead)-1]

	raws, err := eventlog.Split(m.Body)
	if err != nil {
		return m, LogError(err)
	}

	for _, raw := range raws {
		var link struct {
			Entity string `json:"entity"`
			Prev   uint64 `json:"prev"`
			Former uint64 `json:"former"`
		}
		if err := json.Unmarshal(raw, &link); err != nil {
			return m, LogError(err)
		}

		before := max(link.Prev, link.Former)
		n, found := slices.BinarySearch(c.ahead, before)
		if link.Entity == c.entity && !found && before < m.Seq {
			c.ahead = slices.Insert(c.ahead, n, before)
		}
	}
	return m, nil
}

// ofKind reads only the commits with events of the filter's entity.
func (s *eventSearch) ofKind(ctx context.Context, ends []uint64) error {
	chains := s.newKindChains(ends)

	// The page begins behind these commits, or with the oldest of them.
	var passed []uint64
	for budget := newReadBudget(ctx); chains.next() > s.seq || !s.newest && chains.next() == s.seq; budget.spend() {
		if budget.isSpent() {
			return errLongChain
		}

		m, err := chains.read(ctx)
		if err != nil {
			return err
		}
		if m.Seq <= s.last {
			passed = append(passed, m.Seq)
		}
	}

	if !s.newest {
		slices.Reverse(passed)
		return s.takeAll(ctx, passed)
	}

	for budget := newReadBudget(ctx); chains.next() >= s.first; budget.spend() {
		s.moveTo(chains.next())
		if budget.isSpent() {
			s.stop()
			return nil
		}

		m, err := chains.read(ctx)
		if err != nil {
			return err
		}
		if full, err := s.take(ctx, m); full || err != nil {
			return err
		}
	}
	return nil
}

// life reads the commits of one record, the oldest first.
func (s *eventSearch) life(ctx context.Context, last uint64) error {
	if last >= s.begins.Seq {
		events, err := eventlog.EventsOf(ctx, s.reader.log, last, s.filter.id)
		if err != nil {
			return LogError(err)
		}
		if slices.ContainsFunc(events, func(e eventlog.Event) bool { return e.Revision > recordEventsMax }) {
			return errLongChain
		}
	}

	walking, cancel := context.WithDeadline(ctx, newReadBudget(ctx).until)
	defer cancel()

	events, seqs, err := eventlog.Life{Subject: s.filter.id, Last: last, First: s.begins.Seq}.Read(walking, s.reader.log)
	if err != nil && walking.Err() != nil {
		return errLongChain
	}
	if err != nil {
		return LogError(err)
	}
	s.whole = len(events) > 0 && events[0].Revision == 1

	shown, _ := slices.BinarySearch(seqs, s.seq) // by earlier pages
	return s.takeAll(ctx, slices.Compact(seqs[shown:]))
}

// takeAll reads some commits in ascending order, until the page ends.
func (s *eventSearch) takeAll(ctx context.Context, seqs []uint64) error {
	budget := newReadBudget(ctx)
	for _, seq := range seqs {
		s.moveTo(seq)
		if ended, err := s.takeNext(ctx, budget); ended || err != nil {
			return err
		}
	}
	return nil
}

// latest reads the commits of one record, the newest first. It ends when the page is full, so a record with many events
// costs no more than others.
func (s *eventSearch) latest(ctx context.Context, last uint64) error {
	if s.seq < last && s.seq >= s.begins.Seq {
		if _, events, err := s.eventsAt(ctx, s.seq, s.filter.id); err == nil && len(events) > 0 {
			last = s.seq // the page before ended here
		}
	}

	for budget := newReadBudget(ctx); last >= max(s.begins.Seq, 1); budget.spend() {
		if budget.isSpent() {
			if last >= s.seq {
				return errLongChain
			}

			s.moveTo(last)
			s.stop()
			return nil
		}

		m, events, err := s.eventsAt(ctx, last, s.filter.id)
		if err == nil && len(events) == 0 {
			err = eventlog.ErrDamaged
		}
		if err != nil {
			return LogError(err)
		}

		if last <= s.seq { // not one that an earlier page showed
			s.moveTo(last)
			if full, err := s.take(ctx, m); full || err != nil {
				return err
			}
		}
		last = events[0].Before()
	}

	s.whole = last == 0
	return nil
}

// eventsAt reads a commit, and its events about one entity.
func (s *eventSearch) eventsAt(ctx context.Context, seq uint64, id string) (eventlog.Message, []eventlog.Event, error) {
	m, err := s.reader.log.Get(ctx, seq)
	if err != nil {
		return m, nil, err
	}
	events, err := eventlog.DecodeOf(m.Body, id)
	return m, events, err
}
