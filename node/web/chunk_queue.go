package web

import (
	"bytes"
	"io"
	"time"
)

const (
	// chunkWaitMax is below the 5 s in which the sender of a backup expects the request for the next chunk.
	chunkWaitMax = 3 * time.Second
	// queuedChunksMax is 16 MiB, which is more than the TCP buffers between a node and its caller.
	queuedChunksMax = 64
)

// chunkQueue evens out the pace of a backup. On a slow link, TCP takes megabytes at once and then nothing for many
// seconds. Without the queue, the sender would take that pause for a dead caller.
type chunkQueue struct {
	chunks chan queuedChunk
	ended  chan struct{}
	err    error // of the failed write; read it after ended is closed
}

type queuedChunk struct {
	data    []byte
	written chan struct{}
}

// newChunkQueue returns a queue that writes until drain, or until a write fails.
func newChunkQueue(to io.Writer) *chunkQueue {
	q := &chunkQueue{chunks: make(chan queuedChunk, queuedChunksMax), ended: make(chan struct{})}
	go func() {
		defer close(q.ended)
		for chunk := range q.chunks {
			_, q.err = to.Write(chunk.data)
			if q.err != nil {
				return
			}
			close(chunk.written)
		}
	}()
	return q
}

// Write returns when data is written, or has been in the queue for chunkWaitMax.
func (q *chunkQueue) Write(data []byte) (int, error) {
	chunk := queuedChunk{data: bytes.Clone(data), written: make(chan struct{})}
	select {
	case q.chunks <- chunk:
	case <-q.ended:
		return 0, q.err
	}

	select {
	case <-chunk.written:
	case <-time.After(chunkWaitMax):
	case <-q.ended:
		return 0, q.err
	}
	return len(data), nil
}

// drain waits until all chunks are written. Call it once, after the last Write.
func (q *chunkQueue) drain() error {
	close(q.chunks)
	<-q.ended
	return q.err
}
