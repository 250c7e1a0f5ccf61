package exec

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// Limits of output, each with its reason.
const (
	// chunkBytesMax bounds the lines in a message of output, as JSON.
	chunkBytesMax = 768 << 10
	// lineCost is the smallest size that a line counts as, since its time and stream need space, too.
	lineCost = 16
	// liveEvery is how long a line waits for more lines before it is sent to those who follow the
	// run. Most runs end earlier, and people do not notice the delay.
	liveEvery = 200 * time.Millisecond
)

// output is what one attempt printed. The first lines travel with its report. If there are more, all
// lines also go to the log stream, in chunks. Line numbers tell readers which lines they have already.
//
// Beyond the limit, only the last lines are kept. They go to the log stream when the run ends. Until
// then, followers see the last of them as they see lines without an end: as live lines, which may still change.
type output struct {
	held  *heldOutput // brings the lines to the nodes
	limit int         // how many bytes of the beginning are kept, at most wire.OutputBytesMax

	mu        sync.Mutex
	lines     int            // that were printed
	cost      int            // of all lines up to the limit, and of the first one beyond
	extra     int            // bytes of the extra fields that are kept; counted apart, so that they displace no text
	inline    []wire.LogLine // travels with the report. Invariant: costs at most wire.InlineLogBytesMax
	truncated bool           // there are more lines than inline
	last      lastLines      // beyond the limit
	closed    bool

	unfinished func() []wire.LogLine // returns the lines without an end; nil if there were none yet
}

// newOutput makes an output that keeps limit bytes of the beginning. With limit 0 it keeps
// wire.OutputBytesMax.
func newOutput(limit int64) *output {
	if limit <= 0 || limit > wire.OutputBytesMax {
		limit = wire.OutputBytesMax
	}
	return &output{limit: int(limit), last: lastLines{limit: min(int(limit), wire.LastOutputBytesMax)}}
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
		o.held.add(l)
	default:
		o.truncated = true
		o.held.add(l)
	}
	o.held.changed()
}

// begin takes a function that returns the lines without an end, as one of them has changed.
func (o *output) begin(unfinished func() []wire.LogLine) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.unfinished = unfinished
	o.held.changed()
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
	for _, l := range o.last.shown(o.last.limit) {
		o.held.add(l)
	}

	o.closed = true
	o.last = lastLines{}
	o.unfinished = nil
	o.held.close()
	return o.inline, o.truncated
}

// lockWithLive takes the lock, and returns the lines that may still change. outdated says that it left out the lines without
// an end, since one of them may have ended meanwhile.
//
// It reads those before it has the lock, as the Runtime calls add and begin with a lock of its own.
func (o *output) lockWithLive() (live []wire.LogLine, outdated bool) {
	o.mu.Lock()
	lines, read := o.lines, o.unfinished
	o.mu.Unlock()

	var unfinished []wire.LogLine
	if read != nil {
		unfinished = read()
	}

	o.mu.Lock()
	if o.closed {
		return nil, false
	}
	live = o.last.shown(newestBytesMax)
	if lines != o.lines && len(unfinished) > 0 {
		return live, true
	}
	return append(live, unfinished...), false
}

// lineOverhead is at least the size of a line as JSON without its text, stream and extra fields.
const lineOverhead = 100

// encodedBytesMax bounds the size of a line as JSON, which in the worst case writes each byte as \u00xx.
func encodedBytesMax(l wire.LogLine) int {
	return 6*(len(l.Text)+len(l.Stream)) + len(l.ExtraJSON()) + lineOverhead
}

// encode returns the JSON of lines.
func encode(lines []wire.LogLine) []byte {
	if len(lines) == 0 {
		return []byte("[]")
	}
	return encodeOutput(lines)
}

// encodeOutput returns the JSON of a value with lines. It only fails for times after the year 9999.
func encodeOutput(v any) []byte {
	data, err := json.Marshal(v, jsontext.AllowInvalidUTF8(true))
	if err != nil {
		return []byte("{}") // readers skip it
	}
	return data
}
