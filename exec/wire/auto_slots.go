package wire

import (
	"fmt"
	"time"
)

// LongRun is from when on a run counts as long. It is a small part of the second that a schedule has for each run.
const LongRun = 250 * time.Millisecond

// AutoSlots is what an executor with automatic slots offers now. A function's share there is RunSpec.Slots, or else Base:
// no more of its runs execute at once.
type AutoSlots struct {
	// Base never changes. It is 0 if the executor has a fixed number of slots.
	Base int `json:"base"`
	// Common are the base slots and those that long runs have added. They serve functions with a share up to Base.
	Common int `json:"common"`
	// Spare is by how many runs triggers may exceed Common or Dedicated.
	Spare int `json:"spare,omitzero"`
	// Dedicated slots serve the functions with a share above Base.
	Dedicated int `json:"dedicated"`
}

func (s AutoSlots) check() error {
	if min(s.Base, s.Common, s.Spare, s.Dedicated) < 0 || max(s.Base, s.Common, s.Spare, s.Dedicated) > WindowMax {
		return fmt.Errorf("it has the automatic slots %+v, 0 to %d of each are allowed", s, WindowMax)
	}
	return nil
}
