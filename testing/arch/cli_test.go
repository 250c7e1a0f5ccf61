package arch

import (
	"go/ast"
	"strings"
	"testing"
)

func TestCommandsLookUpNoFlags(t *testing.T)       { report(t, flagLookups(load(t))) }
func TestOptionsHavePointerReceivers(t *testing.T) { report(t, copiedOptions(load(t))) }

// flagLookups finds packages of cli that could ask the parser for a flag by its name.
func flagLookups(source *tree) (found []finding) {
	for _, f := range source.goFiles() {
		if f.isTest() || !within(f.pkg(), "cli") || f.pkg() == "cli/internal/kit/bind" || f.pkg() == "cli/internal/kit/cmdkit" {
			continue
		}

		f.imports(func(spec *ast.ImportSpec, path, _ string) {
			if within(path, "github.com/urfave/cli") {
				found = append(found, f.at(spec, "bind the flag to a field with cli/internal/kit/bind", "only bind and cmdkit may import urfave"))
			}
		})
	}
	return found
}

// copiedOptions finds methods of options with a value receiver. "Run: opts.run" would copy the options before the flags
// are read, and the command would silently ignore them all.
func copiedOptions(source *tree) (found []finding) {
	for _, f := range source.goFiles() {
		if !within(f.pkg(), "cli/internal/cmd") {
			continue
		}

		for _, d := range f.ast.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Recv == nil {
				continue
			}

			receiver, isValue := fn.Recv.List[0].Type.(*ast.Ident)
			if isValue && strings.HasSuffix(strings.ToLower(receiver.Name), "options") {
				found = append(found, f.at(fn, "use a pointer receiver", "%s.%s copies the options", receiver.Name, fn.Name.Name))
			}
		}
	}
	return found
}
