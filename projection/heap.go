package projection

import (
	"container/heap"

	"github.com/belfryhq/belfry/eventlog"
)

// timed is something that is due at a time: a queued job, or an active trigger.
type timed interface {
	due() eventlog.Time
	rank() uint64 // orders those of one time, before the id does
	id() string
	slot() *int32 // its place in the index, plus one; 0 when not in it
}

// dueHeap is a heap by due time. Its entries know their place, so removing one is fast.
type dueHeap[T timed] []T

func (d dueHeap[T]) Len() int { return len(d) }

func (d dueHeap[T]) Less(a, b int) bool {
	if x, y := d[a].due(), d[b].due(); x != y {
		return x < y
	}
	if x, y := d[a].rank(), d[b].rank(); x != y {
		return x < y
	}
	return d[a].id() < d[b].id()
}

func (d dueHeap[T]) Swap(a, b int) {
	d[a], d[b] = d[b], d[a]
	*d[a].slot(), *d[b].slot() = int32(a+1), int32(b+1)
}

// Push implements heap.Interface.
func (d *dueHeap[T]) Push(x any) {
	t := x.(T)
	*d = append(*d, t)
	*t.slot() = int32(len(*d))
}

// Pop implements heap.Interface.
func (d *dueHeap[T]) Pop() any {
	last := len(*d) - 1
	t := (*d)[last]
	clear((*d)[last:])
	*d = (*d)[:last]
	*t.slot() = 0
	return t
}

// put adds an entry, or finds its new place.
func (d *dueHeap[T]) put(t T) {
	if place := int(*t.slot()); place > 0 {
		heap.Fix(d, place-1)
		return
	}
	heap.Push(d, t)
}

func (d *dueHeap[T]) remove(t T) {
	if place := int(*t.slot()); place > 0 {
		heap.Remove(d, place-1)
	}
}

// keep has an entry in the index, or not.
func (d *dueHeap[T]) keep(t T, in bool) {
	if in {
		d.put(t)
	} else {
		d.remove(t)
	}
}

// next is the earliest time; latest for an empty heap.
func (d dueHeap[T]) next() eventlog.Time {
	if len(d) == 0 {
		return latest
	}
	return d[0].due()
}

// take takes the earliest entry out if it is due at now.
func (d *dueHeap[T]) take(now eventlog.Time) (t T, any bool) {
	if len(*d) == 0 || (*d)[0].due() > now {
		return t, false
	}
	return heap.Pop(d).(T), true
}
