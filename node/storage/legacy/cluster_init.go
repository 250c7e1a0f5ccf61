package legacy

import (
	"fmt"
	"os"
	"path/filepath"
)

// CheckInit returns an error if "belfry cluster init" of an earlier release has not finished in a data directory.
func CheckInit(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, "cluster-init", "progress.json")); err != nil {
		return nil //nolint:nilerr // it has not begun
	}
	return fmt.Errorf("data directory %s is becoming that of a member: run \"belfry cluster init\" again, with the release that began it", dir)
}
