package exec

import (
	"os"

	"github.com/belfryhq/belfry/exec/sys/machine"
)

// reading is the state of the machine.
type reading struct {
	memory    machine.MemoryUse
	saturated bool // the processors were busy since the reading before
}

// gauge measures the machine. One goroutine uses it.
type gauge interface{ read() reading }

// hostGauge measures the machine or container of this process.
type hostGauge struct{ last machine.Processors }

func (g *hostGauge) read() reading {
	root := os.DirFS("/")

	before := g.last
	g.last = machine.ReadProcessors(root)

	return reading{memory: machine.ReadMemory(root), saturated: g.last.SaturatedSince(before)}
}
