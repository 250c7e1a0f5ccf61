package arch

import (
	"go/ast"
	"strings"
	"testing"
)

func TestProductCodeImportsNoTestCode(t *testing.T)          { report(t, testCodeInProducts(load(t))) }
func TestTheJudgeImportsOnlyTheStandardLibrary(t *testing.T) { report(t, judgeImports(load(t))) }
func TestLibrariesOfOnePackage(t *testing.T)                 { report(t, strayLibraries(load(t))) }

// judges is the judge, which shares no code with what it judges.
const judges = "eventlog/check"

// report fails the test for each finding.
func report(t *testing.T, findings []finding) {
	t.Helper()
	for _, f := range findings {
		t.Error(f)
	}
}

// testCodeInProducts finds test libraries in product code.
func testCodeInProducts(source *tree) (found []finding) {
	for _, f := range source.goFiles() {
		if f.isTest() || f.isTesting() {
			continue
		}
		f.imports(func(spec *ast.ImportSpec, path, ours string) {
			if isTestPackage(path) || isTestPackage(ours) {
				found = append(found, f.at(spec, "move the code to a _test.go file or below testing/",
					"product code imports %s, which is for tests", path))
			}
		})
	}
	return found
}

// judgeImports finds imports of the judge other than the standard library.
func judgeImports(source *tree) (found []finding) {
	for _, f := range source.goFiles() {
		if f.isTest() || !within(f.pkg(), judges) {
			continue
		}
		f.imports(func(spec *ast.ImportSpec, path, ours string) {
			host, _, _ := strings.Cut(path, "/")
			if strings.Contains(host, ".") && !within(ours, judges) {
				found = append(found, f.at(spec, "write the code again in "+judges, "the judge may not import %s", path))
			}
		})
	}
	return found
}

func isTestPackage(path string) bool {
	for _, library := range []string{
		"testing", "net/http/httptest",
		"pgregory.net/rapid", "github.com/anishathalye/porcupine", "github.com/nats-io/nats-server/v2/test",
	} {
		if within(path, library) {
			return true
		}
	}
	return false
}

// strayLibraries finds libraries outside of the package that may use them.
func strayLibraries(source *tree) (found []finding) {
	allowed := map[string]string{
		"github.com/urfave/cli":          "cli",
		"github.com/arran4/golang-ical":  "node/web/ical",
		"github.com/teambition/rrule-go": "node/web/ical",
		"github.com/xuri/excelize":       "node/web/sheet",
		"github.com/hashicorp/raft":      "node/cluster/membership",
	}
	for _, f := range source.goFiles() {
		if f.isTest() || f.isTesting() {
			continue
		}
		f.imports(func(spec *ast.ImportSpec, path, _ string) {
			for library, home := range allowed {
				if within(path, library) && !within(f.pkg(), home) {
					found = append(found, f.at(spec, "let "+home+" offer what is needed", "only %s may import %s", home, library))
				}
			}
		})
	}
	return found
}

// within returns whether path is top or below it.
func within(path, top string) bool {
	return path == top || strings.HasPrefix(path, top+"/")
}
