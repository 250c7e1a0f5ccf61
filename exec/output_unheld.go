package exec

import (
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// An attempt sends fewer than wire.OutputChunksMax chunks: the pause between two grows by liveEvery
// after each liveSlower chunks. After liveChunksMax chunks (nine hours of printing without a
// pause), only full chunks are sent.
const (
	liveSlower    = 50
	liveChunksMax = 3800
)

// unheldOutput is the sender for a cluster with a node of 0.6.0 or earlier, which reads only the log stream. It publishes
// each line there soon. Lines that may still change go into messages that replace each other.
type unheldOutput struct {
	out     *output // its lock guards the fields below
	publish func(chunk []byte)
	replace func(live []byte) // replaces what followers see below the lines that are published

	unsent      []wire.LogLine // Invariant: directly follows the lines that were sent
	unsentBytes int            // upper bound of its size as JSON
	sent        int            // number of the last line that was sent
	live        int            // number of chunks that were sent before the run ended
	lastLive    time.Time      // when the last of them was sent
	timer       *time.Timer    // sends the unsent lines; nil if it is not set
	replaced    bool           // followers see lines that were sent with replace
}

// add implements sender. It sends a chunk if the unsent lines get too long.
func (u *unheldOutput) add(l wire.LogLine) {
	bytes := encodedBytesMax(l)
	if u.unsentBytes+bytes > chunkBytesMax {
		u.publishChunk()
	}
	u.unsent = append(u.unsent, l)
	u.unsentBytes += bytes
}

// changed implements sender. It sets the timer that sends the unsent lines.
func (u *unheldOutput) changed() {
	if u.timer != nil || u.live >= liveChunksMax {
		return
	}
	wait := liveEvery
	if u.live > 0 {
		pause := liveEvery + time.Duration(u.live)*liveEvery/liveSlower
		wait = max(wait, pause-time.Since(u.lastLive))
	}
	u.timer = time.AfterFunc(wait, u.publishLive)
}

// close implements sender.
func (u *unheldOutput) close() {
	if u.timer != nil {
		u.timer.Stop()
		u.timer = nil
	}
	if u.out.truncated {
		u.publishChunk()
		u.publish(encode(nil)) // tells readers that the output is complete
	}
}

// release implements sender. The lines are published already.
func (u *unheldOutput) release(bool) {}

// publishLive sends the unsent lines while the run goes on. It holds the lock meanwhile, so that
// chunks are sent in order.
func (u *unheldOutput) publishLive() {
	live, outdated := u.out.lockWithLive()
	defer u.out.mu.Unlock()
	if u.timer == nil {
		return // closed meanwhile
	}
	u.timer = nil
	if outdated {
		defer u.changed()
	}
	sent := u.publishReplaced(live)
	if len(u.unsent) > 0 {
		u.publishChunk()
		sent = true
	}
	if sent {
		u.live++
		u.lastLive = time.Now()
	}
}

// publishReplaced shows followers these lines below those that are published. It comes before the chunk
// with a line that has just ended, so that they never see that line twice.
func (u *unheldOutput) publishReplaced(lines []wire.LogLine) (sent bool) {
	if len(lines) == 0 && !u.replaced {
		return false
	}
	u.replaced = len(lines) > 0
	if u.replaced {
		lines[0].N = u.sent + len(u.unsent) + 1
	}
	u.replace(encode(lines))
	return true
}

// publishChunk sends the unsent lines as one chunk.
func (u *unheldOutput) publishChunk() {
	if len(u.unsent) == 0 {
		return
	}
	u.unsent[0].N = u.sent + 1
	u.publish(encode(u.unsent))
	u.sent += len(u.unsent)
	u.unsent = nil
	u.unsentBytes = 0
}
