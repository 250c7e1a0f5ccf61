package arch

import (
	"go/ast"
	"strings"
	"testing"
)

// A problem that bypasses node/api/problem has no kind, and so no metric and no alert.
func TestEachProblemOfTheStatusHasAKind(t *testing.T) { report(t, problemsWithoutKind(load(t))) }

func problemsWithoutKind(source *tree) (found []finding) {
	for _, f := range source.goFiles() {
		if f.isTest() || !strings.HasPrefix(f.name, "node/") || f.pkg() == "node/api/problem" {
			continue
		}

		ast.Inspect(f.ast, func(n ast.Node) bool {
			if writesField(n, "Problems") {
				found = append(found, f.at(n, "call problem.Add", "a problem without a kind"))
			}
			return true
		})
	}
	return found
}

// writesField reports whether n assigns a field, or sets it in a literal.
func writesField(n ast.Node, name string) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for _, target := range n.Lhs {
			if field, ok := target.(*ast.SelectorExpr); ok && field.Sel.Name == name {
				return true
			}
		}
	case *ast.KeyValueExpr:
		key, ok := n.Key.(*ast.Ident)
		return ok && key.Name == name
	}
	return false
}
