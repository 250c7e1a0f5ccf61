package arch

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

func TestTheGoClientNeedsFewModules(t *testing.T) {
	linked := []string{"github.com/nats-io/nats.go", "github.com/nats-io/nkeys", "github.com/nats-io/nuid", "golang.org/x/text"}
	report(t, heavyImports(load(t), linked))
}

// heavyImports finds the libraries beyond a list that go mod tidy downloads for a program that uses the Go client. It loads
// the packages that the program links, and also what their tests import.
func heavyImports(source *tree, allowed []string) (found []finding) {
	linked := importedBy(source, func(f file) bool { return f.pkg() == "node/client" && !f.isTest() })
	loaded := importedBy(source, func(f file) bool { return linked[f.pkg()] })

	for _, f := range source.goFiles() {
		if !linked[f.pkg()] && (!loaded[f.pkg()] || f.isTest()) {
			continue
		}

		f.imports(func(spec *ast.ImportSpec, path, ours string) {
			host, _, _ := strings.Cut(path, "/")
			isAllowed := slices.ContainsFunc(allowed, func(library string) bool { return within(path, library) })
			if ours == "" && strings.Contains(host, ".") && !isAllowed {
				found = append(found, f.at(spec, "move the code to a package that the client does not link, such as testing/goclient",
					"users of the Go client would download %s", path))
			}
		})
	}
	return found
}

// importedBy returns the packages of some files, and all of our packages that these import, also through others.
func importedBy(source *tree, isRoot func(file) bool) map[string]bool {
	packages := map[string]bool{}
	files := source.goFiles()

	for before := -1; before != len(packages); {
		before = len(packages)

		for _, f := range files {
			if isRoot(f) || packages[f.pkg()] && !f.isTest() {
				packages[f.pkg()] = true
				f.imports(func(_ *ast.ImportSpec, _, ours string) { packages[ours] = true })
			}
		}
	}
	return packages
}
