package reference_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// All links between documents lead to existing files, and to headings that these have.
func TestLinksOfTheDocuments(t *testing.T) {
	const top = "../.."
	links, linkPattern := 0, regexp.MustCompile(`\]\(([^)\s]*)\)`)
	for _, document := range filesBelow(t, top, ".md") {
		for _, link := range linkPattern.FindAllStringSubmatch(withoutCode(read(t, document)), -1) {
			path, heading, _ := strings.Cut(link[1], "#")
			if strings.Contains(path, "://") {
				continue
			}
			links++
			target := document
			if path != "" {
				target = filepath.Join(filepath.Dir(document), path)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s: %v", document, link[1], err)
			} else if heading != "" && !anchors(read(t, target))[heading] {
				t.Errorf("%s links to %s, which has no such heading", document, link[1])
			}
		}
	}
	if links < 100 {
		t.Errorf("the documents have %d links, want at least 100", links)
	}
}

// filesBelow returns the files of a kind in the repository, without those that tools have put there.
func filesBelow(t *testing.T, top, extension string) (paths []string) {
	t.Helper()
	err := filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		switch name := entry.Name(); {
		case err != nil:
			return err
		case entry.IsDir() && path != top && (strings.HasPrefix(name, ".") && name != ".github" || name == "node_modules" || name == "bin" || name == "data"):
			return fs.SkipDir
		case !entry.IsDir() && filepath.Ext(name) == extension:
			paths = append(paths, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var codeBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```$")

func withoutCode(text string) string { return codeBlock.ReplaceAllString(text, "") }

// anchors returns the names by which links lead to the headings of a document, as GitHub makes them.
func anchors(text string) map[string]bool {
	names, dropped := map[string]bool{}, regexp.MustCompile(`[^\p{L}\p{N}\s_-]`)
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.+)$`).FindAllStringSubmatch(withoutCode(text), -1) {
		name := dropped.ReplaceAllString(strings.ToLower(heading[1]), "")
		names[strings.ReplaceAll(name, " ", "-")] = true
	}
	return names
}
