package expression

import (
	"cmp"

	"github.com/expr-lang/expr/ast"
)

// CheckTexts calls check for each literal text that a valid condition compares with a path, by ==, !=, in or not in.
// It returns the first error.
func (l Language) CheckTexts(condition string, check func(path []string, text string) error) error {
	tree, err := l.parse(condition)
	if err != nil {
		return err
	}
	compare := func(operand ast.Node, others ...ast.Node) {
		path := namesOf(unpaid(operand))
		for _, other := range others {
			if text, ok := other.(*ast.StringNode); ok && path != nil {
				err = cmp.Or(err, check(path, text.Value))
			}
		}
	}
	rewritten := &ast.ArrayNode{Nodes: []ast.Node{tree}} // compileNode replaces the children of a node, but not the node
	_, _ = l.compileNode(rewritten)                      // Condition reports its errors
	ast.Find(rewritten, func(n ast.Node) bool {
		if sides := added(n, callEqual); sides != nil {
			compare(sides[0], sides[1])
			compare(sides[1], sides[0])
		} else if sides := added(n, callIn); sides != nil {
			if list, ok := sides[1].(*ast.ArrayNode); ok {
				compare(sides[0], list.Nodes...)
			}
		}
		return err != nil
	})
	return err
}
