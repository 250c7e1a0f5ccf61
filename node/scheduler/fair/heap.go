package fair

import "container/heap"

// seated is an entry of a seatHeap.
type seated[T any] interface {
	before(T) bool
	seat() *int32 // its index plus one; 0 outside of the heap
}

// seatHeap is a heap whose entries know their place, so that moving and removing one is fast.
type seatHeap[T seated[T]] []T

func (h seatHeap[T]) Len() int           { return len(h) }
func (h seatHeap[T]) Less(a, b int) bool { return h[a].before(h[b]) }

func (h seatHeap[T]) Swap(a, b int) {
	h[a], h[b] = h[b], h[a]
	*h[a].seat(), *h[b].seat() = int32(a+1), int32(b+1)
}

// Push implements heap.Interface.
func (h *seatHeap[T]) Push(x any) {
	*h = append(*h, x.(T))
	*x.(T).seat() = int32(len(*h))
}

// Pop implements heap.Interface.
func (h *seatHeap[T]) Pop() any {
	last := len(*h) - 1
	t := (*h)[last]
	clear((*h)[last:])
	if *h = (*h)[:last]; last == 0 && cap(*h) > keptSeats {
		*h = nil
	}
	*t.seat() = 0
	return t
}

// keptSeats bounds the memory that an empty heap keeps of its last backlog.
const keptSeats = 1024

// keep puts an entry into its place, or takes it out.
func (h *seatHeap[T]) keep(t T, in bool) {
	switch seat := int(*t.seat()); {
	case in && seat == 0:
		heap.Push(h, t)
	case in:
		heap.Fix(h, seat-1)
	case seat > 0:
		heap.Remove(h, seat-1)
	}
}
