package logging

import (
	"bytes"
	"io"
	"sync/atomic"
	"time"
)

const (
	// queueLinesMax is how many lines wait for a slow reader. A node logs fewer in an hour, and they
	// take at most a few megabytes.
	queueLinesMax = 4096
	// drainMax bounds how long Close waits for the reader.
	drainMax = time.Second
)

// Queue writes lines in its own goroutine. So the process goes on if the log collector hangs, ends or
// has no space left.
type Queue struct {
	lines chan []byte
	ended chan struct{} // closed when all lines are written
	lost  atomic.Int64  // how many lines were dropped since the last call of lost
}

// NewQueue makes a Queue that writes to w. While w hangs, lines that exceed the queue are dropped.
// When w takes lines again, the Queue calls lost with the number of dropped lines. lost may log.
func NewQueue(w io.Writer, lost func(lines int)) *Queue {
	q := &Queue{lines: make(chan []byte, queueLinesMax), ended: make(chan struct{})}
	go func() {
		defer close(q.ended)
		for line := range q.lines {
			if line == nil {
				return
			}
			_, _ = w.Write(line) // there is no other place to report it
			if n := q.lost.Swap(0); n > 0 {
				lost(int(n))
			}
		}
	}()
	return q
}

// Write takes one line. It never waits and never fails.
func (q *Queue) Write(line []byte) (int, error) {
	select {
	case q.lines <- bytes.Clone(line):
	default:
		q.lost.Add(1)
	}
	return len(line), nil
}

// Close waits until all lines are written, but at most for drainMax. Lines that come later are lost.
func (q *Queue) Close() {
	late := time.NewTimer(drainMax)
	defer late.Stop()
	select {
	case q.lines <- nil:
	case <-late.C:
		return
	}
	select {
	case <-q.ended:
	case <-late.C:
	}
}
