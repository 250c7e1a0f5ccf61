package expression

import (
	"errors"
	"regexp"
	"slices"

	"github.com/expr-lang/expr/ast"
)

// need takes a value, its path, and whether it must be a list. It returns the value, unless that is null.
func need(args ...any) (any, error) {
	if args[0] == nil {
		return nil, &MissingError{Path: args[1].(string), Null: true}
	}
	if _, text := args[0].(string); text && args[2].(bool) { // the library would go through its bytes
		return nil, errors.New(args[1].(string) + " is a text, not a list: make a list of it with split()")
	}
	return args[0], nil
}

// nullRefused finds the errors of the library for null within a list, or in place of true or false.
var nullRefused = regexp.MustCompile(`^invalid operation: .*<nil>|^invalid argument for \w+ \(type <nil>\)|^interface conversion: interface \{\} is nil`)

// needed makes null in an operand count as a missing field.
func needed(n ast.Node) ast.Node {
	switch n.(type) {
	case *ast.StringNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.ArrayNode, *ast.MapNode:
		return n
	}
	if added(n, callNeed) != nil {
		return n
	}
	return neededAs(n, false)
}

func neededAs(n ast.Node, list bool) ast.Node {
	return call(callNeed, n, &ast.StringNode{Value: source(unpaid(n))}, &ast.BoolNode{Value: list})
}

// neededUnlessAllowed is needed, except for a path with ?. in it.
func neededUnlessAllowed(n ast.Node) ast.Node {
	if args := added(unpaid(n), callField); args != nil && args[3].(*ast.BoolNode).Value {
		return n
	}
	return needed(n)
}

// needArguments makes a function refuse null, unless it has a right answer for it.
func needArguments(n *ast.BuiltinNode, loops bool) {
	for at, argument := range n.Arguments {
		switch predicate, is := argument.(*ast.PredicateNode); {
		case at == 0 && loops:
			n.Arguments[at] = neededAs(argument, true)
		case slices.Contains([]string{"type", "toJSON", "first", "last", "get", "map", "reduce"}, n.Name):
		case is:
			predicate.Node = needed(predicate.Node)
		default:
			n.Arguments[at] = needed(argument)
		}
	}
}

// needCompared keeps null from making the comparisons within a negation hold. Without a negation they are false for null
// anyway, and any() can go on to the next element.
func needCompared(negated ast.Node) {
	ast.Find(negated, func(n ast.Node) bool {
		for _, name := range []string{callEqual, callIn} {
			operands := added(n, name)
			for at := range operands {
				operands[at] = neededUnlessAllowed(operands[at])
			}
		}
		return false
	})
}
