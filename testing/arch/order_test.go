package arch

import (
	"go/ast"
	"path"
	"slices"
	"testing"
)

const orderFile = "testing/arch/order_test.go"

func TestEveryPackageHasASubject(t *testing.T) {
	loaded := load(t)
	if len(loaded.goFiles()) == 0 {
		t.Fatal("no Go files were found")
	}
	report(t, unknownPackages(loaded, folders()))
}

func TestFoldersImportOnlyDownwards(t *testing.T) { report(t, upwardImports(load(t), folders())) }

// folders lists the subjects from the top down. A package may import those of its own folder, and of the folders after it.
// A folder includes the packages below it, unless it has folders of its own on this list.
func folders() []string {
	return []string{
		"testing",

		"cli/belfry", "cli", "cli/internal/cmd", "cli/project", "cli/internal/kit", "cli/internal/show",

		"node/server", "node/web", "node/ops", "node/service", "node/query", "node/scheduler", "node/command",
		"node/storage", "node/cluster", "node/auth", "node/record", "node/manual", "node/client", "node/api", "node/clock",

		"projection",
		"eventlog",

		"exec/standalone", "exec/python", "exec", "exec/packages", "exec/workflows", "exec/credential", "exec/wire", "exec/sys",
	}
}

// placeOf returns the index of the folder that has a package, or -1.
func placeOf(order []string, pkg string) int {
	for folder := pkg; folder != "."; folder = path.Dir(folder) {
		isDivided := slices.ContainsFunc(order, func(other string) bool { return other != folder && within(other, folder) })
		if place := slices.Index(order, folder); place >= 0 && (folder == pkg || !isDivided) {
			return place
		}
	}
	return -1
}

// unknownPackages finds packages outside of all folders of the order.
func unknownPackages(source *tree, order []string) (found []finding) {
	seen := make(map[string]bool)
	for _, f := range source.goFiles() {
		if seen[f.pkg()] || placeOf(order, f.pkg()) >= 0 {
			continue
		}

		seen[f.pkg()] = true
		found = append(found, f.at(nil, "move it into the folder of its subject", "package %s is in no folder of %s", f.pkg(), orderFile))
	}
	return found
}

// upwardImports finds imports of a higher folder outside of tests. It reports each once for a package.
func upwardImports(source *tree, order []string) (found []finding) {
	seen := make(map[[2]string]bool)
	for _, f := range source.goFiles() {
		if f.isTest() {
			continue
		}

		f.imports(func(spec *ast.ImportSpec, _, ours string) {
			pair := [2]string{f.pkg(), ours}
			if place := placeOf(order, ours); place < 0 || place >= placeOf(order, f.pkg()) || seen[pair] {
				return
			}

			seen[pair] = true
			found = append(found, f.at(spec, "let the caller pass in what is needed, or move the shared code down",
				"%s may not import %s, which is above it in %s", f.pkg(), ours, orderFile))
		})
	}
	return found
}
