package expression

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/checker"
	"github.com/expr-lang/expr/compiler"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/parser"
	"github.com/expr-lang/expr/vm"
)

// Scope is what expressions see. Make it with NewScope. It is for one goroutine.
type Scope struct {
	Event   any    `expr:"event"`
	Subject string `expr:"subject"`
	// Steps of automations have these.
	Data  any            `expr:"data"`
	Steps map[string]any `expr:"steps"`
	User  any            `expr:"user"`
	Run   any            `expr:"run"`
	Item  any            `expr:"item"`

	Budget *int `expr:"$budget"`
}

// MissingError says that the message lacks a field that an expression needs. Path is "" if the field is null.
type MissingError struct{ Path string }

func (e *MissingError) Error() string {
	if e.Path == "" {
		return "a field is null: give it a default, as in (event.name ?? '')"
	}
	if strings.HasPrefix(e.Path, "event") {
		return "the message has no " + e.Path
	}
	return "there is no " + e.Path
}

// The calls that rewriter adds. People cannot write these names.
const (
	nameBudget = "$budget"
	callSpend  = "$spend"
	callField  = "$field"
)

func leftOut() []string {
	return []string{"now", "date", "duration", "timezone", "keys", "values", "toPairs", "repeat", "uniq"}
}

// program is a compiled expression.
type program struct{ code *vm.Program }

func (l Language) compile(text string) (program, error) {
	node, err := l.parse(text)
	if err != nil {
		return program{}, err
	}
	return l.compileNode(node)
}

func newConfig() *conf.Config {
	config := conf.CreateNew()
	for _, option := range []expr.Option{
		expr.Env(Scope{}), expr.Optimize(false),
		expr.Function(callSpend, spend), expr.Function(callField, field), expr.Function("replace", replace), expr.Function("join", join),
	} {
		option(config)
	}
	for _, name := range leftOut() {
		config.Disabled[name] = true
		delete(config.Builtins, name)
	}
	return config
}

// compileNode changes the node, which comes from parse.
func (l Language) compileNode(node ast.Node) (program, error) {
	r := rewriter{language: l}
	if ast.Walk(&node, &r); r.refused != nil {
		return program{}, l.explain(r.refused)
	}
	tree, config := &parser.Tree{Node: node}, newConfig()
	if _, err := checker.Check(tree, config); err != nil {
		return program{}, l.explain(err)
	}
	code, err := compiler.Compile(tree, config)
	return program{code}, l.explain(err)
}

// run spends what is left of the scope's budget.
func (p program) run(s *Scope) (any, error) {
	value, err := expr.Run(p.code, s)
	if missing, ok := errors.AsType[*MissingError](err); ok {
		return nil, missing
	}
	if at, ok := errors.AsType[*file.Error](err); ok && nullRefused.MatchString(at.Message) {
		return nil, new(MissingError)
	}
	return value, oneLine(err)
}

// nullRefused finds the errors of the library for an operator or a function that got null.
var nullRefused = regexp.MustCompile(`^invalid operation: .*<nil>|^interface conversion: interface \{\} is nil`)

// oneLine removes the picture of the source that the library adds to its errors.
func oneLine(err error) error {
	at, ok := errors.AsType[*file.Error](err)
	switch {
	case err == nil:
		return nil
	case !ok: // a defect of the compiler comes with its stack
		first, _, _ := strings.Cut(err.Error(), "\n")
		return errors.New(first)
	}
	return errors.New(withoutBreaks(at.Message)) // it may quote a value
}

func withoutBreaks(text string) string { return strings.NewReplacer("\n", "", "\r", "").Replace(text) }

// rewriter makes an expression pay for its values, and makes missing fields errors. ast.Walk calls it for the children of a
// node before the node.
type rewriter struct {
	language Language
	refused  error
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
	case *ast.PointerNode, *ast.BuiltinNode:
		*node = paid(n)
	case *ast.PredicateNode:
		n.Node = paid(n.Node)
	case *ast.CallNode:
		n.Callee = unpaid(n.Callee)
		if name := source(n.Callee); name != "replace" && name != "join" {
			r.refused = fmt.Errorf("there is no function %s: write it like lower(event.name), and see the manual of rules for those that exist", name)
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
		r.binary(n)
	}
}

func (r *rewriter) binary(n *ast.BinaryNode) {
	_, leftNil := n.Left.(*ast.NilNode)
	_, rightNil := n.Right.(*ast.NilNode)
	pattern, literal := n.Right.(*ast.StringNode)
	switch {
	case n.Operator == "??" || leftNil || rightNil:
		allowMissing(n.Left)
		if leftNil {
			allowMissing(n.Right)
		}
	case n.Operator == "matches" && !literal:
		r.refused = errors.New("the pattern after matches must stand in quotes")
	case n.Operator == "matches": // each step of a pattern may look at each byte
		n.Left = call(callSpend, n.Left, &ast.IdentifierNode{Value: nameBudget}, &ast.IntegerNode{Value: stepsOf(pattern.Value)})
	}
}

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
