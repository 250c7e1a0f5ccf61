package exec

import (
	"sync/atomic"

	"github.com/belfryhq/belfry/exec/sys/machine"
)

// FakeMachine has 32 GiB of memory, so an executor reserves 4 GiB.
type FakeMachine struct {
	AvailableMiB atomic.Int64
	Saturated    atomic.Bool
}

func (m *FakeMachine) read() reading {
	return reading{machine.MemoryUse{Total: 32 << 30, Available: m.AvailableMiB.Load() << 20, Measured: true}, m.Saturated.Load()}
}

// Config has automatic slots on this machine, with a base of 4.
func (m *FakeMachine) Config() Config { return Config{Slots: 4, defaultSlots: 4, gauge: m} }
