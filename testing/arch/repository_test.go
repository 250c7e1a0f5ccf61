package arch

import (
	"bytes"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// trackedBytesMax is the largest file that the repository may have.
const trackedBytesMax = 400_000

func TestNoLargeFilesOrBinariesInGit(t *testing.T) {
	top, err := root()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(top, ".git")); err != nil {
		return // the source was unpacked from an archive
	}
	list := exec.Command("git", "-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	list.Dir = top
	names, err := list.Output()
	if err != nil {
		t.Fatalf("git ls-files: %v", err)
	}
	for _, name := range strings.Split(strings.TrimSuffix(string(names), "\x00"), "\x00") {
		content, err := os.ReadFile(filepath.Join(top, name))
		if err != nil {
			continue // deleted and not committed yet
		}
		report(t, strayFile(name, content))
	}
}

// strayFile reports a file that is too large or binary.
func strayFile(name string, content []byte) (found []finding) {
	built := strings.HasPrefix(name, "node/web/dist/") || name == "node/web/openapi.json" // they are in git, so that go build needs only Go
	if len(content) > trackedBytesMax && !built {
		found = append(found, finding{file: name, line: 1, problem: "the file has " + strconv.Itoa(len(content)) + " bytes, more than " + strconv.Itoa(trackedBytesMax), remedy: "keep it elsewhere, or generate it when it is needed"})
	}
	head := content[:min(len(content), 8192)]
	if bytes.IndexByte(head, 0) >= 0 && !mayBeBinary(name) {
		found = append(found, finding{file: name, line: 1, problem: "a binary in git", remedy: "delete it and add it to .gitignore"})
	}
	return found
}

// mayBeBinary allows pictures, the declarations of releases, and old logs as test data.
func mayBeBinary(name string) bool {
	switch path.Ext(name) {
	case ".png", ".ico", ".woff2":
		return true
	}
	return strings.HasPrefix(name, "testing/golden/") || path.Base(name) == "declarations.txtar.gz"
}
