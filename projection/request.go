package projection

import (
	"hash/fnv"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// RequestMemory is how long a repeated request is recognised at least. It counts in event time, so every
// node forgets at the same event.
const RequestMemory = 10 * time.Minute

// generation is a period of at least RequestMemory. The state knows the requests of this one and the one before, so the
// store forgets a whole period with one deletion.
type generation struct {
	Number uint64        `cbor:"1,keyasint"`
	Began  eventlog.Time `cbor:"2,keyasint"`
}

func hashRequest(id string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(id)) // a hash never refuses
	return h.Sum64()
}

// BatchOf identifies the runs that one request of a user repeats. Unlike the request's id, it is never forgotten.
func BatchOf(request, user string) uint64 { return hashRequest(request + " " + user) }

func requestKey(generation uint64, id string) string {
	return numberKey(generation) + numberKey(hashRequest(id))
}

// rememberRequest notes the commit of an event under its request's id. The answer to a repeated request is read from there.
func (s *State) rememberRequest(e *eventlog.Event, seq uint64) {
	const length = eventlog.Time(RequestMemory / time.Millisecond)
	switch g := &s.local.Generation; {
	case e.Time > g.Began+length:
		*g = generation{g.Number + 1, e.Time}
	case e.Time < g.Began-length: // the clock was ahead
		g.Began = e.Time
	}
	if !eventlog.Remembered(e.Cause) {
		return
	}
	key := requestKey(s.local.Generation.Number, e.Cause)
	if seqs := s.requests.get(key); len(seqs) == 0 || seqs[len(seqs)-1] != seq {
		s.requests.put(key, append(seqs, seq))
	}
}

// Request lists the commits with events of requests under this id, in the order of the log, for
// any caller. Some may belong to another id with the same hash, or be older than RequestMemory.
func (s *State) Request(id string) []uint64 {
	n := s.local.Generation.Number
	return slices.Compact(slices.Concat(s.requests.get(requestKey(n-1, id)), s.requests.get(requestKey(n, id))))
}
