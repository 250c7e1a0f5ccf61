package projection

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Lasting is the former name of Progress.
//
// Deprecated: use Progress.
type Lasting = Progress

// Lasts is the former name of HasSteps.
//
// Deprecated: use HasSteps.
func (job *Job) Lasts() bool { return job.HasSteps() }

// Next is the former name of FunctionOf.
//
// Deprecated: use FunctionOf.
func (s *State) Next(job *Job) *Function { return s.FunctionOf(job) }

// Hears is the former name of Subscribes.
//
// Deprecated: use Subscribes.
func (r *Rule) Hears(subject string) bool { return r.Subscribes(subject) }

// Held is the former name of WaitsForRule.
//
// Deprecated: use WaitsForRule.
func (s *State) Held(job *Job) bool { return s.WaitsForRule(job) }

// Highest is the last commit that any part of the state has folded.
//
// Deprecated: use Seq.
func (s *State) Highest() uint64 { return max(s.seq, s.cluster.Seq) }

// OpenRuns lists the ids of the runs that have not ended, in order. A copy of a trigger has none.
//
// Deprecated: use State.OpenRuns.
func (t *Trigger) OpenRuns() []string {
	if t.open == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(t.open.byOwner[t.ID]))
}

const pendingBit = 1 << 63

// Pending returns a placeholder for the sequence of a writer's n-th commit. It differs from all real sequences.
//
// Deprecated: a writer knows the sequence of a commit before it is stored. Pass that to Evolve.
func Pending(n uint64) uint64 { return n | pendingBit }

// IsPending is the inverse of Pending.
//
// Deprecated: the state of a node has only real sequences.
func IsPending(seq uint64) (n uint64, pending bool) { return seq &^ pendingBit, seq&pendingBit != 0 }

// encodedCluster is a Cluster in the format of release d5bd543.
type encodedCluster struct {
	Folded uint64 `cbor:"1,keyasint"`
	Cluster
}

// EncodeCluster encodes the state of the nodes. Equal states have equal bytes.
//
// Deprecated: use Checkpoint, which saves the whole state.
func (s *State) EncodeCluster() ([]byte, error) {
	return encoding.Marshal(encodedCluster{Folded: s.cluster.Seq, Cluster: s.cluster})
}

// LoadCluster is the inverse of EncodeCluster.
//
// Deprecated: use Open, which reads the whole state.
func (s *State) LoadCluster(encoded []byte) error {
	var from encodedCluster
	if err := decoding.Unmarshal(encoded, &from); err != nil {
		return fmt.Errorf("cluster: %w", err)
	}

	s.cluster = from.Cluster
	s.cluster.Seq = from.Folded
	return nil
}

// Waiting calls f for each queued job that TakeDue has not returned, in no order.
//
// Deprecated: use Snapshot.Scan with the status Queued.
func (s *State) Waiting(f func(*Job)) {
	for _, d := range slices.Concat(s.due.ripe, []*Due(s.due.heap)) {
		if !d.Stale {
			f(s.jobs.peek(d.ID))
		}
	}

	for d, missing := range s.storedDue() {
		if missing {
			f(s.jobs.peek(d.ID))
		}
	}
}

// DuePlace returns the place that an item had in the order of due times when the log ended at seq, or with which it was
// created later. Open items come first, the soonest at the top. Ended items follow, the latest at the top.
// known is false if retention may have pruned a change of the place.
//
// Deprecated: use ItemsByDue and Snapshot.MovedSince.
func (s *State) DuePlace(job *Job, seq uint64) (at Cursor, known bool) {
	const afterAllTimes eventlog.Time = 1 << 52

	switch {
	case job.Seq > seq: // it was open then
		return Cursor{s.dueTimeAt(job, seq), job.ID}, seq+1 >= s.history.First.Seq || job.Revision == 1
	case job.Status.Final():
		return Cursor{afterAllTimes - job.RunDateTime, job.ID}, true
	}
	return Cursor{job.RunDateTime, job.ID}, true
}

// dueTimeAt returns the time that an item had before its first move after seq.
func (s *State) dueTimeAt(job *Job, seq uint64) eventlog.Time {
	from := numberKey(seq + 1)
	var moves []string
	collect := func(key string) {
		if key >= from && key[numberBytes:] == job.ID {
			moves = append(moves, key)
		}
	}

	for key := range s.moves.inMemory() {
		collect(key)
	}
	for key := range scan(s.backing.rows, prefixMove+from, prefixMove+numberKey(job.Seq+1)) {
		collect(string(key[len(prefixMove):]))
	}

	if len(moves) == 0 {
		return job.RunDateTime
	}
	return s.moves.peek(slices.Min(moves))
}

// ScanItems returns copies of at most limit matching items that are older than c, newest first. It calls match for at most
// steps items. A zero c begins at the newest. done says that the oldest was reached. Each call sorts the jobs in memory.
//
// Deprecated: use Snapshot.Scan with ItemsByCreation.
func (s *State) ScanItems(c Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	return s.scanJobs(ItemsByCreation, c, steps, limit, match)
}

// ScanItemsWithKey is ScanItems over the items whose key begins with a prefix.
//
// Deprecated: use Snapshot.WithKey.
func (s *State) ScanItemsWithKey(prefix string, c Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	return s.ScanItems(c, steps, limit, func(job *Job) bool { return strings.HasPrefix(job.Key, prefix) && match(job) })
}

// ScanRuns is ScanItems over runs, by Job.RunSince.
//
// Deprecated: use Snapshot.Scan with RunsByStart.
func (s *State) ScanRuns(c Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	return s.scanJobs(RunsByStart, c, steps, limit, match)
}

func (s *State) scanJobs(order Order, before Cursor, steps, limit int, match func(*Job) bool) (found []Job, next Cursor, done bool) {
	places := slices.Concat(s.placesInMemory(order, before), s.placesInStore(order, before, steps))
	slices.SortFunc(places, func(a, b Cursor) int { return b.Compare(a) })

	for n, place := range places {
		if n >= steps || len(found) >= limit {
			return found, next, false
		}

		next = place
		job := s.jobs.peek(place.ID)
		if match(job) {
			found = append(found, job.Copy())
		}
	}
	return found, next, true
}

func (s *State) placesInMemory(order Order, before Cursor) (places []Cursor) {
	for _, job := range s.jobs.inMemory() {
		listed := job.Kind == KindItem
		if order == RunsByStart {
			listed = job.RunSince() != 0
		}

		place := order.Place(job)
		if listed && (before == Cursor{} || place.Compare(before) < 0) {
			places = append(places, place)
		}
	}
	return places
}

// placesInStore returns the newest jobs that are not in memory. One more than steps shows that a scan is not done.
func (s *State) placesInStore(order Order, before Cursor, steps int) (places []Cursor) {
	if s.backing.rows == nil {
		return nil
	}

	for entry := range NewSnapshot(s.backing.rows).Scan(Range{Order: order, To: before}) {
		if s.jobs.cached(entry.ID) == nil {
			places = append(places, order.Place(&entry.Job))
		}
		if len(places) > steps {
			break
		}
	}
	return places
}
