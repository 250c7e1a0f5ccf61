package expression

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp/syntax"
	"slices"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser/utils"
)

// rewriter makes an expression pay for its values, makes missing fields errors, and calls the corrected functions and
// operators. ast.Walk calls it for the children of a node before the node.
type rewriter struct {
	language Language
	refused  error
	inLoop   map[ast.Node]bool // the nodes within predicates that it has finished
}

// refuse notes the first mistake.
func (r *rewriter) refuse(at ast.Node, err error) {
	if r.refused == nil && err != nil {
		r.refused = &file.Error{Location: at.Location(), Message: err.Error()}
	}
}

// Visit implements ast.Visitor.
func (r *rewriter) Visit(node *ast.Node) {
	switch n := (*node).(type) {
	case *ast.IdentifierNode:
		r.refuse(n, r.language.checkVariable(n.Value))
		*node = paid(n)
	case *ast.PointerNode:
		*node = paid(n)
	case *ast.StringNode:
		*node = r.language.literal(n)
	case *ast.BuiltinNode:
		r.finishPredicates(n)
		if n.Name == "len" {
			spareDelivery(n.Arguments...)
		}
		*node = paid(builtinCall(n))
	case *ast.SliceNode:
		from, to := cmp.Or[ast.Node](n.From, &ast.IntegerNode{}), cmp.Or[ast.Node](n.To, &ast.IntegerNode{Value: math.MaxInt})
		*node = paid(call(callSlice, needed(n.Node), needed(from), needed(to)))
	case *ast.UnaryNode:
		if n.Node = needed(n.Node); n.Operator == "not" || n.Operator == "!" {
			r.negate(n.Node)
		}
	case *ast.CallNode:
		n.Callee = unpaid(n.Callee)
		if name := source(n.Callee); name != "replace" && name != "join" {
			r.refused = fmt.Errorf("there is no function %s: write it like lower(event.name), and see belfry docs expressions for those that exist", name)
		}
		for at := range n.Arguments {
			n.Arguments[at] = needed(n.Arguments[at])
		}
		*node = paid(n)
	case *ast.MemberNode:
		of := unpaid(n.Node) // a path pays for its end alone
		path := &ast.StringNode{Value: source(of) + step(n.Property)}
		*node = paid(call(callField, of, n.Property, path, &ast.BoolNode{}))
		if names := namesOf(unpaid(*node)); names != nil && r.language.CheckPath != nil {
			r.refuse(n, r.language.CheckPath(names))
		}
	case *ast.ChainNode:
		*node = n.Node
		allowMissing(n.Node)
	case *ast.BinaryNode:
		*node = r.binary(n)
	}
}

func (r *rewriter) finishPredicates(n *ast.BuiltinNode) {
	for _, argument := range n.Arguments {
		if predicate, is := argument.(*ast.PredicateNode); is {
			if r.language.ofWhen && !slices.Contains([]string{"map", "reduce", "sum", "sortBy", "groupBy"}, n.Name) {
				predicate.Node = guarded(predicate.Node)
			}
			ast.Find(predicate, func(within ast.Node) bool { r.inLoop[within] = true; return false })
			predicate.Node = paidForLength(paid(predicate.Node))
		}
	}
}

func builtinCall(n *ast.BuiltinNode) ast.Node {
	needArguments(n, builtin.Builtins[builtin.Index[n.Name]].Predicate)
	switch {
	case n.Name == "sum" && len(n.Arguments) > 0:
		n.Name, n.Arguments = "map", append(n.Arguments, &ast.PredicateNode{Node: &ast.PointerNode{}})[:2]
		return call(callSum, n)
	case corrections()[n.Name] != nil:
		c := call("$"+n.Name, n.Arguments...)
		c.SetLocation(n.Location())
		return c
	}
	return n
}

