package projection

import (
	"hash/fnv"
	"math/bits"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// RequestMemory is how long a repeated request is recognised. It counts in event time, so every
// node forgets at the same event.
const RequestMemory = 10 * time.Minute

// requestMemory maps the hashes of request ids to the commits that hold the requests' events.
// The answer to a repeated request is read from the log.
type requestMemory struct {
	queue []request           // in the order of the log
	byID  map[uint64][]uint64 // hash → sequences
	// places are the partitions that know a hash, as bits, for all partitions
	// together; bit is this one's.
	places map[uint64]uint64
	bit    uint64
}

// A partition is a bit of 64.
var _ [64 - eventlog.Partitions]struct{}

type request struct {
	Hash uint64        `cbor:"1,keyasint"`
	Seq  uint64        `cbor:"2,keyasint"`
	Time eventlog.Time `cbor:"3,keyasint"`
}

func hashRequest(id string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(id)) // a hash never refuses
	return h.Sum64()
}

// BatchOf identifies the runs that one request of a user repeats. Unlike the request's id, it is never forgotten.
func BatchOf(request, user string) uint64 { return hashRequest(request + " " + user) }

func (m *requestMemory) remember(e *eventlog.Event, seq uint64) {
	m.forget(e.Time - eventlog.Time(RequestMemory.Milliseconds()))
	if !eventlog.Remembered(e.Cause) {
		return
	}
	m.add(request{hashRequest(e.Cause), seq, e.Time})
}

func (m *requestMemory) add(r request) {
	if m.byID == nil {
		m.byID = map[uint64][]uint64{}
	}
	seqs := m.byID[r.Hash]
	if n := len(seqs); n > 0 && seqs[n-1] == r.Seq {
		return
	}
	m.byID[r.Hash] = append(seqs, r.Seq)
	m.places[r.Hash] |= m.bit
	m.queue = append(m.queue, r)
}

func (m *requestMemory) forget(before eventlog.Time) {
	n := 0
	for n < len(m.queue) && m.queue[n].Time < before {
		r := m.queue[n]
		if rest := m.byID[r.Hash][1:]; len(rest) > 0 {
			m.byID[r.Hash] = rest
		} else {
			delete(m.byID, r.Hash)
			if m.places[r.Hash] &^= m.bit; m.places[r.Hash] == 0 {
				delete(m.places, r.Hash)
			}
		}
		n++
	}
	m.queue = m.queue[n:] // what is cut off goes with the next growth
}

func (m *requestMemory) find(id string) []uint64 { return m.byID[hashRequest(id)] }

// Request lists the commits with events of requests under this id, in the order of the log, for
// any caller. Some may belong to another id with the same hash, or be older than RequestMemory.
func (s *State) Request(id string) []uint64 {
	var seqs []uint64
	for places := s.requested[hashRequest(id)]; places != 0; places &= places - 1 {
		seqs = append(seqs, s.partitions[bits.TrailingZeros64(places)].requests.find(id)...)
	}
	for _, r := range s.cluster.Requests {
		if r.Hash == hashRequest(id) {
			seqs = append(seqs, r.Seq)
		}
	}
	slices.Sort(seqs)
	return slices.Compact(seqs)
}
