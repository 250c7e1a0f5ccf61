package expression

import (
	"errors"
	"reflect"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
)

// nodesMax bounds the tree of an expression. One of 2,000 characters has fewer, unless its shared nodes are nested.
const nodesMax = 5000

// parse returns a tree without shared nodes. The library uses b twice in a < b < c, and a in a ?: b. Then rewriter would
// visit its own calls, and each level of nesting would double the time to compile.
func parse(text string) (ast.Node, error) {
	tree, err := parser.ParseWithConfig(text, newConfig())
	if err != nil {
		return nil, oneLine(err)
	}
	left := nodesMax
	node := copyOf(tree.Node, &left)
	if left < 0 {
		return nil, errors.New("it has too many parts: let the function do that")
	}
	return node, nil
}

// copyOf copies a tree, until no nodes are left.
func copyOf(node ast.Node, left *int) ast.Node {
	if *left--; node == nil || *left < 0 {
		return node
	}
	copied := reflect.New(reflect.TypeOf(node).Elem())
	copied.Elem().Set(reflect.ValueOf(node).Elem())
	for _, field := range copied.Elem().Fields() {
		if !field.CanSet() {
			continue
		}
		switch child := field.Addr().Interface().(type) {
		case *ast.Node:
			*child = copyOf(*child, left)
		case *[]ast.Node:
			children := make([]ast.Node, len(*child))
			for n := range children {
				children[n] = copyOf((*child)[n], left)
			}
			*child = children
		}
	}
	return copied.Interface().(ast.Node)
}
