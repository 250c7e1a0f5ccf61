package cluster

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Change replaces a text that a source file has once. The file's path begins at the root of the repository.
type Change struct{ File, Old, New string }

// BuildChanged builds belfry with changed sources, and returns the path of the program. The files on disk stay as they are.
// Each change needs a file of its own.
func BuildChanged(t testing.TB, changes ...Change) string {
	t.Helper()
	root := moduleRoot(t)

	dir := t.TempDir()
	write := func(name, content string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	replace := map[string]string{}
	for n, c := range changes {
		path := filepath.Join(root, c.File)
		raw, err := os.ReadFile(path)
		if err != nil || strings.Count(string(raw), c.Old) != 1 {
			t.Fatalf("%s must have the text %q once: %v", c.File, c.Old, err)
		}
		replace[path] = write(fmt.Sprint(n, ".go"), strings.Replace(string(raw), c.Old, c.New, 1))
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}

	name := fmt.Sprintf("changed-%.6x/belfry", sha256.Sum256(fmt.Appendf(nil, "%q", changes)))
	return buildOnce(t, name, "-overlay", write("overlay.json", string(overlay)), mainPackage)
}
