package projection

import (
	"bytes"
	"cmp"
	"iter"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Snapshot is a fixed view of all jobs in a store, for lists and counts. A read that fails panics with a *StoreError.
// It is for one goroutine.
type Snapshot struct {
	rows                        Reader
	works, workIDs, settlements readAhead
	preloaded                   map[string][]byte // the rows of jobs, by their ids
}

// NewSnapshot reads rows that do not change.
func NewSnapshot(rows Reader) *Snapshot {
	return &Snapshot{rows: rows, works: readAhead{prefix: prefixWork}, workIDs: readAhead{prefix: prefixWorkID}, settlements: readAhead{prefix: prefixSettlement}}
}

// Seq is the sequence of the last commit in the snapshot.
func (v *Snapshot) Seq() uint64 { return readHead(v.rows).Seq }

// Hash is that of the state as of Seq: see Checkpoint.Write.
func (v *Snapshot) Hash() uint64 { return readHead(v.rows).hash() }

// History is as of Seq.
func (v *Snapshot) History() History { return readHead(v.rows).History }

// Job reads the whole record of a job. It returns nil for an unknown id.
func (v *Snapshot) Job(id string) (job *Job) {
	if encoded := v.jobRow(id); encoded != nil {
		check(decoding.Unmarshal(encoded, &job))
	}
	return job
}

// IDsWithPrefix visits the ids of the jobs that begin with a prefix.
func (v *Snapshot) IDsWithPrefix(prefix string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for key := range scan(v.rows, prefixJob+prefix, after(prefixJob+prefix)) {
			if !yield(string(key[len(prefixJob):])) {
				return
			}
		}
	}
}

// Steps visits the steps that a job has ended, in their order.
func (v *Snapshot) Steps(job *Job) iter.Seq[*Step] {
	return func(yield func(*Step) bool) {
		if job.Progress().Steps == 0 {
			return
		}

		prefix := prefixStep + job.ID + "/"
		for _, row := range scan(v.rows, prefix, after(prefix)) {
			_, encoded := splitStated(row)

			var step Step
			check(decoding.Unmarshal(encoded, &step))
			if !yield(&step) {
				return
			}
		}
	}
}

// Range is a part of a list.
type Range struct {
	Order Order
	Scope Scope
	// Statuses defaults to all. Each status has its own rows, so a scan is faster without the empty ones.
	Statuses []Status
	// From is inclusive, To exclusive. Zero means no bound.
	From, To  Cursor
	Ascending bool
}

// Scan visits the jobs in a range. It reuses the entry, but not its strings.
func (v *Snapshot) Scan(r Range) iter.Seq[*Entry] {
	if r.Statuses == nil {
		r.Statuses = []Status{Queued, Processing, Completed, Failed, Canceled}
	}
	before := func(a, b Iterator) int { return bytes.Compare(b.Key()[r.placeAt():], a.Key()[r.placeAt():]) }
	return func(yield func(*Entry) bool) {
		var opened, left []Iterator
		defer func() {
			var err error
			for _, it := range opened {
				err = cmp.Or(err, it.Close())
			}
			check(err)
		}()
		for _, status := range r.Statuses {
			it, err := r.open(v.rows, status)
			check(err)
			if opened = append(opened, it); it.Next() {
				left = append(left, it)
			}
		}
		for entry := new(Entry); len(left) > 0; {
			first := slices.MinFunc(left, before)
			if r.Ascending {
				first = slices.MaxFunc(left, before)
			}
			if entry.decode(first.Value()); !yield(entry) {
				return
			}
			if !first.Next() {
				left = slices.DeleteFunc(left, func(it Iterator) bool { return it == first })
			}
		}
	}
}

// placeAt is where the time begins in the keys of a range: see listPrefix.
func (r Range) placeAt() int { return listHeadBytes + len(r.Scope.value) }

func (r Range) open(rows Reader, status Status) (Iterator, error) {
	prefix := listPrefix(r.Order, r.Scope, status)
	from, to := prefix, after(prefix)
	if r.From != (Cursor{}) {
		from = timeKey(prefix, r.From.Time, r.From.ID)
	}
	if r.To != (Cursor{}) {
		to = max(from, timeKey(prefix, r.To.Time, r.To.ID))
	}
	return rows.Range([]byte(from), []byte(to), !r.Ascending)
}

// WithKey visits the items and runs whose key begins with a prefix, in the order of their keys. It reuses the entry.
func (v *Snapshot) WithKey(prefix string) iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		entry := new(Entry)
		for _, value := range scan(v.rows, prefixKey+prefix, after(prefixKey+prefix)) {
			if entry.decode(value); len(entry.Key) >= len(prefix) && !yield(entry) {
				return
			}
		}
	}
}

// Counts visits the groups that have jobs.
func (v *Snapshot) Counts() iter.Seq2[Group, int] {
	return func(yield func(Group, int) bool) {
		for key, value := range scan(v.rows, prefixCount, after(prefixCount)) {
			var n int
			if check(decoding.Unmarshal(value, &n)); !yield(parseGroup(string(key[len(prefixCount):])), n) {
				return
			}
		}
	}
}

// MovedSince finds the items whose RunDateTime has changed after a sequence, with the time before the first such change.
// A list by due time keeps the places of its beginning with it. Else an item that moves could come twice, or never.
// It reads only the first most changes, and reports whether these are all.
func (v *Snapshot) MovedSince(seq uint64, most int) (moved map[string]eventlog.Time, complete bool) {
	moved = map[string]eventlog.Time{}
	for key, value := range scan(v.rows, prefixMove+numberKey(seq)+"\xff", after(prefixMove)) {
		if most--; most < 0 {
			return moved, false
		}
		id := string(key[len(prefixMove)+numberBytes:])
		if _, again := moved[id]; !again {
			var from eventlog.Time
			_, value = splitStated(value)
			check(decoding.Unmarshal(value, &from))
			moved[id] = from
		}
	}
	return moved, true
}
