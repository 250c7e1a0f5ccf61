package wire

import (
	"crypto/sha256"
	"fmt"
)

// AppExecutorSuffix follows the name of the node in AppExecutorName.
const AppExecutorSuffix = "-app"

// AppExecutorName returns the name of a node's application executor. A hash replaces the end of a name that is too long.
func AppExecutorName(node string) string {
	if len(node)+len(AppExecutorSuffix) <= NameMax {
		return node + AppExecutorSuffix
	}

	sum := sha256.Sum256([]byte(node))
	end := fmt.Sprintf("-%x%s", sum[:3], AppExecutorSuffix)
	return node[:NameMax-len(end)] + end
}
