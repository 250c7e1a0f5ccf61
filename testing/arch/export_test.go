package arch

import (
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/belfryhq/belfry/testing/internal/releases"
)

// The next release promises to keep each exported name.
func TestEachNewExportedNameHasAReason(t *testing.T) {
	source := load(t)
	report(t, unexplainedExports(source, lastRelease(t, source.module), exportReasons()))
}

// lastRelease returns the declarations that testing/compat has recorded.
func lastRelease(t *testing.T, module string) *tree {
	record := gunzip(t, filepath.Join("../compat/testdata", releases.Last(), "declarations.txtar.gz"))

	released := &tree{module: module, fset: token.NewFileSet()}
	for _, f := range txtar.Parse(record).Files {
		if err := released.add(strings.TrimPrefix(f.Name, module+"/"), f.Data); err != nil {
			t.Fatal(err)
		}
	}
	return released
}

// mayGrow returns whether a package is the API, the events or the client.
func mayGrow(pkg string) bool {
	return pkg == "node/api" || pkg == "eventlog" || pkg == "node/client"
}

// unexplainedExports finds new exported names without a reason, and reasons without such a name. The fields of a new type
// share its reason.
func unexplainedExports(source, released *tree, reasons map[string]string) (found []finding) {
	old := exportedNames(released)
	added := exportedNames(source)
	maps.DeleteFunc(added, func(name string, d declaration) bool {
		_, isOld := old[name]
		_, isOfOld := old[strings.TrimSuffix(name, "."+d.name.Name)]
		return isOld || d.isField && !isOfOld || mayGrow(d.file.pkg())
	})

	for _, name := range slices.Sorted(maps.Keys(added)) {
		if d := added[name]; reasons[name] == "" {
			found = append(found, d.file.at(d.name, "unexport it, move it below internal/, or give the reason in "+exportReasonsFile,
				"%s is newly exported", name))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		if _, isAdded := added[name]; !isAdded {
			found = append(found, finding{file: exportReasonsFile, line: 1, problem: name + " needs no reason", remedy: "remove the entry"})
		}
	}
	return found
}

func TestUnexplainedExportsAreFound(t *testing.T) {
	released := newTree(t, map[string]string{"p/old.go": "package p; func Old() {}; type T struct{ Moved int }; type I interface{}"})
	source := newTree(t, map[string]string{
		"p/p.go": `package p
			func Old() {}
			func Explained() {}
			func Function() {}
			const Constant, constant = 1, 2
			var Variable int
			type I interface{ Method() }
			type T struct{ Field, field int; *inner[int]; sync.Mutex }
			func (*T) Method() {}
			type inner[V any] struct{ Moved int; *inner[V] }
			func (inner[V]) Promoted() {}
			type Alias = aliased
			type aliased struct{ Field int }
			type hidden struct{ Field int }
			func (hidden) Method() {}`,
		"p/p_test.go":         "package p; func New() {}",
		"p/internal/q/q.go":   "package q; func New() {}",
		"node/api/a.go":       "package api; func New() {}",
		"node/client/c.go":    "package client; func New() {}",
		"eventlog/e.go":       "package eventlog; func New() {}",
		"eventlog/check/c.go": "package check; func New() {}",
	})
	reasons := map[string]string{"p.Explained": "cli calls it", "p.Function": "", "p.Gone": "cli called it", "p.Old": "cli calls it"}

	var got []string
	for _, f := range unexplainedExports(source, released, reasons) {
		got = append(got, strings.TrimSuffix(f.problem, " is newly exported"))
	}

	want := []string{
		"eventlog/check.New", "p.Alias", "p.Constant", "p.Function", "p.I.Method",
		"p.T.Field", "p.T.Method", "p.T.Mutex", "p.T.Promoted", "p.Variable",
		"p.Gone needs no reason", "p.Old needs no reason",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the findings are %q, want %q", got, want)
	}
}

func TestOneReasonCoversANewTypeAndItsFields(t *testing.T) {
	released := newTree(t, map[string]string{"p/p.go": "package p; type Old struct{}"})
	source := newTree(t, map[string]string{
		"p/p.go": `package p
			type Old struct{ Field int }
			type Explained struct{ A, B int }
			func (Explained) Method() {}
			type Unexplained struct{ A int }`,
	})
	reasons := map[string]string{"p.Old": "cli reads it", "p.Explained": "cli reads it", "p.Explained.B": "cli reads it"}

	wantFindings(t, unexplainedExports(source, released, reasons), []string{
		"p/p.go:4: p.Explained.Method is newly exported",
		"p/p.go:2: p.Old.Field is newly exported",
		"p/p.go:5: p.Unexplained is newly exported",
		exportReasonsFile + ":1: p.Explained.B needs no reason",
		exportReasonsFile + ":1: p.Old needs no reason",
	})
}
