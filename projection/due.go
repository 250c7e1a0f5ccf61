package projection

import (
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
	Priority   int
	// StartsCalls says that the job is due for its calls to be created, and not for an attempt.
	StartsCalls bool
	NeedsSteps  bool // its own, or kept ones
	// Stale says that the job has had an event since. If it is still queued, the index has a new entry for it.
	Stale bool

	skippable bool   // see Job.skippable
	rule      string // which may hold it
	place     int    // in the heap, plus one; 0 when not in it
}

func dueOf(job *Job) *Due {
	return &Due{
		ID: job.ID, Target: job.Target, At: job.Live.Due, Priority: job.Live.Priority,
		StartsCalls: job.HasCallsToStart(), NeedsSteps: job.HasSteps() || job.Progress().Steps > 0, skippable: job.skippable(), rule: job.holdingRule(),
	}
}

func (d *Due) due() eventlog.Time { return d.At }
func (d *Due) id() string         { return d.ID }
func (d *Due) slot() *int         { return &d.place }
func (d *Due) key() string        { return timeKey(prefixDue, d.At, d.ID) }

func (d *Due) row() indexRow {
	head := binary.AppendVarint([]byte{bits(d.StartsCalls, d.skippable, d.NeedsSteps)}, int64(d.Priority))
	return indexRow{d.key(), string(head) + d.Target + "/" + d.rule}
}

// parseDue is the inverse of Due.row.
func parseDue(key, value []byte) *Due {
	at := parseTimeKey(key[len(prefixDue):])
	priority, size := binary.Varint(value[1:])
	d := &Due{ID: at.ID, At: at.Time, Priority: int(priority), StartsCalls: bit(value[0], 0), skippable: bit(value[0], 1), NeedsSteps: bit(value[0], 2)}
	d.Target, d.rule, _ = strings.Cut(unique.Make(string(value[1+size:])).Value(), "/") // a backlog shares these texts
	return d
}

// dueIndex knows which jobs are due next. Memory has those that are due soon or not saved yet, the store has all others.
type dueIndex struct {
	byID map[string]*Due
	heap dueHeap[*Due] // those of byID that TakeDue has not returned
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
	x.heap.put(d)
}

func (x *dueIndex) drop(d *Due) {
	d.Stale = true
	x.heap.remove(d)
	delete(x.byID, d.ID)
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
			newer := s.jobs.byKey[d.ID]
			if !yield(d, s.due.byID[d.ID] == nil && (newer == nil || newer.value.Status == Queued)) {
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

// NextDue is the earliest due time of a loaded job or an undecided occurrence; false if there
// is none. It ignores what TakeDue or TakeOccurrence returned, until that has a new event.
func (s *State) NextDue() (at eventlog.Time, any bool) {
	if len(s.due.heap) > 0 {
		at, any = s.due.heap[0].At, true
	}
	if len(s.schedules) > 0 && (!any || s.schedules[0].NextRun < at) {
		at, any = s.schedules[0].NextRun, true
	}
	return at, any
}

// TakeDue removes the earliest job that is due at now from the due index, or returns nil.
// The job stays Queued, and the caller must claim it.
func (s *State) TakeDue(now eventlog.Time) *Due {
	d, _ := s.due.heap.take(now)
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
