package servercmd

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Go lets the heap double between two collections. Most of a node's heap is a few large buffers, so a calm node would
// hold as much garbage again, although it collects only a few times a minute.
const (
	// calmBytes is the least growth of the heap between two collections: about 300 runs.
	calmBytes = 16 << 20
	// calmPercentMin keeps the collections of a large heap rare.
	calmPercentMin = 25
	// busyPercent is the most growth, and Go's default.
	busyPercent = 100
	// collectEvery is the interval of collections that the node aims at. Each takes some tens of milliseconds.
	collectEvery = time.Second
)

// fitCollector chooses the growth of the heap after each collection, until ctx ends. GOGC turns that off.
func fitCollector(ctx context.Context) {
	if os.Getenv("GOGC") == "" {
		fitAfterCollection(ctx, busyPercent)
	}
}

// fitAfterCollection needs no timer: the next collection finds an unreachable object, and runs its cleanup.
func fitAfterCollection(ctx context.Context, percent int) {
	if ctx.Err() != nil {
		return
	}

	since := time.Now()

	runtime.AddCleanup(new(*int), func(percent int) {
		live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
		metrics.Read(live)

		next := nextPercent(percent, time.Since(since), live[0].Value.Uint64())
		if next != percent {
			debug.SetGCPercent(next)
		}
		fitAfterCollection(ctx, next)
	}, percent)
}

// nextPercent returns the growth that would have lasted for collectEvery, if percent has lasted for took.
func nextPercent(percent int, took time.Duration, liveBytes uint64) int {
	fitting := time.Duration(percent) * collectEvery / max(took, time.Millisecond)
	calm := max(100*calmBytes/max(liveBytes, 1), calmPercentMin)
	return int(min(max(uint64(fitting), calm), busyPercent))
}
