package reference_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// All links in DESIGN.md and CONTRIBUTING.md lead to existing files, and to functions or types that these files have.
func TestLinksOfTheDesign(t *testing.T) {
	checkCodeLinks(t, "../../DESIGN.md")
	checkCodeLinks(t, "../../.github/CONTRIBUTING.md")
}

func checkCodeLinks(t *testing.T, document string) {
	top := filepath.Dir(document)
	text, err := os.ReadFile(document)
	if err != nil {
		t.Fatal(err)
	}
	links := regexp.MustCompile("\\[(`?)([^]`]+)`?\\]\\(([^)]+)\\)").FindAllStringSubmatch(string(text), -1)
	if len(links) < 20 {
		t.Fatalf("%s has %d links, want at least 20", document, len(links))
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
			t.Errorf("%s links %s in %s, which does not have it", document, name, link[3])
		}
	}
}
