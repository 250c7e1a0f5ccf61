package arch

import (
	"go/ast"
	"go/types"
	"testing"
)

// testing/internal/longtests reads one directory at a time. CI would never run a test that another package makes long.
func TestOnlyTestFilesMakeTestsLong(t *testing.T) {
	for _, f := range load(t).goFiles() {
		if f.isTest() || f.pkg() == "testing/setting" {
			continue
		}

		for node := range ast.Preorder(f.ast) {
			selector, ok := node.(*ast.SelectorExpr)
			if !ok {
				continue
			}

			if name := types.ExprString(selector); name == "setting.Long" || name == "testing.Short" {
				report(t, []finding{f.at(node, "call it in the test", "%s is outside of a test file", name)})
			}
		}
	}
}
