package reference_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// All links in DESIGN.md lead to existing files, and to functions or types that these files have.
func TestLinksOfTheDesign(t *testing.T) {
	const top = "../.."
	text, err := os.ReadFile(filepath.Join(top, "DESIGN.md"))
	if err != nil {
		t.Fatal(err)
	}
	links := regexp.MustCompile("\\[(`?)([^]`]+)`?\\]\\(([^)]+)\\)").FindAllStringSubmatch(string(text), -1)
	if len(links) < 20 {
		t.Fatalf("DESIGN.md has %d links, want at least 20", len(links))
	}
	for _, link := range links {
		file, _, _ := strings.Cut(link[3], "#")
		isFunction, name, path := link[1] != "", link[2], filepath.Join(top, file)
		if _, err := os.Stat(path); err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if !isFunction {
			continue
		}
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		receiver, function, isMethod := strings.Cut(name, ".")
		pattern := `(?m)^(func|type) ` + name + `[\[( ]`
		if isMethod {
			pattern = `(?m)^func \(\w+ \*?` + receiver + `\) ` + function + `\(`
		}
		if !regexp.MustCompile(pattern).Match(source) {
			t.Errorf("DESIGN.md links %s in %s, which does not have it", name, link[3])
		}
	}
}
