package expression

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
)

var (
	// ErrReferencesTooLarge says that data would fit without the ciphertexts of its secrets.
	ErrReferencesTooLarge = errors.New("it is too large with its secrets encrypted: pass fewer values that have a secret, or use valstorm.call")
	// ErrFalseReference keeps a ciphertext that was copied from an event from being decrypted for other code.
	ErrFalseReference = errors.New("a text looks like an encrypted value, but is not one: pass other fields, or remove ***[belfry: from that text")
)

// allowPassing lets values be withheld where an expression only moves them: into a list, an object, a variable or a longer
// text. Taking one out again is a use, unless that is in such a place, too. It needs a tree that rewriter has finished.
func allowPassing(tree ast.Node) {
	ast.Find(tree, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ArrayNode:
			allow(callPass, n.Nodes...)
		case *ast.PairNode:
			allow(callPass, n.Value)
		case *ast.VariableDeclaratorNode:
			allow(callPass, n.Value)
		case *ast.BuiltinNode:
			if n.Name == "map" && len(n.Arguments) == 2 {
				allow(callPass, n.Arguments[1])
			}
		case *ast.CallNode:
			if args := added(n, callCalculate); args != nil && args[0].(*ast.StringNode).Value == "+" {
				allow(callPass, args[1:]...)
			}
		case *ast.BinaryNode:
			if (n.Operator == "==" || n.Operator == "!=") && (isNil(n.Left) || isNil(n.Right)) { // no encrypted value is null
				allow(callSpendUnread, n.Left, n.Right)
			}
		}
		return false
	})
}

// allow replaces the calls of use that check the value of some nodes.
func allow(callee string, nodes ...ast.Node) {
	for _, node := range nodes {
		switch n := node.(type) {
		case *ast.CallNode:
			if added(n, callSpend) != nil {
				n.Callee = &ast.IdentifierNode{Value: callee}
				allow(callee, n.Arguments[0])
			} else if added(n, callNeed) != nil {
				allow(callee, n.Arguments[0])
			}
		case *ast.BinaryNode:
			if n.Operator == "??" {
				allow(callee, n.Left, n.Right)
			}
		case *ast.ConditionalNode:
			allow(callee, n.Exp1, n.Exp2)
		case *ast.PredicateNode:
			allow(callee, n.Node)
		case *ast.VariableDeclaratorNode:
			allow(callee, n.Expr)
		case *ast.SequenceNode:
			allow(callee, n.Nodes[len(n.Nodes)-1])
		}
	}
}

// literal withholds a string in quotes in which the leader has encrypted a secret. Escapes cannot spell a reference.
func (l Language) literal(n *ast.StringNode) ast.Node {
	h := hideReferences(n.Value)
	isSpelled := func(v encrypted.Value) bool { return !strings.Contains(l.template, v.Reference()) }
	if h == nil || slices.ContainsFunc(encrypted.Values([]byte(n.Value)), isSpelled) {
		return n
	}
	return paid(&ast.ConstantNode{Value: withheld{h}})
}

// pass is spend for a value that the expression passes on.
func pass(args ...any) (any, error) {
	switch w, ok := args[0].(withheld); {
	case !ok:
	case w.reason != "" || w.isName:
		return nil, w
	case w.staysMasked:
		return nil, fmt.Errorf("the result contains the secret %s, which nodes of an earlier release cannot pass on: upgrade all nodes", strings.Join(w.mask.Secrets, ", "))
	}
	return spend(args...)
}

// references returns the text with its references.
func (h *hidden) references() (string, error) {
	switch {
	case h.reason != "":
		return "", withheld{h}
	case h.mask == nil:
		return h.text, nil
	case h.places*len(h.mask.Ciphertext) > resultBytesMax:
		return "", ErrReferencesTooLarge
	}

	next := encrypted.Value{KeyID: h.mask.KeyID, Ciphertext: h.mask.Ciphertext, Part: h.part}
	return eventlog.MaskedPlace.ReplaceAllStringFunc(h.text, func(string) string {
		reference := next.Reference()
		next.Part++
		return reference
	}), nil
}

// isText is false for a plain value of another type, and for a value that is all encrypted, which may be a number.
func isText(value any) bool {
	switch v := value.(type) {
	case string:
		return true
	case withheld:
		return !v.whole && v.text != encrypted.Masked
	}
	return false
}

// addWithheld is a + b, of which one is withheld.
func addWithheld(a, b any) (any, error) {
	if !isText(a) && !isText(b) {
		return nil, findWithheld([]any{a, b})
	}

	var sum joined
	for _, operand := range []any{a, b} {
		if _, isWithheld := operand.(withheld); !isWithheld && !isText(operand) {
			return nil, findWithheld([]any{a, b})
		}
		if err := sum.add(operand); err != nil {
			return nil, err
		}
	}
	return sum.value(), nil
}

// joined is a text while it is made of pieces.
type joined struct {
	strings.Builder
	places int // how many references the withheld pieces have
}

// add takes a string or a withheld value.
func (j *joined) add(piece any) (err error) {
	text, _ := piece.(string)
	if w, ok := piece.(withheld); ok {
		text, err = w.references()
		j.places += w.places
	}

	j.WriteString(text)
	return err
}

// addLiteral takes a part of a template. The leader encrypts the secrets in the template of data, but not in that of a key.
func (j *joined) addLiteral(text string, ofKey bool) {
	if !ofKey && encrypted.InString(text) {
		j.places += hideReferences(text).places
	}
	j.WriteString(text)
}

func (j *joined) value() any {
	if j.places == 0 {
		return j.String()
	}
	return withheld{&hidden{text: j.String(), places: j.places}}
}

// encode returns a value as the JSON of data. It is the only way for a reference to leave an expression, so it refuses a text
// that only looks like one.
func encode(value any) ([]byte, error) {
	var r referrer

	encoded, err := marshal(value)
	if _, hasWithheld := errors.AsType[withheld](err); hasWithheld {
		referring := r.refer(value)
		if r.err != nil {
			return nil, r.err
		}
		encoded, err = marshal(referring)
	}

	if err == nil && len(encrypted.Values(encoded)) != r.places {
		return nil, ErrFalseReference
	}
	return encoded, err
}

// referrer copies a value, with references in place of what is withheld.
type referrer struct {
	places, bytes int
	err           error
}

func (r *referrer) refer(value any) any {
	switch v := value.(type) {
	case withheld:
		return r.textOf(v)
	case []any:
		list := make([]any, len(v))
		for n := range v {
			list[n] = r.refer(v[n])
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(v))
		for name, member := range v {
			if w, ok := member.(withheld); ok && w.isName {
				name = r.textOf(w)
				member = w.member
			}
			object[name] = r.refer(member)
		}
		return object
	case map[any]any: // of fromPairs
		return referInMap(r, v)
	case map[any][]any: // of groupBy
		return referInMap(r, v)
	}
	return value
}

func referInMap[V any](r *referrer, of map[any]V) map[any]any {
	object := make(map[any]any, len(of))
	for name, member := range of {
		object[name] = r.refer(member)
	}
	return object
}

func (r *referrer) textOf(w withheld) (text string) {
	if r.err != nil {
		return ""
	}

	text, r.err = w.references()
	r.places += w.places
	r.bytes += len(text)

	if r.bytes > resultBytesMax {
		r.err = ErrReferencesTooLarge
	}
	return text
}
