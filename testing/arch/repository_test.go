package arch

import (
	"bytes"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// trackedBytesMax is the largest file that the repository may have.
const trackedBytesMax = 400_000

func TestNoLargeFilesOrBinariesInGit(t *testing.T) {
	top, names := filesInGit(t)
	for _, name := range names {
		content, err := os.ReadFile(filepath.Join(top, name))
		if err != nil {
			continue // deleted and not committed yet
		}
		report(t, strayFile(name, content))
	}
}

func TestThereIsNoOtherTopLevelFolder(t *testing.T) {
	_, names := filesInGit(t)
	report(t, strayFolders(names))
}

// filesInGit returns the module's folder, and the files below it that git does not ignore.
func filesInGit(t *testing.T) (top string, names []string) {
	top, err := root()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(top, ".git")); err != nil {
		return top, nil // the source was unpacked from an archive
	}

	list := exec.Command("git", "-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	list.Dir = top
	output, err := list.Output()
	if err != nil {
		t.Fatalf("git ls-files: %v", err)
	}
	return top, strings.Split(strings.TrimSuffix(string(output), "\x00"), "\x00")
}

// strayFolders reports each top-level folder that the layout does not have. Dot folders belong to tools.
func strayFolders(names []string) (found []finding) {
	layout := []string{"node", "eventlog", "projection", "exec", "cli", "testing"}
	seen := make(map[string]bool)

	for _, name := range names {
		folder, _, isInFolder := strings.Cut(name, "/")
		if !isInFolder || strings.HasPrefix(folder, ".") || slices.Contains(layout, folder) || seen[folder] {
			continue
		}

		seen[folder] = true
		found = append(found, finding{
			file: name, line: 1, problem: folder + " is a new top-level folder",
			remedy: "move its files into the one that owns their subject: " + strings.Join(layout, ", "),
		})
	}
	return found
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
