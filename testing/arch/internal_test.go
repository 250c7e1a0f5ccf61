package arch

import (
	"bytes"
	"compress/gzip"
	"go/ast"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// A release promises to keep each name that other modules can import.
func TestNewPackagesAreInternal(t *testing.T) {
	source := load(t)
	report(t, needlessPublicPackages(source, releasedPackages(t, source.module)))
}

// needlessPublicPackages finds the packages that are not released, and that could be below internal/.
func needlessPublicPackages(source *tree, released map[string]bool) (found []finding) {
	shared := sharedPackages(source)
	seen := make(map[string]bool)

	for _, f := range source.goFiles() {
		pkg := f.pkg()
		if !f.isImportable() || released[pkg] || shared[pkg] || seen[pkg] {
			continue
		}

		seen[pkg] = true
		found = append(found, f.at(nil, "move it below "+topFolder(pkg)+"/internal",
			"package %s is new, and no other top-level folder needs it", pkg))
	}
	return found
}

// isImportable returns whether other modules can use the file.
func (f file) isImportable() bool {
	return !f.isTest() && f.ast.Name.Name != "main" && !slices.Contains(strings.Split(f.pkg(), "/"), "internal")
}

// sharedPackages returns the packages that another top-level folder imports. Tests count only for packages below testing.
func sharedPackages(source *tree) map[string]bool {
	shared := make(map[string]bool)
	for _, f := range source.goFiles() {
		isProduct := !f.isTest() && !f.isTesting()
		f.imports(func(_ *ast.ImportSpec, _, ours string) {
			if topFolder(ours) != topFolder(f.name) && (isProduct || isTestPackage(ours)) {
				shared[ours] = true
			}
		})
	}
	return shared
}

func topFolder(name string) string {
	top, _, _ := strings.Cut(name, "/")
	return top
}

// releasedPackages returns the packages of all releases that testing/compat has recorded.
func releasedPackages(t *testing.T, module string) map[string]bool {
	archives, err := filepath.Glob("../compat/testdata/*/declarations.txtar.gz")
	if err != nil || len(archives) == 0 {
		t.Fatal("testing/compat has no declarations of releases", err)
	}

	released := make(map[string]bool)
	for _, archive := range archives {
		for _, f := range txtar.Parse(gunzip(t, archive)).Files {
			released[strings.TrimPrefix(path.Dir(f.Name), module+"/")] = true
		}
	}
	return released
}

func gunzip(t *testing.T, name string) []byte {
	compressed, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}

	decompressor, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}

	content, err := io.ReadAll(decompressor)
	if err != nil {
		t.Fatal(err)
	}
	return content
}
