package query

import (
	"context"
	"encoding/json/v2"
	"slices"
	"strconv"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// recentMax is how many commits the waiting followers of a node share. A follower that is further behind searches the log.
const recentMax = 64

// AwaitEvents waits until a search after in.After may find an event, or until ctx ends. It returns the position after which
// to search: no event up to there matches the request.
func (rd *Reader) AwaitEvents(ctx context.Context, by Caller, in api.AuditEvents) (after string) {
	s, err := rd.newEventSearch(ctx, by, in)
	if err != nil {
		return in.After // the search reports it
	}

	after = in.After
	for seq := s.seq; ctx.Err() == nil && rd.scheduler.WaitSeq(ctx, seq) == nil; seq++ {
		if rd.scheduler.LastSeq()-seq >= recentMax {
			break
		}

		c, err := rd.recentCommit(ctx, seq)
		if err != nil || s.mayMatch(c) {
			break
		}
		after = strconv.FormatUint(seq, 10)
	}
	return after
}

// mayMatch is false only if the search would take no event of a commit.
func (s *eventSearch) mayMatch(c commitHeads) bool {
	ofAnyRecord := s.filter
	ofAnyRecord.id = ""
	matches := func(e eventHead) bool {
		isOfRecord := s.filter.id == "" || eventlog.Suffix(s.filter.id) == eventlog.Suffix(e.Subject) // also an item and its run
		return isOfRecord && ofAnyRecord.matches(&e)
	}
	if !s.works.isSet() {
		return slices.ContainsFunc(c.events, matches)
	}

	works, err := s.works.selected(c.works)
	return err != nil || slices.ContainsFunc(works, func(w endedWork) bool { return matches(c.events[w.index]) })
}

// commitHeads is what filters look at in a commit. Read-only.
type commitHeads struct {
	events []eventHead
	works  []endedWork
}

// recentCommits lets all waiting followers share one read of each new commit.
type recentCommits struct {
	mu    sync.Mutex
	slots [recentMax]struct {
		seq  uint64
		read func() (commitHeads, error)
	}
}

// recentCommit also fails if the context of the follower that came first has ended.
func (rd *Reader) recentCommit(ctx context.Context, seq uint64) (commitHeads, error) {
	rd.recent.mu.Lock()
	slot := &rd.recent.slots[seq%recentMax]
	if slot.seq != seq {
		slot.seq = seq
		slot.read = sync.OnceValues(func() (commitHeads, error) { return rd.readHeads(ctx, seq) })
	}
	read := slot.read
	rd.recent.mu.Unlock()

	return read()
}

func (rd *Reader) readHeads(ctx context.Context, seq uint64) (c commitHeads, _ error) {
	ctx, cancel := context.WithTimeout(ctx, auditTime)
	defer cancel()

	m, err := rd.log.Get(ctx, seq)
	if err != nil {
		return c, err
	}
	if err := json.Unmarshal(m.Body, &c.events); err != nil {
		return c, err
	}

	events := make([]Event, len(c.events))
	for n := range c.events {
		events[n] = c.events[n].event(n)
	}
	c.works, err = worksOf(ctx, rd.scheduler, seq, events)
	return c, err
}
