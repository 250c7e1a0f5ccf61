// Command longtests prints the arguments with which go test runs only the tests that -short skips or shortens. So make
// check need not repeat the tests of make test.
//
//	go test $(go run ./testing/internal/longtests ./cli ./node/query)
//
// The path of a Go file selects only the long tests of that file. With -optional, it prints nothing if there is no long test.
//
// A test is long if it uses setting.Long or testing.Short, also through other declarations of its directory.
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var errNoLongTest = errors.New("these paths have no long test")

func main() {
	isOptional := flag.Bool("optional", false, "accept paths without a long test")
	flag.Parse()

	args, err := arguments(flag.Args())
	if *isOptional && errors.Is(err, errNoLongTest) {
		return
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "longtests:", err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(args, " "))
}

// arguments returns the flag -run, and those of the directories that have a long test.
func arguments(paths []string) ([]string, error) {
	dirs, wanted, err := readPaths(paths)
	if err != nil {
		return nil, err
	}

	var tests, selected []string
	for _, dir := range dirs {
		users, err := readUsers(dir)
		if err != nil {
			return nil, err
		}

		long := users.longTests()
		if !slices.Contains(paths, dir) {
			long = slices.DeleteFunc(long, func(test string) bool { return !wanted[test] })
		}
		if len(long) > 0 {
			tests = append(tests, long...)
			selected = append(selected, dir)
		}
	}
	if len(tests) == 0 {
		return nil, errNoLongTest
	}

	slices.Sort(tests)
	return append([]string{"-run=^(" + strings.Join(tests, "|") + ")$"}, selected...), nil
}

// readPaths returns the directories of the paths, and the functions of the paths that are Go files.
func readPaths(paths []string) (dirs []string, functions map[string]bool, _ error) {
	functions = map[string]bool{}
	for _, path := range paths {
		if filepath.Ext(path) != ".go" {
			dirs = append(dirs, path)
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, nil, err
		}
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				functions[function.Name.Name] = true
			}
		}

		dir, _ := filepath.Split(path) // unlike Dir, it keeps the "./" that go test needs
		dirs = append(dirs, dir)
	}
	return slices.Compact(dirs), functions, nil
}

// users maps a name to the declarations that mention it. It ignores scopes, which can only add tests.
type users map[string][]string

func readUsers(dir string) (users, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	found := users{}
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != ".go" {
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, entry.Name()), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		ast.Inspect(file, found.visitDeclaration)
	}
	return found, nil
}

func (u users) visitDeclaration(node ast.Node) (descend bool) {
	switch declaration := node.(type) {
	case *ast.FuncDecl:
		u.add(declaration.Name.Name, declaration)
	case *ast.ValueSpec:
		for _, name := range declaration.Names {
			u.add(name.Name, declaration)
		}
	default:
		return true
	}
	return false
}

func (u users) add(user string, declaration ast.Node) {
	for node := range ast.Preorder(declaration) {
		if ident, ok := node.(*ast.Ident); ok {
			u[ident.Name] = append(u[ident.Name], user)
		}
	}
}

func (u users) longTests() (tests []string) {
	seen := map[string]bool{}
	queue := []string{"Long", "Short"}

	for n := 0; n < len(queue); n++ {
		for _, user := range u[queue[n]] {
			if seen[user] {
				continue
			}

			seen[user] = true
			queue = append(queue, user)
			if strings.HasPrefix(user, "Test") || strings.HasPrefix(user, "Fuzz") {
				tests = append(tests, user)
			}
		}
	}
	return tests
}
