//go:build !linux

package localuser

import "errors"

// Supported reports whether this system tells its users apart on loopback.
func Supported() bool { return false }

func owner(connection) (uid int, _ error) { return 0, errors.ErrUnsupported }

func isTemporary(error) bool { return false }
