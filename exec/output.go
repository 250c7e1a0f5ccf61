package exec

import (
	"sync"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/wire"
)

// Limits of output, each with its reason.
const (
	// chunkBytesMax bounds a message of output, as JSON.
	chunkBytesMax = 768 << 10
	// lineCost is the smallest size that a line counts as, since its time and stream need space, too.
	lineCost = 16
	// liveEvery is how long a line waits for more lines before it is sent to those who follow the
	// run. Most runs end earlier, and people do not notice the delay.
	liveEvery = 200 * time.Millisecond
	// A run sends fewer than wire.OutputChunksMax chunks: the pause between two grows by liveEvery
	// after each liveSlower chunks. After liveChunksMax chunks (nine hours of printing without a
	// pause), only full chunks are sent.
	liveSlower    = 50
	liveChunksMax = 3800
)

// output is what one attempt printed. The first lines travel with its report. If there are more, all
// lines also go to the log stream, in chunks. While a run goes on, its lines go to the log stream for
// those who follow it. Line numbers tell readers which lines they have already.
//
// Beyond the limit, only the last lines are kept. They go to the log stream when the run ends. Until
// then, followers see the last of them, as they see lines without an end: in messages that replace each
// other.
type output struct {
	publish func(chunk []byte)
	replace func(live []byte) // replaces what followers see below the lines that are published
	limit   int               // how many bytes of the beginning are kept, at most wire.OutputBytesMax

	mu        sync.Mutex
	lines     int            // that were printed
	cost      int            // of all lines up to the limit, and of the first one beyond
	extra     int            // bytes of the extra fields that are kept; counted apart, so that they displace no text
	inline    []wire.LogLine // travels with the report. Invariant: costs at most wire.InlineLogBytesMax
	truncated bool           // there are more lines than inline
	last      lastLines      // beyond the limit

	unsent      []wire.LogLine // Invariant: directly follows the lines that were sent
	unsentBytes int            // upper bound of its size as JSON
	sent        int            // number of the last line that was sent
	live        int            // number of chunks that were sent before the run ended
	lastLive    time.Time      // when the last of them was sent
	timer       *time.Timer    // sends the unsent lines; nil if it is not set

	unfinished func() []wire.LogLine // returns the lines without an end; nil if there were none yet
	replaced   bool                  // followers see lines that were sent with replace
}

// newOutput makes an output that keeps limit bytes of the beginning. With limit 0 it keeps
// wire.OutputBytesMax.
func newOutput(publish, replace func([]byte), limit int64) *output {
	if limit <= 0 || limit > wire.OutputBytesMax {
		limit = wire.OutputBytesMax
	}
	return &output{
		publish: publish, replace: replace, limit: int(limit),
		last: lastLines{limit: min(int(limit), wire.LastOutputBytesMax)},
	}
}

func costOf(l wire.LogLine) int { return max(len(l.Text)+1, lineCost) }

// add takes a line. It rounds the line's time down to a millisecond.
func (o *output) add(l wire.LogLine) {
	o.mu.Lock()
	defer o.mu.Unlock()
	l.Time = l.Time.UTC().Truncate(time.Millisecond)
	o.lines++
	if o.cost <= o.limit {
		o.cost += costOf(l)
	}

	if o.extra+len(l.ExtraJSON()) > o.limit {
		l.Extra = nil
	}
	o.extra += len(l.ExtraJSON())

	switch {
	case o.cost > o.limit:
		o.truncated = true
		o.last.add(l)
	case !o.truncated && max(o.cost, o.extra) <= wire.InlineLogBytesMax:
		o.inline = append(o.inline, l)
		o.send(l)
	default:
		o.truncated = true
		o.send(l)
	}
	o.publishSoon()
}

// begin takes a function that returns the lines without an end, as one of them has changed.
func (o *output) begin(unfinished func() []wire.LogLine) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.unfinished = unfinished
	o.publishSoon()
}

// keepInStream has close send all lines to the log stream, however few they are.
func (o *output) keepInStream() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.truncated = true
}

// close sends the remaining lines, and returns those that travel with the report.
func (o *output) close() (inline []wire.LogLine, truncated bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.timer != nil {
		o.timer.Stop()
		o.timer = nil
	}
	if o.truncated {
		for _, l := range o.last.shown(o.last.limit) {
			o.send(l)
		}
		o.publishChunk()
		o.publish([]byte("[]")) // tells readers that the output is complete
	}
	return o.inline, o.truncated
}

// send adds a line to the unsent ones. It sends a chunk if they get too long.
func (o *output) send(l wire.LogLine) {
	// In the worst case JSON writes each byte as \u00xx.
	bytes := 6*(len(l.Text)+len(l.Stream)) + len(l.ExtraJSON()) + 100
	if o.unsentBytes+bytes > chunkBytesMax {
		o.publishChunk()
	}
	o.unsent = append(o.unsent, l)
	o.unsentBytes += bytes
}

// publishSoon sets the timer that sends the unsent lines.
func (o *output) publishSoon() {
	if o.timer != nil || o.live >= liveChunksMax {
		return
	}
	wait := liveEvery
	if o.live > 0 {
		pause := liveEvery + time.Duration(o.live)*liveEvery/liveSlower
		wait = max(wait, pause-time.Since(o.lastLive))
	}
	o.timer = time.AfterFunc(wait, o.publishLive)
}

// publishLive sends the unsent lines while the run goes on. It holds the lock meanwhile, so that
// chunks are sent in order.
func (o *output) publishLive() {
	lines, unfinished := o.readUnfinished()
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.timer == nil {
		return // closed meanwhile
	}
	o.timer = nil
	if lines != o.lines && len(unfinished) > 0 { // one of them may have ended meanwhile
		unfinished = nil
		defer o.publishSoon()
	}
	sent := o.publishReplaced(append(o.last.shown(newestBytesMax), unfinished...))
	if len(o.unsent) > 0 {
		o.publishChunk()
		sent = true
	}
	if sent {
		o.live++
		o.lastLive = time.Now()
	}
}

// readUnfinished returns the lines without an end, and how many lines had one before. It reads them
// without the lock, as the Runtime calls add and begin with a lock of its own.
func (o *output) readUnfinished() (lines int, unfinished []wire.LogLine) {
	o.mu.Lock()
	lines, read := o.lines, o.unfinished
	o.mu.Unlock()
	if read != nil {
		unfinished = read()
	}
	return lines, unfinished
}

// publishReplaced shows followers these lines below those that are published. It comes before the chunk
// with a line that has just ended, so that they never see that line twice.
func (o *output) publishReplaced(lines []wire.LogLine) (sent bool) {
	if len(lines) == 0 && !o.replaced {
		return false
	}
	o.replaced = len(lines) > 0
	if o.replaced {
		lines[0].N = o.sent + len(o.unsent) + 1
	}
	o.replace(encode(lines))
	return true
}

// publishChunk sends the unsent lines as one chunk.
func (o *output) publishChunk() {
	if len(o.unsent) == 0 {
		return
	}
	o.unsent[0].N = o.sent + 1
	o.publish(encode(o.unsent))
	o.sent += len(o.unsent)
	o.unsent, o.unsentBytes = nil, 0
}

// encode returns the JSON of lines. It only fails for times after the year 9999.
func encode(lines []wire.LogLine) []byte {
	if len(lines) == 0 {
		return []byte("[]")
	}
	chunk, err := json.Marshal(lines, jsontext.AllowInvalidUTF8(true))
	if err != nil {
		return []byte("{}") // readers skip it
	}
	return chunk
}
