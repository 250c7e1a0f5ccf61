package exec

import (
	"context"
	"strconv"
	"sync/atomic"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/wire"
)

// checkpointsPerGeneration bounds what a reader scans, and how long the lines of ended attempts stay in checkpoints. The first
// checkpoint of a generation repeats all held lines, so a smaller number writes more.
const checkpointsPerGeneration = 12

// checkpoints saves the held lines of all attempts together, so that the number of writes does not grow with the attempts.
//
// A generation is a subject of the log stream. Its first checkpoint has all held lines, and replaces the subject's messages.
// The later ones add what has changed. Two generations take turns: a checkpoint may need several messages, and a crash
// between them leaves the other generation whole.
//
// After a restore, two other subjects take turns. The earlier ones hold the backup's lines of attempts that the executor has
// forgotten.
type checkpoints struct {
	outputs     *heldOutputs
	incarnation string
	restores    func() int
	written     atomic.Int64
	writing     chan struct{} // has a value while lines are read for a checkpoint, or on their way
}

// run writes a checkpoint soon after a change, and then pauses, until ctx ends.
func (c *checkpoints) run(ctx context.Context) {
	for {
		select {
		case <-c.outputs.unsaved:
		case <-ctx.Done():
			return
		}

		sleep(ctx, liveEvery) // most attempts end earlier, and need no checkpoint
		if c.write(ctx) {
			sleep(ctx, wire.CheckpointEvery-liveEvery)
		}
	}
}

// write stores a checkpoint, and reports whether there was anything to store.
func (c *checkpoints) write(ctx context.Context) bool {
	c.writing <- struct{}{}
	defer func() { <-c.writing }()

	number := int(c.written.Load())
	first := number%checkpointsPerGeneration == 0
	subject := c.subject(number / checkpointsPerGeneration)

	messages := 0
	var message []byte
	send := func() {
		message[0] = '['
		_, _ = c.outputs.stream.store(ctx, subject, append(message, ']'), first && messages == 0) // fails only if ctx has ended
		messages++
		message = nil
	}

	for _, h := range c.outputs.list() {
		entry := h.checkpoint(first)
		if entry == nil {
			continue
		}
		if len(message) > 0 && len(message)+len(entry) > chunkBytesMax {
			send()
		}
		message = append(message, ',')
		message = append(message, entry...)
	}
	if len(message) > 0 {
		send()
	}

	if messages > 0 {
		c.written.Add(1)
	}
	return messages > 0
}

// barrier returns when no earlier checkpoint or chunk is on its way. It stores an empty checkpoint, since the log stream keeps
// the order of a connection's messages, and returns its sequence. A settled stream needs none. The only error is that of ctx.
func (c *checkpoints) barrier(ctx context.Context) (uint64, error) {
	c.writing <- struct{}{}
	defer func() { <-c.writing }()

	stream := c.outputs.stream
	if stream.isSettled() {
		return 0, nil
	}
	return stream.store(ctx, c.subject(0), encode(nil), false)
}

// clear empties the checkpoints of an incarnation that ends. If that fails, they expire like any output.
func (c *checkpoints) clear() {
	if c.written.Load() == 0 {
		return
	}
	for generation := range 2 {
		_ = c.outputs.conn.bus.PublishMsg(&nats.Msg{Subject: c.subject(generation), Header: replacing(), Data: encode(nil)})
	}
}

func (c *checkpoints) subject(generation int) string {
	conn := c.outputs.conn
	return conn.prefix.CheckpointSubject(conn.name, c.incarnation, strconv.Itoa(2*c.restores()+generation%2))
}

// checkpoint returns the JSON of what has changed since the last call, or nil. With whole, it has all held lines.
func (h *heldOutput) checkpoint(whole bool) []byte {
	h.out.mu.Lock()
	from := h.checkpointed
	version := h.version
	h.out.mu.Unlock()
	if whole {
		from = position{}
	}
	if from.version == version {
		return nil
	}

	held, reached := h.read(from.line)
	if held.Version == 0 {
		return nil
	}
	if held.More { // the next checkpoint continues
		reached.version = 0
	}

	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.checkpointed = reached
	if reached.version != h.version {
		signal(h.all.unsaved)
	}
	return encodeOutput(held)
}
