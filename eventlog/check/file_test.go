package check

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// fileOf is a file of lastingRun.
func fileOf(name string) fields {
	sum := sha256.Sum256([]byte(name + "\x00ab"))
	return fields{"id": fmt.Sprintf("fil_%s_%x", strings.TrimPrefix(lastingRun, "run_"), sum[:16]), "name": name, "sha256": "ab"}
}
