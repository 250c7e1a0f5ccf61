package compat_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	gopackages "golang.org/x/tools/go/packages"
)

// errLibraryGone is tolerated. If an exported name needs the library, its type is invalid, and counts as changed.
var errLibraryGone = errors.New("the module no longer requires this library")

// checker finds the types of declarations. Its maps are by import path.
type checker struct {
	t         *testing.T
	positions *token.FileSet
	files     map[string][]*ast.File
	checked   map[string]*types.Package
}

// importable returns, for each version of a module, the packages of which other modules can use a name.
// The versions share their libraries, since loading those takes most of the time.
func importable(t *testing.T, versions map[string]declarations) map[string]packages {
	checkers := map[string]*checker{}
	var imports []string
	for name, all := range versions {
		checkers[name] = &checker{t: t, positions: token.NewFileSet(), files: map[string][]*ast.File{}}
		imports = append(imports, checkers[name].parse(all)...)
	}

	libraries := loadLibraries(t, imports)

	found := map[string]packages{}
	for name, c := range checkers {
		c.checked = maps.Clone(libraries)
		found[name] = c.importable()
	}
	return found
}

// loadLibraries returns those of the packages that the module still requires.
func loadLibraries(t *testing.T, imports []string) map[string]*types.Package {
	libraries := map[string]*types.Package{}
	slices.Sort(imports)
	for _, library := range loadForLinux(t, ".", gopackages.NeedName|gopackages.NeedTypes, slices.Compact(imports)...) {
		if len(library.Errors) == 0 {
			libraries[library.PkgPath] = library.Types
		}
	}
	return libraries
}

func (c *checker) importable() packages {
	found := packages{}
	for importPath := range c.files {
		p, err := c.Import(importPath)
		if err != nil {
			c.t.Fatal(err)
		}
		public := p.Name() != "main" && !strings.Contains(importPath+"/", "/internal/")
		if public && slices.ContainsFunc(p.Scope().Names(), token.IsExported) {
			found[strings.TrimPrefix(importPath, module)] = p
		}
	}
	return found
}

// parse fills c.files, and returns their imports from outside the module.
func (c *checker) parse(all declarations) []string {
	libraries := map[string]bool{}
	for _, source := range all {
		file, err := parser.ParseFile(c.positions, source.Name, source.Data, parser.SkipObjectResolution)
		if err != nil {
			c.t.Fatal(err)
		}
		importPath := path.Dir(source.Name)
		c.files[importPath] = append(c.files[importPath], file)

		for _, spec := range file.Imports {
			if imported := strings.Trim(spec.Path.Value, `"`); !strings.HasPrefix(imported, module) {
				libraries[imported] = true
			}
		}
	}
	return slices.Collect(maps.Keys(libraries))
}

// Import implements [types.Importer].
func (c *checker) Import(importPath string) (*types.Package, error) {
	if p := c.checked[importPath]; p != nil {
		return p, nil
	}
	if c.files[importPath] == nil {
		return nil, errLibraryGone
	}

	cfg := types.Config{Importer: c, IgnoreFuncBodies: true, Error: c.report}
	p, _ := cfg.Check(importPath, c.positions, c.files[importPath], nil) // report gets the errors
	c.checked[importPath] = p
	return p, nil
}

func (c *checker) report(err error) {
	if !strings.Contains(err.Error(), errLibraryGone.Error()) { // go/types does not wrap errors
		c.t.Error(err)
	}
}
