package expression

import (
	"errors"
	"fmt"
	"slices"

	"github.com/expr-lang/expr/ast"
)

// valuesMax bounds the paths that Values evaluates.
const valuesMax = 10

// PathValue is a path of an expression, such as data.amount, and its value in words.
type PathValue struct{ Path, Value string }

// Values returns the paths of a valid expression with their values, to show why it gave its result.
func (l Language) Values(text string, s *Scope) (values []PathValue) {
	tree, _ := l.parse(text)
	var paths []ast.Node
	ast.Find(tree, func(n ast.Node) bool {
		if member, ok := n.(*ast.MemberNode); ok { // it comes after the shorter path that it continues
			paths = append(slices.DeleteFunc(paths, func(shorter ast.Node) bool { return shorter == member.Node }), n)
		}
		return false
	})
	*s.Budget = budget
	for _, node := range paths[:min(len(paths), valuesMax)] {
		path, left := node.String(), nodesMax
		p, err := l.compileNode(copyOf(node, &left))
		if err != nil || slices.ContainsFunc(values, func(v PathValue) bool { return v.Path == path }) {
			continue // a path such as .price has a value only within its loop
		}
		values = append(values, PathValue{path, inWords(p.run(s))})
	}
	return values
}

func inWords(value any, err error) string {
	_, isWithheld := errors.AsType[withheld](err)

	switch name, signal := signalName(value); {
	case isWithheld:
		return "encrypted"
	case err != nil:
		return "missing"
	case value == nil:
		return "nil"
	case signal:
		return fmt.Sprintf("the signal %q", name)
	case findWithheld(value) != nil:
		return "partly encrypted"
	}
	encoded, _ := marshal(value) // it was read from JSON
	return string(encoded)
}
