package query

import (
	"context"
	"encoding/json/v2"
	"errors"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// eventSearch finds the events for one request.
type eventSearch struct {
	reader *Reader

	filter      eventFilter
	works       workFilter
	newest      bool // the newest events first
	limit       int
	after       uint64         // the last commit that the caller has seen, if it reads forward
	before      eventlog.Place // the last event that the caller has seen, if it reads backward from an event
	seq         uint64         // the commit to go on with
	index       int            // the first event of it to show, in the order of the answer
	first, last uint64         // the commits to search
	resumes     bool           // the request has a place other than 0, which is wherever history begins
	begins      beginning
	whole       bool   // the record that was asked for was created after the beginning
	taken       uint64 // the commit of the last event in the answer
	bytes       int
	answer      api.AuditPage
}

// runFrom fills the answer with what history has, and says so if the request reaches further back.
func (s *eventSearch) runFrom(ctx context.Context, b beginning, ends chainEnds) error {
	s.begins = b
	since := b.shortens(s.filter.from)
	if s.filter.to != 0 && b.shortens(s.filter.to-1) != 0 {
		return b.gone("until", "the events of that time are")
	}
	behind := !s.newest && s.seq < b.Seq
	if err := s.run(ctx, ends); err != nil || since == 0 || s.whole {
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

// run fills the answer, along chains if it can.
func (s *eventSearch) run(ctx context.Context, ends chainEnds) error {
	if err := s.checkAfter(ctx); err != nil {
		return err
	}

	if ends.record != 0 {
		read := s.life
		if s.newest {
			read = s.latest
		}
		if err := read(ctx, ends.record); !errors.Is(err, errLongChain) {
			return err
		}
	}

	if err := s.narrow(ctx); err != nil {
		return err
	}
	if ends.knowsKind && s.isInRange() {
		if err := s.ofKind(ctx, ends.kind); !errors.Is(err, errLongChain) {
			return err
		}
	}

	for budget := newReadBudget(ctx); s.isInRange(); s.advance() {
		if ended, err := s.takeNext(ctx, budget); ended || err != nil {
			return err
		}
	}
	return nil
}

func (s *eventSearch) isInRange() bool { return s.first <= s.seq && s.seq <= s.last }

// takeNext reads the commit at which the search stands, and reports whether the page has ended.
func (s *eventSearch) takeNext(ctx context.Context, budget *readBudget) (ended bool, _ error) {
	if budget.isSpent() {
		s.stop()
		return true, nil
	}
	budget.spend()

	m, err := s.reader.log.Get(ctx, s.seq)
	if err != nil {
		return true, LogError(err)
	}
	return s.take(ctx, m)
}

// moveTo skips the commits before one in the order of the answer.
func (s *eventSearch) moveTo(seq uint64) {
	if seq != s.seq {
		s.seq = seq
		s.index = 0
	}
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
func (s *eventSearch) take(ctx context.Context, m eventlog.Message) (full bool, _ error) {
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

	var portion []Event // with their indexes in the order of the answer
	for n := s.index; n < len(raws); n++ {
		var head eventHead
		if err := json.Unmarshal(raws[n], &head); err != nil {
			return true, LogError(err)
		}
		if !s.filter.matches(&head) || s.filter.leavesOutDelivery(&head, raws[n]) {
			continue
		}
		place := eventlog.Place{Seq: m.Seq, Index: n}
		if s.newest {
			place.Index = len(raws) - 1 - n
		}
		event := head.event(n)
		event.JSON = eventlog.Locate(raws[n], place)
		portion = append(portion, event)

		if len(portion) == worksPerLook { // the page may be full long before the commit ends
			if full, err := s.add(ctx, m.Seq, portion); full || err != nil {
				return true, err
			}
			portion = nil
		}
	}
	return s.add(ctx, m.Seq, portion)
}

// add delivers some events of a commit to the answer, and reports whether the page is full.
func (s *eventSearch) add(ctx context.Context, seq uint64, events []Event) (full bool, _ error) {
	events, err := s.works.deliver(ctx, seq, events)
	if err != nil {
		return true, err
	}

	for _, e := range events {
		s.bytes += len(e.JSON)
		if len(s.answer.Events) >= s.limit || s.bytes > api.PageBytesMax && len(s.answer.Events) > 0 {
			s.index = e.Index
			s.stop()
			return true, nil
		}

		s.answer.Events = append(s.answer.Events, e.JSON)
		s.taken = seq
	}
	return false, nil
}

// positionAfter returns where a follower continues if the log has no further event for it up to a commit. The position of
// its request may be later, if another node has given it.
func (s *eventSearch) positionAfter(searched uint64, requested string) string {
	if s.after > searched {
		return requested
	}
	return strconv.FormatUint(searched, 10)
}

// stop sets the place after which the next page begins. With the newest first, it counts the events of a commit from
// its end, without leading zeros.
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
