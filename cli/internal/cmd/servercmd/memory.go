package servercmd

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// A node is quiet if it allocates less than quietBytes in quietTimes periods of quietPeriod in a row. NATS keeps its
	// blocks for 10 s.
	quietBytes  = 8 << 20
	quietPeriod = 4 * time.Second
	quietTimes  = 3
	// busyBytes is how much a node must have allocated before a release is worth a collection.
	busyBytes = 256 << 20
)

// releaseMemory gives memory back to the system when a node becomes quiet after much work. Go would take minutes for that.
func releaseMemory(ctx context.Context) {
	tick := time.NewTicker(quietPeriod)
	defer tick.Stop()
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	var before, released uint64 // bytes allocated up to the last tick, and up to the last release
	for quiet := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		metrics.Read(sample)
		now := sample[0].Value.Uint64()
		if quiet++; now-before > quietBytes {
			quiet = 0
		}
		if before = now; quiet >= quietTimes && now-released > busyBytes {
			runtime.GC() // pools keep their buffers through one collection
			debug.FreeOSMemory()
			released = now
		}
	}
}
