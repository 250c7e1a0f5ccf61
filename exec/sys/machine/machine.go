// Package machine says what this process may use of its machine.
package machine

import (
	"os"
)

// Memory returns the memory that this process and its children may use: that of the machine, or the smallest limit
// of their control groups.
func Memory() int64 {
	return ReadMemory(os.DirFS("/")).Total
}
