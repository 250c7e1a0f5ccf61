package query

import (
	"context"
	"slices"
	"strconv"

	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// auditSteps bounds the commits that one request reads. Its page may then be short, with a next.
const auditSteps = 5000

// eventSearch finds the events for one request.
type eventSearch struct {
	reader *Reader

	filter      eventFilter
	newest      bool // the newest events first
	limit       int
	after       uint64         // the last commit that the caller has seen, if it reads forward
	before      eventlog.Place // the last event that the caller has seen, if it reads backward from an event
	seq         uint64         // the commit to go on with
	index       int            // the first event of it to show, in the order of the answer
	first, last uint64         // the commits to search
	resumes     bool           // the request has a place other than 0, which is wherever history begins
	begins      beginning
	whole       bool // the record that was asked for was created after the beginning
	bytes       int
	answer      api.AuditPage
}

// runFrom fills the answer with what history has, and says so if the request reaches further back.
func (s *eventSearch) runFrom(ctx context.Context, b beginning, last uint64) error {
	s.begins = b
	since := b.shortens(s.filter.from)
	if s.filter.to != 0 && b.shortens(s.filter.to-1) != 0 {
		return b.gone("until", "the events of that time are")
	}
	behind := !s.newest && s.seq < b.Seq
	if err := s.run(ctx, last); err != nil || since == 0 || s.whole {
		return err
	}
	switch {
	case behind && s.resumes:
		return api.BeforeFirst(s.after, b.Seq, b.Time)
	case behind, s.newest && s.answer.Next == "":
		s.answer.HistorySince = since
	}
	return nil
}

// run fills the answer. last is the last commit of the one entity that was asked for; 0 if it is unknown, or for all.
func (s *eventSearch) run(ctx context.Context, last uint64) error {
	if err := s.checkAfter(ctx); err != nil {
		return err
	}
	switch {
	case last != 0 && s.newest:
		return s.latest(ctx, last)
	case last != 0:
		return s.life(ctx, last)
	}
	if err := s.narrow(ctx); err != nil {
		return err
	}
	for steps := 0; s.first <= s.seq && s.seq <= s.last; s.advance() {
		if steps++; steps > auditSteps {
			s.stop()
			break
		}
		m, err := s.reader.log.Get(ctx, s.seq)
		if err != nil {
			return LogError(err)
		}
		if full, err := s.take(m); full || err != nil {
			return err
		}
	}
	return nil
}

// checkAfter returns an error if the caller has seen a place beyond the end of the log. Call it after a read.
func (s *eventSearch) checkAfter(ctx context.Context) error {
	if s.after <= s.reader.scheduler.LastSeq() {
		return nil
	}
	info, err := s.reader.log.Info(ctx) // others may have seen a commit before this node did
	switch {
	case err != nil:
		return LogError(err)
	case s.after > info.LastSeq:
		return api.AfterEnd(s.after, info.LastSeq)
	}
	return nil
}

// life reads the commits of one record, the oldest first.
func (s *eventSearch) life(ctx context.Context, last uint64) error {
	events, seqs, err := eventlog.Life{Subject: s.filter.id, Last: last, First: s.begins.Seq}.Read(ctx, s.reader.log)
	if err != nil {
		return LogError(err)
	}
	s.whole = len(events) > 0 && events[0].Revision == 1
	for _, seq := range slices.Compact(seqs) {
		if seq < s.seq {
			continue // an earlier page showed it
		}
		if seq > s.seq {
			s.seq, s.index = seq, 0
		}
		m, err := s.reader.log.Get(ctx, seq)
		if err != nil {
			return LogError(err)
		}
		if full, err := s.take(m); full || err != nil {
			return err
		}
	}
	return nil
}

// latest reads the commits of one record, the newest first: each event points to the one
// before. It ends when the page is full, so a record with many events costs no more than others.
func (s *eventSearch) latest(ctx context.Context, last uint64) error {
	if s.seq < last && s.seq >= s.begins.Seq {
		if _, events, err := s.eventsAt(ctx, s.seq, s.filter.id); err == nil && len(events) > 0 {
			last = s.seq // the page before ended here
		}
	}
	for steps := 0; last >= max(s.begins.Seq, 1); steps++ {
		m, events, err := s.eventsAt(ctx, last, s.filter.id)
		if err == nil && len(events) == 0 {
			err = eventlog.ErrDamaged
		}
		if err != nil {
			return LogError(err)
		}
		if last < s.seq {
			s.seq, s.index = last, 0
		}
		if last == s.seq { // not one that an earlier page showed
			if steps >= auditSteps {
				s.stop()
				return nil
			}
			if full, err := s.take(m); full || err != nil {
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

// goOn begins the page after a place.
func (s *eventSearch) goOn(place eventlog.Place, text string) {
	s.seq, s.resumes = place.Seq, place.Seq != 0
	if !s.newest {
		s.after = place.Seq
	}
	switch {
	case place.Index == eventlog.WholeCommit:
		s.advance()
	case s.newest && text == place.String(): // not the next of a page: see stop
		s.before = place
	default:
		s.index = place.Index + 1
	}
}

// advance goes on with the next commit.
func (s *eventSearch) advance() {
	s.index = 0
	if !s.newest {
		s.seq++
	} else if s.seq > 0 {
		s.seq--
	}
}

// clocksApart is more than the clocks of two nodes may differ, in milliseconds. A leader with a wrong clock hands over.
const clocksApart = 1000

// narrow finds the commits that the time range may concern. The clocks of nodes differ, so times go back a little from
// one commit to the next, and it includes some more at both ends.
func (s *eventSearch) narrow(ctx context.Context) error {
	s.first, s.last = max(s.begins.Seq, 1), s.reader.scheduler.LastSeq()
	var err error
	if s.filter.from != 0 {
		if s.first, err = s.firstSince(ctx, s.filter.from-clocksApart, s.last); err != nil {
			return err
		}
	}
	if s.filter.to != 0 {
		end, err := s.firstSince(ctx, s.filter.to+clocksApart, s.last)
		if err != nil {
			return err
		}
		s.last = min(s.last, end)
	}
	if !s.newest && s.seq < s.first {
		s.seq, s.index = s.first, 0
	}
	if s.newest && s.seq > s.last {
		s.seq, s.index = s.last, 0
	}
	return nil
}

// firstSince finds the first commit with events since a time by binary search, up to the last commit. It
// returns the sequence after that if there is none.
func (s *eventSearch) firstSince(ctx context.Context, from eventlog.Time, last uint64) (uint64, error) {
	low, high := s.first, last+1
	for low < high {
		middle := low + (high-low)/2
		m, err := s.reader.log.Get(ctx, middle)
		if err != nil {
			return 0, LogError(err)
		}
		events, err := eventlog.Decode(m.Body)
		if err != nil {
			return 0, LogError(err)
		}
		if len(events) == 0 || events[len(events)-1].Time < from {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, nil
}

// take adds the matching events of a commit, and reports whether the page is full.
func (s *eventSearch) take(m eventlog.Message) (full bool, _ error) {
	raws, err := eventlog.Split(m.Body)
	if err != nil {
		return true, LogError(err)
	}
	if s.newest {
		slices.Reverse(raws)
	}
	if m.Seq == s.before.Seq {
		s.index = max(0, len(raws)-s.before.Index)
	}
	for n := s.index; n < len(raws); n++ {
		var head eventHead
		if err := json.Unmarshal(raws[n], &head); err != nil {
			return true, LogError(err)
		}
		if !s.filter.matches(&head) {
			continue
		}
		place := eventlog.Place{Seq: m.Seq, Index: n}
		if s.newest {
			place.Index = len(raws) - 1 - n
		}
		event := eventlog.Locate(raws[n], place)
		if s.bytes += len(event); len(s.answer.Events) >= s.limit || s.bytes > api.PageBytesMax && len(s.answer.Events) > 0 {
			s.index = n
			s.stop()
			return true, nil
		}
		s.answer.Events = append(s.answer.Events, event)
	}
	return false, nil
}

// stop sets the place after which the next page begins. With the newest first, it counts the events of a commit from
// its end, without leading zeros: nodes of older releases, which may get the next request, read it so.
func (s *eventSearch) stop() {
	next := eventlog.Place{Seq: s.seq - 1, Index: eventlog.WholeCommit}
	switch {
	case s.index > 0 && s.newest:
		s.answer.Next = strconv.FormatUint(s.seq, 10) + "." + strconv.Itoa(s.index-1)
		return
	case s.index > 0:
		next = eventlog.Place{Seq: s.seq, Index: s.index - 1}
	case s.newest:
		next.Seq = s.seq + 1
	}
	s.answer.Next = next.String()
}
