//go:build !linux

package machine

import "os/exec"

// RelaxTimers does nothing, since only Linux lets a process choose the precision of its timers.
func RelaxTimers() {}

// StartExact is cmd.Start.
func StartExact(cmd *exec.Cmd) error { return cmd.Start() }
