package cluster_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/unpack"
)

// search looks for markers in all files of a directory. It returns a line "part in place: file" for each find.
func search(t *testing.T, dir string, markers map[string]string) string {
	t.Helper()
	var found strings.Builder
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			content, err = os.ReadFile(file)
		}
		if errors.Is(err, fs.ErrNotExist) { // the node runs
			return nil
		}
		place, plain := unpack.File(t, file, content)
		for part, marker := range markers {
			// A Raft log compresses each large message. That leaves random text as it is, except for chance repeats.
			if half := len(marker) / 2; bytes.Contains(plain, []byte(marker[:half])) || bytes.Contains(plain, []byte(marker[half:])) {
				fmt.Fprintf(&found, "%s in %s: %s\n", part, place, file)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found.String()
}
