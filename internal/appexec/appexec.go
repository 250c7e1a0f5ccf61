// Package appexec names the application executor that is part of a node.
package appexec

import (
	"crypto/sha256"
	"fmt"
)

const (
	// Suffix follows the name of the node.
	Suffix = "-app"
	// nameMax is wire.NameMax.
	nameMax = 32
)

// Name returns the name of a node's application executor. A hash replaces the end of a name that is too long.
func Name(node string) string {
	if len(node)+len(Suffix) <= nameMax {
		return node + Suffix
	}

	sum := sha256.Sum256([]byte(node))
	end := fmt.Sprintf("-%x%s", sum[:3], Suffix)
	return node[:nameMax-len(end)] + end
}
