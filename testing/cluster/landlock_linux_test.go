package cluster_test

import (
	"os"

	"golang.org/x/sys/unix"
)

// supportsRestricted reports whether functions can run at the level "restricted" here: the test runs as root, and the
// kernel has Landlock.
func supportsRestricted() bool { return landlockVersion() > 0 && os.Geteuid() == 0 }

// limitsSignals reports whether the level "restricted" keeps functions from signalling the other processes of this user.
func limitsSignals() bool { return landlockVersion() >= 6 || os.Geteuid() == 0 }

// landlockVersion returns the kernel's version of Landlock, or 0.
func landlockVersion() int {
	version, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if errno != 0 {
		return 0
	}
	return int(version)
}
