package arch

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

func TestPurePackagesArePure(t *testing.T) { report(t, impurities(load(t), purePackages())) }

// purePackages use no clock, no I/O and no random numbers.
func purePackages() []string {
	return []string{
		"cli/project/crontab",
		"node/scheduler/fair", "node/scheduler/forecast",
		"node/command", "node/command/celery", "node/command/cron", "node/command/datetext", "node/command/expression", "node/command/samework",
		"node/cluster/generation", "node/auth/access",
		"node/record", "node/record/confidential", "node/record/signature", "node/record/title",
		"node/api", "node/api/fileset", "node/api/jsonsplit", "node/api/problem",
		"projection", "projection/canvas", "projection/internal/traceback", "projection/work",
		"eventlog", "eventlog/encrypted",
		"exec/packages/lock", "exec/packages/script", "exec/sys/ansi",
	}
}

func TestPurePackagesExist(t *testing.T) {
	files := load(t).goFiles()
	for _, pkg := range purePackages() {
		if !slices.ContainsFunc(files, func(f file) bool { return f.pkg() == pkg }) {
			t.Errorf("%s is on the list of pure packages, but has no Go files", pkg)
		}
	}
}

// impureLibraries use the clock, files, the network or random numbers.
func impureLibraries() []string {
	return []string{
		"net", "os", "io/ioutil", "syscall", "log", "database", "plugin", "runtime", "embed",
		"math/rand", "crypto/rand", "testing",
	}
}

// clockNames are the names in package time that read the clock, wait, or read files. Pure packages may use the rest.
func clockNames() []string {
	return []string{
		"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker",
		"Local", "LoadLocation",
	}
}

// impurities finds impure code in packages that must be pure.
func impurities(source *tree, pure []string) (found []finding) {
	const remedy = "let the caller pass in the value: decisions must be the same on every node and in every replay"
	for _, f := range source.goFiles() {
		if !slices.Contains(pure, f.pkg()) || f.isTest() {
			continue
		}
		f.imports(func(spec *ast.ImportSpec, path, _ string) {
			if isImpure(path) {
				found = append(found, f.at(spec, remedy, "%s is pure and may not import %s", f.pkg(), path))
			}
			if path == "time" && spec.Name != nil && spec.Name.Name == "." {
				found = append(found, f.at(spec, "import it by name", "%s is pure: a dot import of time hides the clock", f.pkg()))
			}
		})
		for _, use := range clockUses(f) {
			found = append(found, f.at(use, remedy, "%s is pure and may not use time.%s", f.pkg(), use.Sel.Name))
		}
	}
	return found
}

func isImpure(path string) bool {
	for _, library := range impureLibraries() {
		if within(path, library) {
			return true
		}
	}
	return strings.Contains(path, "nats") || strings.Contains(path, "raft")
}

// clockUses finds uses of the clock, also if package time is imported under another name.
func clockUses(f file) (uses []*ast.SelectorExpr) {
	name := ""
	f.imports(func(spec *ast.ImportSpec, path, _ string) {
		if path == "time" {
			name = "time"
			if spec.Name != nil {
				name = spec.Name.Name
			}
		}
	})
	if name == "" {
		return nil
	}
	forbidden := make(map[string]bool)
	for _, n := range clockNames() {
		forbidden[n] = true
	}
	ast.Inspect(f.ast, func(n ast.Node) bool {
		use, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		// The parser sets Obj for names that the file declares, such as a variable called time.
		of, ok := use.X.(*ast.Ident)
		if ok && of.Name == name && of.Obj == nil && forbidden[use.Sel.Name] {
			uses = append(uses, use)
		}
		return true
	})
	return uses
}
