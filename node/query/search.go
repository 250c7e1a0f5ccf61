package query

import (
	"context"
	"iter"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// pendingMax is how many jobs may wait for reads from the streams while a search scans further rows. One such read takes as
// long as a thousand rows.
const pendingMax = 4

const (
	// firstSearchTime ends the first request of a search for a text, so that its results show at once, and each key costs little.
	firstSearchTime = 40 * time.Millisecond
	// searchTime ends each further request. A search that its user has left costs the node no more than that.
	searchTime = 200 * time.Millisecond
	// whereTime ends a list or a count with where on a slow disk. It is longer, since many programs read only the first page.
	whereTime = time.Second
)

// search reads whole jobs for one request, and selects them by their data or by a text.
type search struct {
	// Without these three, the search selects all, without a bound.
	where api.Where
	text  *textSearch
	named func(*projection.Entry) bool // the filter name of a partial list

	isFirst  bool // the request has no cursor
	searched int  // jobs
	bytes    int
	last     projection.Cursor // of the last job searched
	stopped  bool              // at its bound, before the end of the list
}

func (rd *Reader) newSearch(ctx context.Context, by Caller, where *api.Where) (*search, error) {
	if where == nil || len(*where) == 0 {
		return &search{}, nil
	}
	if err := where.Check(); err != nil {
		return nil, err
	}
	sees, err := rd.seesContents(ctx, by)
	if err == nil && !sees { // the result would tell the data
		err = api.Errorf(api.Forbidden, "where", "data is hidden from your role: leave where out, or ask a superuser for the role auditor or editor")
	}
	return &search{where: *where}, err
}

// hit is a job that a search has selected.
type hit struct {
	job   *projection.Job
	at    projection.Cursor
	match *api.TextMatch // nil without a text

	repeatedCall string // set only for the jobs of a page
}

// pendingHit is a job that matches, or whose attempts are still being searched.
type pendingHit struct {
	id       string
	at       projection.Cursor
	searched int // jobs, up to this one
	match    *api.TextMatch
	attempts <-chan attemptsResult // nil if the job is selected already
}

// hits returns the whole jobs that match, in their order.
func (s *search) hits(ctx context.Context, v *snapshot, of ordered) iter.Seq[hit] {
	return func(yield func(hit) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		end := time.Now().Add(s.timeMax())
		atBound := false
		var queue []pendingHit

		if s.readsRows() {
			of = v.preloading(of)
		}

		for at, e := range of {
			slow := s.searched > 0 && time.Until(end) < 0
			atBound = slow || s.searched == api.WhereRecordsMax || s.bytes > api.WhereBytesMax
			if atBound {
				break
			}

			s.last = at
			if pending, possible := s.begin(ctx, v, e, at); possible {
				queue = append(queue, pending)
			}

			for len(queue) > 0 && (queue[0].attempts == nil || len(queue) == pendingMax) {
				if !s.deliver(v, queue[0], yield) {
					return
				}
				queue = queue[1:]
			}
		}

		for _, pending := range queue {
			if !s.deliver(v, pending, yield) {
				return
			}
		}
		s.stopped = atBound // only now, since the next page begins after last
	}
}

func (s *search) timeMax() time.Duration {
	switch {
	case s.text == nil && s.named == nil:
		return whereTime
	case s.isFirst:
		return firstSearchTime
	}
	return searchTime
}

func (s *search) readsRows() bool { return len(s.where) > 0 || s.text != nil }

// preloading returns the same jobs, and reads their rows in portions. These begin small, since a search may need few jobs.
func (v *snapshot) preloading(of ordered) ordered {
	const portionMax = 256 // jobs, whose rows take about a millisecond

	return func(yield func(projection.Cursor, *projection.Entry) bool) {
		var places []projection.Cursor
		var portion []projection.Entry

		flush := func() bool {
			ids := make([]string, len(portion))
			for n := range portion {
				ids[n] = portion[n].ID
			}
			v.PreloadContents(ids)

			for n := range portion {
				if !yield(places[n], &portion[n]) {
					return false
				}
			}

			places = places[:0]
			portion = portion[:0]
			return true
		}

		size := 1
		for at, e := range of {
			places = append(places, at)
			portion = append(portion, *e)
			if len(portion) < size {
				continue
			}

			if !flush() {
				return
			}
			size = min(2*size, portionMax)
		}
		flush()
	}
}

// begin searches what the store has of a job. If only the streams can tell, it starts to read them.
func (s *search) begin(ctx context.Context, v *snapshot, e *projection.Entry, at projection.Cursor) (pending pendingHit, possible bool) {
	pending = pendingHit{id: e.ID, at: at}
	if s.readsRows() || s.named != nil {
		s.searched++
		pending.searched = s.searched
	}

	possible = s.named == nil || s.named(e)
	if !possible || !s.readsRows() {
		return pending, possible
	}

	job := v.Contents(e)
	s.bytes += job.Size()

	possible = matches(s.where, job.Live.Data)
	if !possible || s.text == nil {
		return pending, possible
	}

	pending.match = s.text.inStore(v, job)
	if pending.match == nil && s.text.argument == "" && needsStreams(job) {
		pending.attempts = s.text.startInAttempts(ctx, job)
	}
	return pending, pending.match != nil || pending.attempts != nil
}

// deliver waits for the result of a job, and yields it if it matches. It reports whether the caller wants more.
func (s *search) deliver(v *snapshot, pending pendingHit, yield func(hit) bool) bool {
	if pending.attempts != nil {
		result := <-pending.attempts
		s.text.noteUnread(result)
		if result.match == nil {
			return true
		}
		pending.match = result.match
	}

	wantsMore := yield(hit{job: v.Job(pending.id), at: pending.at, match: pending.match})
	if !wantsMore {
		s.searched = pending.searched // the next page counts the later jobs
	}
	return wantsMore
}
