package exec

import (
	"cmp"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// slot is a busy slot. It lasts for one call of Runtime.Run, also if its attempt is forgotten meanwhile.
type slot struct {
	function *functionSlots
	since    time.Time
	spare    bool // a trigger's run took it while the common slots were busy
}

// functionSlots counts the busy slots of a function.
type functionSlots struct {
	id        string
	busy      int
	dedicated bool
}

// occupancy has the busy slots, and decides whether a run may take another one. The leader counts in the same way, in
// node/scheduler/shares.go.
type occupancy struct {
	base int
	// automatic is false with fixed slots. Then all runs use the base slots.
	automatic bool
	// standby slots come on top of fixed ones: see wire.Heartbeat.Standby. An application may have them.
	standby int

	busy       map[*slot]struct{}
	byFunction map[string]*functionSlots // only functions with busy slots
	dedicated  int                       // Invariant: the sum of busy over the dedicated functions
	turnedOver time.Time                 // when a common slot last took a run
}

// common counts the busy common and spare slots.
func (o *occupancy) common() int { return len(o.busy) - o.dedicated }

func (o *occupancy) isDedicated(r *wire.Run) bool { return o.automatic && r.Slots > o.base }

func isScheduled(r *wire.Run) bool { return r.Source.Kind == "trigger" }

// admits says whether a run may start now.
func (o *occupancy) admits(r *wire.Run, limit wire.AutoSlots) bool {
	if isAsync(r) {
		return true
	}
	if !o.automatic {
		return len(o.busy) < o.base || r.Start == wire.StartAtOnce && len(o.busy) < o.base+o.standby
	}

	free := limit.Common - o.common()
	if o.isDedicated(r) {
		free = limit.Dedicated - o.dedicated
	}
	if isScheduled(r) {
		free += limit.Spare
	}
	if free <= 0 || len(o.busy) >= wire.WindowMax {
		return false
	}

	f := o.byFunction[r.Function]
	return f == nil || f.busy < cmp.Or(r.Slots, o.base)
}

// take occupies a slot. common is the number of common slots.
func (o *occupancy) take(r *wire.Run, common int, now time.Time) *slot {
	f := o.byFunction[r.Function]
	if f == nil {
		f = &functionSlots{id: r.Function}
		o.byFunction[f.id] = f
	}

	// After a change of the function's slots, its earlier runs count as this one does.
	earlier := f.busy
	o.count(f, -earlier)
	f.dedicated = o.isDedicated(r)
	o.count(f, earlier+1)

	s := &slot{function: f}
	o.busy[s] = struct{}{}
	s.spare = isScheduled(r) && o.common() > common
	o.begin(s, now)
	return s
}

// begin notes that a run begins in a slot.
func (o *occupancy) begin(s *slot, now time.Time) {
	s.since = now
	if !s.spare && !s.function.dedicated {
		o.turnedOver = now
	}
}

func (o *occupancy) free(s *slot) {
	delete(o.busy, s)
	o.count(s.function, -1)
	if s.function.busy == 0 {
		delete(o.byFunction, s.function.id)
	}
}

func (o *occupancy) count(f *functionSlots, change int) {
	f.busy += change
	if f.dedicated {
		o.dedicated += change
	}
}

// long counts the long runs in common slots, and those in spare slots.
func (o *occupancy) long(now time.Time) (common, spare int) {
	for s := range o.busy {
		switch {
		case s.function.dedicated || now.Sub(s.since) < wire.LongRun:
		case s.spare:
			spare++
		default:
			common++
		}
	}
	return common, spare
}
