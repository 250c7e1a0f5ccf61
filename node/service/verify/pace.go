package verify

import (
	"context"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/node/clock"
)

const (
	// Both sides work for workMax, then rest restFactor times as long. So a verification takes a fifth of one processor,
	// also where a container's quota makes the priority useless.
	workMax    = 2 * time.Millisecond
	restFactor = 4
)

// pace is the work since the last rest.
type pace time.Duration

// rest pauses after workMax of work.
func (p *pace) rest(ctx context.Context, worked time.Duration) error {
	if *p += pace(worked); time.Duration(*p) < workMax {
		return nil
	}
	pause := restFactor * time.Duration(*p)
	*p = 0

	if !clock.Sleep(ctx, pause) {
		return context.Cause(ctx)
	}
	return nil
}

// A clock measures work.
type workClock func() time.Duration

// wallClock is for a part of a process.
func wallClock() workClock {
	begun := time.Now()
	return func() time.Duration { return time.Since(begun) }
}

// processorTime is that of this process. It does not count how long the process waits for a busy processor.
func processorTime() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // cannot fail
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
