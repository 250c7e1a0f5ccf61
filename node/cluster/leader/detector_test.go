package leader

import (
	"testing"
	"time"
)

const ms = time.Millisecond

// A node trusts the silence of others only if it has received its own heartbeats for a whole timeout.
func TestSilenceCountsOnlyWhileOwnHeartbeatsArrive(t *testing.T) {
	steady := []time.Duration{0, 250 * ms, 500 * ms, 750 * ms, 1000 * ms, 1250 * ms, 1500 * ms}
	for name, c := range map[string]struct {
		own      []time.Duration // when own heartbeats arrive
		at       time.Duration
		reliable bool
	}{
		"all own heartbeats arrive":                        {steady, 1500 * ms, true},
		"the node has just started":                        {steady[:4], 750 * ms, false},
		"no own heartbeat arrives":                         {nil, time.Hour, false},
		"the process was paused and has just gone on":      {steady, 20 * time.Second, false},
		"an own heartbeat arrives after the pause":         {append(steady[:7:7], 20*time.Second), 20*time.Second + 250*ms, false},
		"two own heartbeats are lost":                      {append(steady[:7:7], 2250*ms), 2250 * ms, true},
		"three are lost: the process may have been paused": {append(steady[:7:7], 2500*ms), 2500 * ms, false},
	} {
		t.Run(name, func(t *testing.T) {
			started := time.Now()
			d := detector{timeout: 1500 * ms, gapMax: 750 * ms, last: map[string]received{}}
			for _, at := range c.own {
				d.receiveOwn(heartbeat{Node: "n1"}, started.Add(at))
			}
			if got := d.reliable(started.Add(c.at)); got != c.reliable {
				t.Errorf("reliable: got %t, want %t", got, c.reliable)
			}
		})
	}
}
