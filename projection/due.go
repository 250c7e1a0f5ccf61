package projection

import (
	"cmp"
	"encoding/binary"
	"iter"
	"math"
	"strings"
	"unique"

	"github.com/belfryhq/belfry/eventlog"
)

// Due is a queued job in the due index. It is small, since memory has one for each job of a backlog.
type Due struct {
	ID, Target string
	At         eventlog.Time
	For        eventlog.Time // its scheduled_for: a retry or a resumed run is due later, and keeps its place by this
	// Holder and Seat belong to the caller of TakeDue.
	Holder   Holder
	Seat     int32
	Priority int32
	Request  uint32 // see Job.Request
	// StartsCalls says that the job is due for its calls to be created, and not for an attempt.
	StartsCalls bool
	NeedsSteps  bool // its own, or kept ones
	OfTrigger   bool
	Draft       bool // see LiveJob.Draft
	// Stale says that the job has had an event since. If it is still queued, the index has a new entry for it.
	Stale bool

	skippable bool    // see Job.skippable
	mayQueue  bool    // see Job.mayQueue
	hold      uint32  // the low bits of LiveJob.ArrivedInHold, which tell holds apart and keep a Due at 128 bytes
	arrival   uint64  // see Job.Arrival
	names     string  // "rule/pool": one string keeps a Due at 128 bytes
	expiry    *expiry // nil for most
	place     int32   // in the heap, plus one; 0 when not in it

	retries, irregular, follows bool // see QueueClass
}

// Holder keeps entries that TakeDue has returned. Evolve tells it when one becomes stale, so that its counts are exact.
type Holder interface{ Drop(*Due) }

func dueOf(job *Job) *Due {
	return &Due{
		ID: job.ID, Target: job.Target, At: job.Live.Due, For: job.RunDateTime, Priority: int32(job.Live.Priority),
		StartsCalls: job.HasCallsToStart(), NeedsSteps: job.HasSteps() || job.Progress().Steps > 0, OfTrigger: job.Kind == KindTrigger,
		skippable: job.skippable(), names: dueNames(job), expiry: expiryOf(job.ID, job.Expires()),
		Request: job.Request, mayQueue: job.mayQueue(), follows: job.Follows, arrival: job.Arrival,
		hold: uint32(job.Live.ArrivedInHold), Draft: job.Live.Draft != nil, retries: job.WaitsForRetry(), irregular: job.isIrregular(),
	}
}

func dueNames(job *Job) string {
	if job.Live.Pool == "" {
		return job.holdingRule()
	}
	return unique.Make(job.holdingRule() + "/" + job.Live.Pool).Value()
}

// rule is the rule that may hold the job.
func (d *Due) rule() string {
	rule, _, _ := strings.Cut(d.names, "/")
	return rule
}

// Pool is the job's own pool, or "" if it has that of its function.
func (d *Due) Pool() string {
	_, pool, _ := strings.Cut(d.names, "/")
	return pool
}

// Compare orders the jobs of one line: the highest priority first, then the oldest, then the first to arrive.
func (d *Due) Compare(other *Due) int {
	switch {
	case d.Priority != other.Priority:
		return cmp.Compare(other.Priority, d.Priority)
	case d.For != other.For:
		return cmp.Compare(d.For, other.For)
	case d.arrival != other.arrival:
		return cmp.Compare(d.arrival, other.arrival)
	}
	return strings.Compare(d.ID, other.ID)
}

func (d *Due) due() eventlog.Time { return d.At }
func (d *Due) id() string         { return d.ID }
func (d *Due) slot() *int32       { return &d.place }
func (d *Due) rank() uint64       { return d.arrival }

// key has the arrival, because claims may begin while LoadDue has read only a part of a backlog.
func (d *Due) key() string { return timeKey(prefixDue, d.At, numberKey(d.arrival)) + d.ID }

func (d *Due) row() indexRow {
	head, expires := []byte{bits(d.StartsCalls, d.skippable, d.NeedsSteps, d.OfTrigger, d.mayQueue, d.Draft, d.follows)}, eventlog.Time(0)
	if d.expiry != nil {
		expires = d.expiry.at
	}
	for _, n := range [...]int64{int64(d.Priority), int64(d.At - d.For), int64(expires), int64(d.Request), int64(d.hold), int64(bits(d.retries, d.irregular))} {
		head = binary.AppendVarint(head, n)
	}
	return indexRow{d.key(), string(head) + d.Target + "/" + d.names}
}

// parseDue is the inverse of Due.row.
func parseDue(key, value []byte) *Due {
	const arrivalAt = len(prefixDue) + numberBytes
	at, flags, rest := parseTimeKey(key[len(prefixDue):arrivalAt]), value[0], value[1:]
	number := func() int64 {
		n, size := binary.Varint(rest)
		rest = rest[size:]
		return n
	}
	d := &Due{ID: string(key[arrivalAt+numberBytes:]), At: at.Time, StartsCalls: bit(flags, 0), skippable: bit(flags, 1), NeedsSteps: bit(flags, 2), OfTrigger: bit(flags, 3)}
	d.Priority, d.For, d.expiry = int32(number()), d.At-eventlog.Time(number()), expiryOf(d.ID, eventlog.Time(number()))
	d.Request = uint32(number())
	d.mayQueue = bit(flags, 4)
	d.Draft = bit(flags, 5)
	d.follows = bit(flags, 6)
	d.arrival = binary.BigEndian.Uint64(key[arrivalAt:])
	d.hold = uint32(number())
	flags = byte(number())
	d.retries = bit(flags, 0)
	d.irregular = bit(flags, 1)
	d.Target, d.names, _ = strings.Cut(unique.Make(string(rest)).Value(), "/") // a backlog shares these texts
	return d
}

