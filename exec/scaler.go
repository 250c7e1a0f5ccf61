package exec

import (
	"math"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// Limits of automatic slots, each with its reason.
const (
	// scaleEvery is how often a busy executor measures its machine. Two intervals fit into wire.LongRun.
	scaleEvery = 100 * time.Millisecond
	// stalledAfter is how long the base slots of a saturated machine may go without a new run, before one is added. Workers
	// that import large libraries finish sooner, and more workers would only slow them down.
	stalledAfter = 3 * time.Second
	// spareSlots has one slot for any trigger, and one that the leader keeps for triggers with short runs.
	spareSlots = 2
	// offerLasts is how long an executor accepts runs for slots that it has withdrawn. The leader may have claimed them.
	offerLasts = time.Second

	// A run in a new slot is expected to need this much memory. The runs of dedicated slots mostly wait, and are small.
	commonSlotBytes    = 256 << 20
	dedicatedSlotBytes = 64 << 20
	// After this time, the measured memory replaces that estimate. Runs on a saturated machine grow more slowly.
	grownAfter          = 2 * time.Second
	grownAfterSaturated = 10 * time.Second
	// samplesLast leaves some samples that are older than grownAfterSaturated.
	samplesLast = 15 * time.Second
	// reservedPart is the part of all memory that added slots leave free: an eighth.
	reservedPart = 8
)

// scaler decides how many automatic slots an executor has.
type scaler struct {
	offer wire.AutoSlots // for heartbeats
	limit wire.AutoSlots // for runs that have arrived: the largest offer of the last offerLasts

	samples   []sample  // oldest first
	scaled    time.Time // the last call of scale
	saturated bool      // in the last reading
	added     time.Time // when the common slots last grew
}

// sample has an offer that held until a time, and the slots that were busy then.
type sample struct {
	at    time.Time
	offer wire.AutoSlots
	busy  busySlots
}

type busySlots struct{ common, dedicated int }

func (b busySlots) atLeast(other busySlots) busySlots {
	return busySlots{max(b.common, other.common), max(b.dedicated, other.dedicated)}
}

func newScaler(base int) scaler {
	offer := wire.AutoSlots{Base: base, Common: base, Dedicated: base}
	return scaler{offer: offer, limit: offer}
}

// scale makes a new offer. Without memory it still has the base number of common slots, and as many dedicated ones.
func (s *scaler) scale(o *occupancy, r reading, now time.Time) {
	saturated := r.saturated || s.saturated // one idle interval may be chance
	s.saturated = r.saturated
	s.scaled = now

	s.samples = slices.DeleteFunc(s.samples, func(old sample) bool { return now.Sub(old.at) > samplesLast })
	s.samples = append(s.samples, sample{now, s.offer, busySlots{min(o.common(), s.offer.Common), o.dedicated}})

	reserved := r.memory.Total / reservedPart
	free := r.memory.Available - reserved
	if !r.memory.Measured {
		free -= int64(len(o.busy)) * dedicatedSlotBytes
	}
	grown := s.grown(saturated, now)

	next := wire.AutoSlots{Base: o.base}
	affordable := max(o.base, grown.common) + slotsIn(free, commonSlotBytes)
	next.Common = max(o.base, min(s.wanted(o, saturated, now), affordable, wire.WindowMax-spareSlots-o.dedicated))

	affordable = grown.dedicated + slotsIn(free, dedicatedSlotBytes)
	next.Dedicated = max(o.base, min(affordable, wire.WindowMax-spareSlots-next.Common))

	// Spare slots may use half of the reserve, since the other slots may have taken all the rest.
	common, spare := o.long(now)
	needed := common+spare > 0 || o.dedicated >= next.Dedicated
	if needed && free > -reserved/2 {
		next.Spare = spareSlots
	}

	s.setOffer(next, now)
}

// wanted is the number of common slots if memory allows. Each long run adds one, so the base slots remain for new runs.
func (s *scaler) wanted(o *occupancy, saturated bool, now time.Time) int {
	long, longInSpare := o.long(now)
	most := o.base + long + longInSpare
	if !saturated {
		return most
	}

	// A long run that got a withdrawn slot keeps it. Otherwise it would block a spare one.
	slots := max(s.offer.Common, long)

	// The more runs share the processors, the longer each needs for the same work.
	patience := stalledAfter * time.Duration(slots) / time.Duration(o.base)
	if o.common() >= slots && now.Sub(o.turnedOver) >= patience && now.Sub(s.added) >= patience {
		slots++
	}
	return min(slots, most)
}

// grown counts the slots whose memory a reading shows: they are busy, and as many were busy a while ago. The age of the runs
// does not matter, since a new run mostly takes over the worker of an earlier one.
func (s *scaler) grown(saturated bool, now time.Time) busySlots {
	after := grownAfter
	if saturated {
		after = grownAfterSaturated
	}

	var earlier, recent busySlots
	for _, old := range s.samples {
		switch age := now.Sub(old.at); {
		case age >= after:
			earlier = earlier.atLeast(old.busy)
		case age < offerLasts:
			recent = recent.atLeast(old.busy)
		}
	}
	return busySlots{min(earlier.common, recent.common), min(earlier.dedicated, recent.dedicated)}
}

func (s *scaler) setOffer(next wire.AutoSlots, now time.Time) {
	if next.Common > s.offer.Common {
		s.added = now
	}
	s.offer = next

	s.limit = next
	for _, old := range s.samples {
		if now.Sub(old.at) < offerLasts {
			s.limit.Common = max(s.limit.Common, old.offer.Common)
			s.limit.Spare = max(s.limit.Spare, old.offer.Spare)
			s.limit.Dedicated = max(s.limit.Dedicated, old.offer.Dedicated)
		}
	}
}

// slotsIn is how many slots fit into free memory. It is negative if memory is short.
func slotsIn(free, slotBytes int64) int {
	return int(math.Floor(float64(free) / float64(slotBytes)))
}
