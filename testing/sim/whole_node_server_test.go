package sim_test

import (
	"reflect"
	"sync/atomic"
	"time"
	"unsafe" // also for go:linkname

	natsserver "github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/server"
)

// The NATS server updates its statistics every 1, 10 and 30 seconds, which no setting changes. Each update takes some
// microseconds, so those of a simulated year would take minutes. slowStats and slowServer make them as rare as the
// heartbeats of Belfry, and change nothing else in the server.

//go:linkname statsInterval github.com/nats-io/nats-server/v2/server.statsHBInterval
var statsInterval time.Duration

//go:linkname eventsInterval github.com/nats-io/nats-server/v2/server.eventsHBInterval
var eventsInterval time.Duration

// slowStats sets the interval of the statistics for servers that start later.
func slowStats(every time.Duration) (undo func()) {
	stats, events := statsInterval, eventsInterval
	statsInterval, eventsInterval = every, every
	return func() { statsInterval, eventsInterval = stats, events }
}

// slowServer sets another interval of a running server: how often it resets its limit of repeated log lines.
func slowServer(n *server.Node, every time.Duration) {
	handle := unexported[struct{ hidden any }](unexported[*broker.Broker](n, "broker"), "server")
	embedded := handle.hidden.(*natsserver.Server)
	unexported[chan time.Duration](embedded, "rateLimitLoggingCh") <- every
}

// unexported returns a field that is not exported.
func unexported[F any](of any, name string) F {
	field := reflect.ValueOf(of).Elem().FieldByName(name)
	return *(*F)(unsafe.Pointer(field.UnsafeAddr()))
}

// All NATS servers of a process share a clock, which a goroutine moves. If a server started that goroutine within the
// bubble, simulated time would stand still. If the test started it outside, the clock would show real time, in which a
// simulated year takes seconds, so caches would never expire. So driveAccessClock moves the clock instead.

//go:linkname accessClock github.com/nats-io/nats-server/v2/server/ats.utime
var accessClock atomic.Int64

//go:linkname accessClockUsers github.com/nats-io/nats-server/v2/server/ats.refs
var accessClockUsers atomic.Int64

// driveAccessClock sets the clock to simulated time at each interval, until stop is called.
func driveAccessClock(every time.Duration) (stop func()) {
	accessClockUsers.Add(1) // so that no server starts its own goroutine
	accessClock.Store(time.Now().UnixNano())
	quit, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case now := <-tick.C:
				accessClock.Store(now.UnixNano())
			case <-quit:
				return
			}
		}
	}()
	return func() {
		close(quit)
		<-ended
		accessClockUsers.Add(-1)
	}
}