// dueIndex knows which jobs are due next. Memory has those that are due soon or not saved yet, the store has all others.
type dueIndex struct {
	byID map[string]*Due
	// byClass has the same jobs as byID.
	byClass map[QueueClass]*dueList
	// heap and ripe have those of byID that TakeDue has not returned. ripe also has stale ones: see ripen.
	heap     dueHeap[*Due]
	ripe     []*Due
	streak   int              // how many in a row TakeDue has found in the heap
	expiries dueHeap[*expiry] // of byID
	// Invariant: each queued job whose index row sorts before loaded is in byID.
	loaded string
	// Invariant: no queued job that byID lacks is due before stored.
	stored eventlog.Time
}

const (
	// dueAhead is how long before its time memory has a job at least, in milliseconds. LoadDue reads twice as far.
	dueAhead eventlog.Time = 30_000
	// earliest and latest bound all times.
	earliest, latest eventlog.Time = math.MinInt64 / 2, math.MaxInt64
)

// keep notes a job after a change.
func (x *dueIndex) keep(job *Job) {
	if old := x.byID[job.ID]; old != nil {
		x.drop(old)
	}
	if job.Status == Queued {
		x.add(dueOf(job))
	}
}

func (x *dueIndex) add(d *Due) {
	x.byID[d.ID] = d
	x.addToClass(d)
	x.heap.put(d)
	if d.expiry != nil {
		x.expiries.put(d.expiry)
	}
}

func (x *dueIndex) drop(d *Due) {
	d.Stale = true
	x.heap.remove(d)
	delete(x.byID, d.ID)
	x.removeFromClass(d)
	if d.expiry != nil {
		x.expiries.remove(d.expiry)
	}
	if d.Holder != nil {
		d.Holder.Drop(d)
	}
}

// ripen moves all entries that are due out of the heap, in one pass and in no order. For a large backlog, that is many
// times as fast as taking one after the other.
func (x *dueIndex) ripen(now eventlog.Time) {
	var later dueHeap[*Due]
	for _, d := range x.heap {
		if d.place = 0; d.At <= now {
			x.ripe = append(x.ripe, d)
		} else {
			later.put(d)
		}
	}
	x.heap, x.streak = later, 0
}

// release leaves a saved job to the store, unless it is due soon.
func (x *dueIndex) release(id string) {
	if d := x.byID[id]; d != nil && d.place > 0 && d.key() >= x.loaded {
		x.drop(d)
		x.stored = min(x.stored, d.At)
	}
}

// storedDue visits the index rows that are not loaded, the earliest first. missing is false if memory knows better.
func (s *State) storedDue() iter.Seq2[*Due, bool] {
	return func(yield func(d *Due, missing bool) bool) {
		for key, value := range scan(s.backing.rows, s.due.loaded, after(prefixDue)) {
			d := parseDue(key, value)
			newer := s.jobs.cached(d.ID)
			if !yield(d, s.due.byID[d.ID] == nil && (newer == nil || newer.exists && newer.value.Status == Queued)) {
				return
			}
		}
	}
}

// LoadDue reads from the store at most limit jobs that are due soon. It returns true while memory lacks some that are due
// now: TakeDue would skip those.
func (s *State) LoadDue(now eventlog.Time, limit int) (behind bool) {
	x, until := &s.due, now+2*dueAhead
	if x.stored > now+dueAhead {
		return false
	}
	loaded, stored := timeKey(prefixDue, until+1, ""), latest
	for d, missing := range s.storedDue() {
		if limit--; limit < 0 || d.At > until {
			loaded, stored = min(loaded, d.key()), d.At
			break
		}
		if missing {
			x.add(d)
		}
	}
	x.loaded, x.stored = max(x.loaded, loaded), stored
	return stored <= now
}

// NextLoad is when LoadDue has work; false if the store has no further queued jobs.
func (s *State) NextLoad() (at eventlog.Time, any bool) {
	return s.due.stored - dueAhead, s.due.stored != latest
}

// NextDue is when TakeDue, TakeOccurrence or TakeExpired has the next thing; false if memory has nothing for them. It
// ignores what they have returned, until that has a new event.
func (s *State) NextDue() (at eventlog.Time, any bool) {
	at = min(s.due.heap.next(), s.schedules.next(), s.due.expiries.next())
	if len(s.due.ripe) > 0 {
		at = min(at, s.due.ripe[0].At)
	}
	if at == latest {
		return 0, false
	}
	return at, true
}

// TakeDue removes a job that is due at now from the due index, or returns nil. The job stays Queued, and the caller must
// claim it. The earliest comes first, unless thousands are due.
func (s *State) TakeDue(now eventlog.Time) *Due {
	const streakMin, heapShare = 1000, 32 // so that a pass over the heap costs about as much as the streak before it
	x := &s.due
	if x.streak > streakMin+len(x.heap)/heapShare {
		x.ripen(now)
	}
	for len(x.ripe) > 0 {
		d := x.ripe[0]
		if x.ripe[0], x.ripe = nil, x.ripe[1:]; len(x.ripe) == 0 {
			x.ripe = nil
		}
		if !d.Stale && d.At <= now {
			return d
		}
		s.PutBack(d) // if the clock went back
	}
	d, any := x.heap.take(now)
	if x.streak++; !any {
		x.streak = 0
	}
	return d
}

// PutBack returns a job of TakeDue to the index, unless its entry is stale.
func (s *State) PutBack(d *Due) {
	if !d.Stale {
		s.due.heap.put(d)
	}
}

// TakeOccurrence removes the trigger with the earliest occurrence that is due at now from the
// index; nil if there is none. The caller must decide the occurrence.
func (s *State) TakeOccurrence(now eventlog.Time) *Trigger {
	t, _ := s.schedules.take(now)
	return t
}
