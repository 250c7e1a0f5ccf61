//go:build !windows

package servercmd

import (
	"os"
	"runtime/debug"

	"github.com/belfryhq/belfry/exec/sys/machine"
)

// limitHeap makes Go collect garbage sooner beyond two thirds of the memory of the container or the machine. Otherwise the
// heap grows to twice its live size, and the kernel kills a node that would have fitted.
func limitHeap() {
	memory := machine.Memory()
	if memory > 0 && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(memory / 3 * 2)
	}
}
