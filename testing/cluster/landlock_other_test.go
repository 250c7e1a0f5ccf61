//go:build !linux

package cluster_test

// supportsRestricted reports whether functions can run at the level "restricted" here, which needs Linux.
func supportsRestricted() bool { return false }

func limitsSignals() bool { return false }
