package sim

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/memlog"
)

// condition says whether a simulated process runs, is paused, is cut off or is dead. A paused process gets its input,
// and sends its output, when it is resumed. It goes on to compute meanwhile, since goroutines cannot be stopped. Input
// and output of a process that is cut off are lost.
type condition struct {
	name   string
	born   time.Time
	random *random

	mu      sync.Mutex
	paused  chan struct{} // nil if the process is not paused; closed at the end of the pause
	delayed []func()      // sends the output of the pause
	cut     bool
	dead    bool
}

func (w *World) newCondition(process string) *condition {
	name := w.nextName(process)
	return &condition{name: name, born: time.Now(), random: w.randomOf(name)}
}

var errCut = errors.New("the process is cut off")

// isCutOff reports whether all input and output is lost.
func (c *condition) isCutOff() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cut || c.dead
}

// hasEnded reports whether the process is dead.
func (c *condition) hasEnded() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.dead
}

// isUnreachable reports whether the process does not answer others.
func (c *condition) isUnreachable() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cut || c.dead || c.paused != nil
}

// delayOutput keeps the output of a paused process, and returns true. It returns false if the process is not paused.
func (c *condition) delayOutput(out func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.paused == nil {
		return false
	}
	c.delayed = append(c.delayed, out)
	return true
}

// waitResumed waits while the process is paused. It returns false if quit is closed before the end of the pause.
func (c *condition) waitResumed(quit <-chan struct{}) bool {
	c.mu.Lock()
	paused := c.paused
	c.mu.Unlock()
	if paused == nil {
		return true
	}
	select {
	case <-paused:
		return true
	case <-quit:
		return false
	}
}

func (c *condition) pause() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.paused == nil && !c.dead {
		c.paused = make(chan struct{})
	}
}

func (c *condition) resume() {
	c.mu.Lock()
	delayed := c.delayed
	c.delayed = nil
	if c.paused != nil {
		close(c.paused)
		c.paused = nil
	}
	c.mu.Unlock()
	for _, out := range delayed {
		out()
	}
}

func (c *condition) setCutOff(cut bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut = cut
}

// kill ends the process. Its delayed output is lost.
func (c *condition) kill() {
	c.mu.Lock()
	c.dead = true
	c.delayed = nil
	c.mu.Unlock()
	c.resume()
}

// cutDelay is how long a process that is cut off waits for an answer of the log.
const cutDelay = 2 * time.Second

// faults returns the faults of the log for this process. slowness returns what disks and distance add to an append.
func (c *condition) faults(slowness func() time.Duration) memlog.Faults {
	return memlog.Faults{
		BeforeAppend: func(string, string) memlog.Fault {
			c.waitResumed(nil)
			if c.isCutOff() {
				return memlog.Fault{Kind: memlog.Lost, Delay: cutDelay}
			}

			fault := c.random.appendFault()
			fault.Delay += slowness()
			return fault
		},
		BeforeRead: func() error {
			c.waitResumed(nil)
			if c.isCutOff() {
				return errCut
			}
			return c.random.readFault()
		},
		BeforeDeliver: func(uint64) time.Duration {
			c.waitResumed(nil)
			return c.random.lag()
		},
	}
}

// lossyLog is the log of one process. It delivers nothing while the process is cut off.
type lossyLog struct {
	*memlog.Log
	condition *condition
}

var _ eventlog.Log = lossyLog{}

// Follow implements eventlog.Log.
func (l lossyLog) Follow(ctx context.Context, seq uint64, deliver func(eventlog.Message) error) error {
	return l.Log.Follow(ctx, seq, func(m eventlog.Message) error {
		for l.condition.isCutOff() {
			select {
			case <-ctx.Done():
				return context.Cause(ctx)
			case <-time.After(cutDelay):
			}
		}
		return deliver(m)
	})
}
