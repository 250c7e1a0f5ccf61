package expression

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
)

// need takes a value, its path, and whether it must be a list. It returns the value, unless that is null.
func need(args ...any) (any, error) {
	if args[0] == nil {
		return nil, &MissingError{Path: args[1].(string), Null: true}
	}
	if _, text := args[0].(string); text && args[2].(bool) { // the library would go through its bytes
		return nil, errors.New(args[1].(string) + " is a string, not a list: make a list of it with split()")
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
	return neededAs(keyAsString(n), false)
}

// keyAsString lets a null run.key count as "" in an operand. Stored automations test for a key with run.key != "".
func keyAsString(n ast.Node) ast.Node {
	if source(unpaid(n)) != "run.key" {
		return n
	}
	return &ast.BinaryNode{Operator: "??", Left: n, Right: &ast.StringNode{}}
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

// negate keeps null from making the comparisons within a negation hold, in the condition of a rule. Elsewhere a missing field
// is a failure, so comparisons take null as a value: it may be the result of a wait that has timed out.
func (r *rewriter) negate(negated ast.Node) {
	ast.Find(negated, func(n ast.Node) bool {
		for _, name := range []string{callEqual, callIn} {
			if operands := added(n, name); operands != nil && r.language.ofWhen && !r.inLoop[n] {
				operands[0], operands[1] = neededUnlessAllowed(operands[0]), neededUnlessAllowed(operands[1])
			}
		}
		return false
	})
}

// guarded makes each part of a predicate false for an element that lacks its fields. The library cannot go on after an error.
func guarded(n ast.Node) ast.Node {
	switch n := n.(type) {
	case *ast.BinaryNode:
		if opposite(n) != "" {
			n.Left, n.Right = guarded(n.Left), guarded(n.Right)
			return n
		}
	case *ast.ConditionalNode:
		n.Exp1, n.Exp2 = guarded(n.Exp1), guarded(n.Exp2)
		return guard(needed(n.Cond), n)
	case *ast.UnaryNode: // not (a or b) is (not a) and (not b)
		not := func(of ast.Node) ast.Node { return guarded(&ast.UnaryNode{Operator: n.Operator, Node: needed(of)}) }
		if args := added(n.Node, callNeed); args != nil && opposite(args[0]) != "" {
			b := args[0].(*ast.BinaryNode)
			return &ast.BinaryNode{Operator: opposite(b), Left: not(b.Left), Right: not(b.Right)}
		}
	}
	return guard(needed(n), n)
}

// opposite is "or" for an "and", "and" for an "or", and "" for other nodes.
func opposite(n ast.Node) string {
	if b, ok := n.(*ast.BinaryNode); ok {
		return map[string]string{"and": "or", "&&": "or", "or": "and", "||": "and"}[b.Operator]
	}
	return ""
}

// guard puts a test before part for each path that n reads in any case.
func guard(n, part ast.Node) ast.Node {
	var operands []ast.Node
	switch n := n.(type) {
	case *ast.CallNode:
		if test := testOf(n); test != nil {
			return &ast.BinaryNode{Operator: "and", Left: test, Right: part}
		}
		operands = n.Arguments
	case *ast.BuiltinNode:
		operands = n.Arguments
	case *ast.UnaryNode:
		operands = []ast.Node{n.Node}
	case *ast.BinaryNode:
		if operands = []ast.Node{n.Left}; opposite(n) == "" && n.Operator != "??" {
			operands = append(operands, n.Right)
		}
	}
	for _, operand := range operands {
		part = guard(operand, part)
	}
	return part
}

// testOf returns a condition that is false if n is a plain path that would fail as missing or null; nil for other nodes.
func testOf(n ast.Node) ast.Node {
	need := added(n, callNeed)
	if need != nil {
		n = unpaid(need[0])
	}
	if args := added(n, callField); strings.Contains(source(n), "…") || need == nil && (args == nil || args[3].(*ast.BoolNode).Value) {
		return nil
	}
	n = copyOf(n, new(nodesMax))
	if allowMissing(n); need != nil {
		return &ast.BinaryNode{Operator: "!=", Left: n, Right: &ast.NilNode{}}
	}
	return call(callField, append(added(n, callField), &ast.NilNode{})...)
}
