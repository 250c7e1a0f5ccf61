package arch

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// TypeScript allows cycles. This test also counts the imports of types, which the bundler drops.
func TestTheWebUIHasNoImportCycle(t *testing.T) {
	imports := moduleImports(t, os.DirFS("../../node/web/ui/src"))
	if len(imports["main"]) == 0 {
		t.Fatal("the imports of main.tsx were not found")
	}

	if cycle := firstCycle(imports); cycle != nil {
		t.Errorf("these modules import each other: %s; move the shared part into a module of its own", strings.Join(cycle, " → "))
	}
}

func TestAnImportCycleIsFound(t *testing.T) {
	sources := fstest.MapFS{
		"main.tsx":    {Data: []byte("import { a } from \"./pages/a\"\nimport { b } from \"./b\"")},
		"pages/a.tsx": {Data: []byte("import {\n  b,\n} from \"../b\"")},
		"b.ts":        {Data: []byte(`const later = () => import("./main")`)},
	}
	if cycle := firstCycle(moduleImports(t, sources)); cycle != nil {
		t.Errorf("found the cycle %q, want none", cycle)
	}

	sources["b.ts"].Data = []byte(`import type { A } from "./pages/a"`)
	if got, want := firstCycle(moduleImports(t, sources)), []string{"b", "pages/a", "b"}; !slices.Equal(got, want) {
		t.Errorf("found the cycle %q, want %q", got, want)
	}
}

// staticImport does not match import(), with which main.tsx loads its pages later.
var staticImport = regexp.MustCompile(`(?m)(?:^import|\bfrom) "(\.[^"]*)"`)

// moduleImports returns the modules that each TypeScript module imports. Their paths have no extension.
func moduleImports(t *testing.T, sources fs.FS) map[string][]string {
	imports := map[string][]string{}
	err := fs.WalkDir(sources, ".", func(name string, _ fs.DirEntry, err error) error {
		extension := path.Ext(name)
		if err != nil || extension != ".ts" && extension != ".tsx" {
			return err
		}

		text, err := fs.ReadFile(sources, name)
		if err != nil {
			return err
		}

		module := strings.TrimSuffix(name, extension)
		for _, match := range staticImport.FindAllSubmatch(text, -1) {
			imports[module] = append(imports[module], path.Join(path.Dir(name), string(match[1])))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return imports
}

// firstCycle returns a chain of imports that ends where it begins, or nil.
func firstCycle(imports map[string][]string) []string {
	visited := map[string]bool{}

	var search func(chain, modules []string) []string
	search = func(chain, modules []string) []string {
		for _, module := range modules {
			if n := slices.Index(chain, module); n >= 0 {
				return append(chain[n:], module)
			}
			if visited[module] {
				continue
			}

			visited[module] = true
			if cycle := search(append(chain, module), imports[module]); cycle != nil {
				return cycle
			}
		}
		return nil
	}
	return search(nil, slices.Sorted(maps.Keys(imports)))
}
