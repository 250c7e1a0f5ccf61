package check

import (
	"slices"
	"strings"
	"time"
)

// partitions is the number of partitions.
const partitions = 64

// Partition returns the partition of a trigger, an item, a run or a message: an FNV-1a hash of the id
// without its prefix, with both halves combined, modulo the number of partitions.
func Partition(id string) int {
	_, suffix, found := strings.Cut(id, "_")
	if !found {
		suffix = id
	}
	const offset, prime = 14695981039346656037, 1099511628211
	sum := uint64(offset)
	for n := range len(suffix) {
		sum = (sum ^ uint64(suffix[n])) * prime
	}
	return int((sum ^ sum>>32) % partitions)
}

// partitionOf returns the partition that an event must name.
func partitionOf(e *Event) int {
	switch e.Entity {
	case "node", "partitions", "cluster", "history":
		return -1
	case "item", "trigger", "run", "message":
		return Partition(e.Subject)
	}
	return 0 // that of functions, users, automations and rules
}

// AllDecidedFor judges N1 after faults. If a partition had work due by until, an
// event was written for it after from. A zero until is the time of the last event.
func (v *Verdict) AllDecidedFor(from, until time.Time) {
	if until.IsZero() {
		until = v.Last
	}
	waits := [partitions]string{}
	for id, l := range v.jobs.all {
		if l.Status == queued && !l.held() && !v.jobs.limits.everHeld[l.target] && !v.keys.mayQueue(l, v.rules) && !l.sleeps(until) && !later(l.Due, l.retry).After(until) {
			waits[l.partition] = max(waits[l.partition], id)
		}
	}
	for id, t := range v.Triggers {
		if t.Status != active || t.waits() {
			continue
		}
		if next := v.schedules.next(t); !next.IsZero() && !next.After(until) {
			waits[Partition(id)] = max(waits[Partition(id)], id)
		}
	}
	for p, id := range slices.All(waits[:]) {
		if id != "" && v.decided[p].Before(from) {
			v.fail("N1", place{v.stream.end(), id, p}, "partition %d has work due by %s (%s) and nothing was decided for it after %s, the last at %s",
				p, timeText(until), id, timeText(from), timeText(v.decided[p]))
		}
	}
}
