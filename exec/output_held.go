package exec

import (
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

const (
	// chunkBytesMin is how much of a long output makes a chunk while its attempt runs. Each chunk costs an fsync, and
	// checkpoints repeat the lines that are not in one yet.
	chunkBytesMin = 16 << 10
	// endedHoldMax is for how long the lines of an ended attempt wait while the log stream stores no chunk. It outlasts a
	// failover.
	endedHoldMax = time.Minute
	// endedBytesMax bounds the memory of all such lines. Each attempt counts with endedOverhead more, for its goroutine and
	// the lines of its report.
	endedBytesMax = 64 << 20
	endedOverhead = 16 << 10
)

// heldOutput keeps lines in memory until an event or a chunk in the log stream has them. Meanwhile the
// nodes request them for followers, and checkpoints save them for the case of a crash.
type heldOutput struct {
	all   *heldOutputs
	id    wire.Attempt
	ended chan struct{} // closed when the rest of an ended attempt has to be stored
	out   *output       // its lock guards the fields below

	lines   []wire.LogLine // Invariant: directly follows the stored lines
	bytes   int            // of lines: see heldBytesOf
	stored  int            // the number of the last line that the log stream has acknowledged
	version uint64         // see wire.HeldOutput; all lists the output from version 1 on

	storing  context.CancelFunc // ends the goroutine that stores chunks; nil without one
	deadline *time.Timer        // set if the rest of an ended attempt has to be stored
	counted  int64              // its part of heldOutputs.endedBytes
	dropped  bool

	checkpointed position // the checkpoints contain the output up to here
}

// position is a state of an output.
type position struct {
	line    int // the number of the last line
	version uint64
}

// heldBytesOf estimates the size of a line, in memory and as JSON.
func heldBytesOf(l wire.LogLine) int { return len(l.Text) + len(l.ExtraJSON()) + lineOverhead }

// add takes the next line that is kept. As for changed and close, the caller holds the lock of the output.
func (h *heldOutput) add(l wire.LogLine) {
	h.lines = append(h.lines, l)
	h.bytes += heldBytesOf(l)
}

// changed notes that there is a new line, or that a line without an end has changed.
func (h *heldOutput) changed() {
	if h.dropped {
		return
	}
	if h.version == 0 {
		h.all.add(h)
	}
	if h.version == h.checkpointed.version {
		signal(h.all.unsaved)
	}
	h.version++

	if h.hasChunk() {
		h.startStoring()
	}
}

// close notes that no more lines follow.
func (h *heldOutput) close() {
	if h.out.truncated {
		h.changed()
		h.storeRest()
	}
}

// release is for an attempt that the executor forgets. With store, no event has its lines.
func (h *heldOutput) release(store bool) {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	switch {
	case h.deadline != nil: // it is dropped when its rest is stored
	case store && len(h.lines) > 0:
		h.storeRest()
	default:
		h.drop()
	}
}

// hasChunk says that there are enough lines for a chunk. A short output never has one, as its report takes all lines.
func (h *heldOutput) hasChunk() bool { return h.out.truncated && h.bytes >= chunkBytesMin }

// storeRest has the remaining lines of an ended attempt stored, and then drops the output.
func (h *heldOutput) storeRest() {
	if h.dropped {
		return
	}
	closeOnce(h.ended)
	h.deadline = time.AfterFunc(endedHoldMax, h.expire)
	h.counted = int64(h.bytes + endedOverhead)

	total := h.all.endedBytes.Add(h.counted)
	if total > endedBytesMax {
		h.publishRest()
		return
	}
	h.startStoring()
}

func (h *heldOutput) startStoring() {
	if h.storing != nil {
		return
	}
	ctx, cancel := context.WithCancel(h.all.life.Context())
	h.storing = cancel
	h.all.life.Go(func(context.Context) {
		defer cancel()
		for h.storeChunk(ctx) {
		}
	})
}

// storeChunk stores the next chunk, and reports whether another may follow. One chunk is in flight, so they arrive in order.
func (h *heldOutput) storeChunk(ctx context.Context) bool {
	chunk, ok := h.nextChunk()
	if !ok {
		return false
	}

	err := h.all.stream.storeChunk(ctx, h.subject(), encode(chunk), h.ended)
	if err != nil {
		return false // the output was dropped, or the executor stops
	}

	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	if h.dropped || len(chunk) == 0 || chunk[len(chunk)-1].Last {
		h.drop()
		return false
	}
	h.removeLines(len(chunk))
	return true
}

// nextChunk returns the lines to store. The last line tells readers that the output is complete, and how long it is, so a
// running attempt keeps its newest one. If the last line was a chunk of its own, an empty chunk marks the end.
func (h *heldOutput) nextChunk() (chunk []wire.LogLine, ok bool) {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	if h.dropped || h.deadline == nil && !h.hasChunk() {
		h.storing = nil
		return nil, false
	}

	chunk = h.linesAfter(h.stored, chunkBytesMax)
	switch last := len(chunk) - 1; {
	case last < 0 || len(chunk) < len(h.lines):
	case h.out.closed:
		chunk[last].Last = true
	case last > 0:
		chunk = chunk[:last]
	}
	return chunk, true
}

func (h *heldOutput) removeLines(n int) {
	for _, l := range h.lines[:n] {
		h.bytes -= heldBytesOf(l)
	}
	h.lines = slices.Clone(h.lines[n:]) // frees the others
	h.stored += n
}

// expire stops waiting for the log stream, unless that works through a backlog.
func (h *heldOutput) expire() {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	left := endedHoldMax - h.all.stream.sinceChunkStored()
	switch {
	case h.dropped:
	case left > 0:
		h.deadline.Reset(left)
	default:
		h.publishRest()
	}
}

// abandon stops waiting for the log stream.
func (h *heldOutput) abandon() {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	if !h.dropped {
		h.publishRest()
	}
}

// publishRest sends the remaining lines once, without waiting for an acknowledgement, and drops the output.
func (h *heldOutput) publishRest() {
	for len(h.lines) > 0 {
		chunk := h.linesAfter(h.stored, chunkBytesMax)
		h.all.conn.publish(h.subject(), encode(chunk))
		h.removeLines(len(chunk))
	}
	if h.out.closed {
		h.all.conn.publish(h.subject(), encode(nil))
	}
	h.drop()
}

func (h *heldOutput) drop() {
	if h.dropped {
		return
	}
	h.dropped = true
	h.lines = nil

	if h.storing != nil {
		h.storing()
	}
	if h.deadline != nil {
		h.deadline.Stop()
		h.all.endedBytes.Add(-h.counted)
	}
	if h.version > 0 {
		h.all.remove(h)
	}
}

func (h *heldOutput) subject() string {
	return h.all.conn.prefix.LogsSubject(h.all.conn.name, h.id.Run, h.id.Attempt)
}

// linesAfter copies the held lines after a number, up to a size as JSON. It returns at least one line if there is any.
func (h *heldOutput) linesAfter(after, bytesMax int) []wire.LogLine {
	skipped := min(max(after, h.stored)-h.stored, len(h.lines))

	var lines []wire.LogLine
	for _, l := range h.lines[skipped:] {
		bytesMax -= encodedBytesMax(l)
		if bytesMax < 0 && len(lines) > 0 {
			break
		}
		lines = append(lines, l)
	}

	if len(lines) > 0 {
		lines[0].N = h.stored + skipped + 1
	}
	return lines
}

// read returns the lines after a number, as many as fit a message, and the position after them.
func (h *heldOutput) read(after int) (wire.HeldOutput, position) {
	live, outdated := h.out.lockWithLive()
	defer h.out.mu.Unlock()
	held := wire.HeldOutput{Attempt: h.id}
	if h.dropped {
		return held, position{}
	}

	held.Version = h.version
	held.Stored = h.stored
	if outdated {
		h.changed() // so that the reader comes again
	}

	last := h.stored + len(h.lines)
	room := chunkBytesMax
	for _, l := range live {
		room -= encodedBytesMax(l)
		if room < 0 {
			break
		}
		held.Live = append(held.Live, l)
	}
	if len(held.Live) > 0 {
		held.Live[0].N = last + 1
	}

	held.Lines = h.linesAfter(after, room)
	reached := min(max(after, h.stored), last) + len(held.Lines)
	held.More = reached < last
	held.Ended = h.out.closed && !held.More
	return held, position{reached, held.Version}
}

// currentVersion is 0 once the output is dropped.
func (h *heldOutput) currentVersion() uint64 {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	if h.dropped {
		return 0
	}
	return h.version
}