func (r *rewriter) binary(n *ast.BinaryNode) ast.Node {
	if n.Operator == "??" || isNil(n.Left) || isNil(n.Right) {
		if allowMissing(n.Left); isNil(n.Left) {
			allowMissing(n.Right)
		}
		if n.Operator == "==" || n.Operator == "!=" {
			spareDelivery(n.Left, n.Right)
		}
		if n.Operator != "matches" {
			return n
		}
	}

	n.Left = keyAsString(n.Left)
	n.Right = keyAsString(n.Right)

	switch n.Operator {
	case "==":
		return call(callEqual, n.Left, n.Right)
	case "!=":
		negation := &ast.UnaryNode{Operator: "not", Node: call(callEqual, n.Left, n.Right)}
		r.negate(negation)
		return negation
	case "and", "&&", "or", "||": // null is false at the end of these, too
		return n
	case "in":
		if list, ok := n.Right.(*ast.ArrayNode); ok && slices.ContainsFunc(list.Nodes, isNil) {
			allowMissing(n.Left)
		}
		return call(callIn, n.Left, n.Right)
	case "+", "-", "*", "/", "**", "^":
		return paid(call(callCalculate, &ast.StringNode{Value: n.Operator}, needed(n.Left), needed(n.Right)))
	}
	n.Left, n.Right = neededUnlessAllowed(n.Left), neededUnlessAllowed(n.Right)
	switch pattern, literal := n.Right.(*ast.StringNode); {
	case n.Operator != "matches":
	case !literal:
		r.refused = errors.New("the pattern after matches must stand in quotes")
	default: // each step of a pattern may look at each byte
		n.Left = call(callSpend, n.Left, &ast.IdentifierNode{Value: nameBudget}, &ast.IntegerNode{Value: stepsOf(pattern.Value)})
	}
	return n
}

func isNil(n ast.Node) bool { _, is := n.(*ast.NilNode); return is }

// stepsOf is the size of a regular expression. It is 1 for an invalid one, which the compiler refuses.
func stepsOf(pattern string) int {
	parsed, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return 1
	}
	compiled, _ := syntax.Compile(parsed.Simplify()) // it never fails
	return len(compiled.Inst)
}

func call(name string, args ...ast.Node) *ast.CallNode {
	return &ast.CallNode{Callee: &ast.IdentifierNode{Value: name}, Arguments: args}
}

// added returns the arguments of a call that rewriter has added; nil for other nodes.
func added(n ast.Node, name string) []ast.Node {
	if c, ok := n.(*ast.CallNode); ok {
		if callee, ok := c.Callee.(*ast.IdentifierNode); ok && callee.Value == name {
			return c.Arguments
		}
	}
	return nil
}

func paid(n ast.Node) ast.Node { return call(callSpend, n, &ast.IdentifierNode{Value: nameBudget}) }

// paidForLength makes each round of a loop pay for a long body. Its constants and comparisons cost nothing else.
func paidForLength(body ast.Node) ast.Node {
	const nodesPerUnit, nodesFree = 4, 100 // with the calls that rewriter has added
	nodes := -nodesFree
	ast.Find(body, func(ast.Node) bool { nodes++; return false })
	if nodes < nodesPerUnit {
		return body
	}
	payment := call(callSpend, &ast.NilNode{}, &ast.IdentifierNode{Value: nameBudget}, &ast.IntegerNode{Value: nodes / nodesPerUnit})
	return &ast.SequenceNode{Nodes: []ast.Node{payment, body}}
}

// unpaid removes the payment from a variable or a path. The result of a function stays paid, as it took work to make it.
func unpaid(n ast.Node) ast.Node {
	if args := added(n, callSpend); args != nil && source(args[0]) != unnamed {
		return args[0]
	}
	return n
}

// unnamed stands in errors for a value that is no variable or path.
const unnamed = "(…)"

// source writes a variable or a path, for errors.
func source(n ast.Node) string {
	if args := added(n, callField); args != nil {
		return args[2].(*ast.StringNode).Value
	}
	switch n.(type) {
	case *ast.IdentifierNode, *ast.PointerNode:
		return n.String()
	}
	return unnamed
}

// namesOf returns the variable and the fields of a path; nil if it has other parts.
func namesOf(n ast.Node) []string {
	if variable, ok := n.(*ast.IdentifierNode); ok {
		return []string{variable.Value}
	}
	if args := added(n, callField); args != nil {
		if name, ok := args[1].(*ast.StringNode); ok {
			if before := namesOf(args[0]); before != nil {
				return append(before, name.Value)
			}
		}
	}
	return nil
}

func step(property ast.Node) string {
	switch p := property.(type) {
	case *ast.StringNode:
		if !utils.IsValidIdentifier(p.Value) { // errors advise to write the path
			return "['" + p.Value + "']"
		}
		return "." + p.Value
	case *ast.IntegerNode:
		return "[" + p.String() + "]"
	}
	return "[…]"
}

// allowMissing lets each step of a path give nil.
func allowMissing(n ast.Node) {
	n = unpaid(n)
	if b, ok := n.(*ast.BinaryNode); ok && b.Operator == "??" { // a ?? b ?? c
		allowMissing(b.Right)
	}
	for args := added(n, callField); args != nil; args = added(args[0], callField) {
		args[3].(*ast.BoolNode).Value = true
	}
}
