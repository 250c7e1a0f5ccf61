package expression

import (
	"errors"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/belfryhq/belfry/eventlog"
)

const (
	nameDelivery    = "delivery"
	partHeaders     = "headers"
	partBody        = "body"
	deliveryHeaders = nameDelivery + "." + partHeaders
	deliveryBody    = nameDelivery + "." + partBody
)

// ReadsDelivery reports whether an expression of a valid rule uses the variable delivery.
func ReadsDelivery(r *eventlog.RuleSpec) (reads bool) {
	l := ofRules()
	l.onDelivery = func() { reads = true }

	l.compileWithDelivery(r)
	return reads
}

// DeliveryNames lists the headers, in lower case, and the body fields that a valid rule reads by a literal name.
func DeliveryNames(r *eventlog.RuleSpec) (headers, fields []string) {
	names := map[string][]string{}
	l := ofRules()
	l.onDeliveryName = func(part, name string) {
		if !slices.Contains(names[part], name) {
			names[part] = append(names[part], name)
		}
	}

	l.compileWithDelivery(r)
	return names[partHeaders], names[partBody]
}

func (l Language) compileWithDelivery(r *eventlog.RuleSpec) {
	compileIfMentioned(l.Condition, r.When)
	compileIfMentioned(l.Template, r.Key)
	if r.Data != nil {
		compileIfMentioned(l.Data, string(*r.Data))
	}

	for _, c := range r.CancelOn {
		compileIfMentioned(l.Condition, c.When)
		compileIfMentioned(l.Template, c.Key)
	}
}

func compileIfMentioned[T any](compile func(string) (T, error), text string) {
	if strings.Contains(text, nameDelivery) || strings.Contains(text, `\u`) { // JSON may escape any letter
		_, _ = compile(text) // the rule is valid
	}
}

// usesOfDelivery finds the variable delivery in a tree, except where a let has taken that name.
func (l Language) usesOfDelivery(tree ast.Node) map[ast.Node]bool {
	if !slices.Contains(l.Variables, nameDelivery) {
		return nil
	}

	uses := map[ast.Node]bool{}
	ast.Find(tree, func(n ast.Node) bool { // children come first
		if name, ok := n.(*ast.IdentifierNode); ok && name.Value == nameDelivery {
			uses[n] = true
		}
		if let, ok := n.(*ast.VariableDeclaratorNode); ok && let.Name == nameDelivery {
			ast.Find(let.Expr, func(within ast.Node) bool { delete(uses, within); return false })
		}
		return false
	})
	return uses
}

// bindDelivery points the variable at Scope.Delivery. Under its plain name, the library would refuse stored expressions that
// have "let delivery = …".
func (l Language) bindDelivery(tree ast.Node) {
	for use := range l.usesOfDelivery(tree) {
		use.(*ast.IdentifierNode).Value = "$" + nameDelivery
		if l.onDelivery != nil {
			l.onDelivery()
		}
	}
}

// checkDeliveryPaths refuses unknown fields of delivery, and puts the names of headers in lower case. Either mistake would
// make a condition false without an error.
func (r *rewriter) checkDeliveryPaths(tree ast.Node) {
	uses := r.language.usesOfDelivery(tree)
	parts := map[ast.Node]string{}

	ast.Find(tree, func(n ast.Node) bool {
		if chain, ok := n.(*ast.ChainNode); ok { // around a path with ?.
			parts[n] = parts[chain.Node]
		}
		if minus, ok := n.(*ast.BinaryNode); ok && minus.Operator == "-" {
			if of, _ := fieldAccess(minus.Left); parts[of] == partHeaders {
				r.refuse(n, errors.New("a minus follows a header: write a name with hyphens like "+deliveryHeaders+"['X-Shop'], or put a number in int()"))
			}
		}

		switch of, name := fieldAccess(n); {
		case name == nil:
		case parts[of] != "":
			r.language.readDeliveryName(parts[of], name)
		case uses[of] && (name.Value == partHeaders || name.Value == partBody):
			parts[n] = name.Value
		case uses[of]:
			r.refuse(n, errors.New("delivery has no "+name.Value+": use "+deliveryHeaders+" or "+deliveryBody))
		}
		return false
	})
}

func (l Language) readDeliveryName(part string, name *ast.StringNode) {
	if part == partHeaders {
		name.Value = strings.ToLower(name.Value)
	}
	if l.onDeliveryName != nil {
		l.onDeliveryName(part, name.Value)
	}
}

// fieldAccess takes of.name, of['name'] or 'name' in of apart. name is nil for other nodes.
func fieldAccess(n ast.Node) (of ast.Node, name *ast.StringNode) {
	if member, ok := n.(*ast.MemberNode); ok {
		name, _ = member.Property.(*ast.StringNode)
		return member.Node, name
	}
	if test, ok := n.(*ast.BinaryNode); ok && test.Operator == "in" {
		name, _ = test.Left.(*ast.StringNode)
		return test.Right, name
	}
	return nil, nil
}

// spareDelivery is for operands whose contents are not read, as in len(x) or x != nil. Each element of a batch would
// otherwise pay for a whole list that grows with the batch.
func spareDelivery(operands ...ast.Node) {
	for _, n := range operands {
		if b, ok := n.(*ast.BinaryNode); ok && b.Operator == "??" {
			spareDelivery(b.Left, b.Right)
		}
		if args := added(n, callSpend); len(args) == 2 && strings.HasPrefix(source(args[0]), nameDelivery) {
			n.(*ast.CallNode).Arguments = append(args, &ast.IntegerNode{Value: surfaceOnly})
		}
	}
}
