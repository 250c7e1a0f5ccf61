//go:build !linux

package slowdisk

import (
	"errors"
	"fmt"
	"os/exec"
)

// Start returns an error that wraps errors.ErrUnsupported.
func (d *Disk) Start(*exec.Cmd) error {
	return fmt.Errorf("a slow disk needs Linux: %w", errors.ErrUnsupported)
}
