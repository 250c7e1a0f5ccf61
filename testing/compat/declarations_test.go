package compat_test

import (
	"bytes"
	"compress/gzip"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"testing"

	gopackages "golang.org/x/tools/go/packages"
	"golang.org/x/tools/txtar"
)

// declarations are the Go files of a module without comments and function bodies, each below its import path.
// The compiler's export data would repeat the types of all libraries for each package.
type declarations []txtar.File

const declarationsFile = "declarations.txtar.gz"

// declarationsOf returns the declarations that the module in dir has on Linux.
func declarationsOf(t *testing.T, dir string) (all declarations) {
	for _, p := range loadForLinux(t, dir, gopackages.NeedName|gopackages.NeedFiles, "./...") {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		for _, name := range p.GoFiles {
			all = append(all, txtar.File{Name: p.PkgPath + "/" + filepath.Base(name), Data: withoutBodies(t, name)})
		}
	}
	return all
}

func loadForLinux(t *testing.T, dir string, mode gopackages.LoadMode, patterns ...string) []*gopackages.Package {
	loaded, err := gopackages.Load(&gopackages.Config{Mode: mode, Dir: dir, Env: append(os.Environ(), "GOOS=linux")}, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

func withoutBodies(t *testing.T, name string) []byte {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = &ast.BlockStmt{}
		}
	}

	var source bytes.Buffer
	if err := printer.Fprint(&source, positions, file); err != nil {
		t.Fatal(err)
	}
	return source.Bytes()
}

func (all declarations) write(t *testing.T, dir string) {
	var compressed bytes.Buffer
	compressor := gzip.NewWriter(&compressed)
	if _, err := compressor.Write(txtar.Format(&txtar.Archive{Files: all})); err != nil {
		t.Fatal(err)
	}
	if err := compressor.Close(); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile(filepath.Join(dir, declarationsFile), compressed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

func readDeclarations(t *testing.T, dir string) declarations {
	compressed, err := os.ReadFile(filepath.Join(dir, declarationsFile))
	if err != nil {
		t.Fatal(err)
	}

	decompressor, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	archive, err := io.ReadAll(decompressor)
	if err != nil {
		t.Fatal(err)
	}
	return txtar.Parse(archive).Files
}
