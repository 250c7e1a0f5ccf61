package expression

import (
	"errors"
	"strings"

	"github.com/expr-lang/expr/ast"
)

// Condition is a compiled condition. Its parts between "and" and "or" are evaluated on their own, so that a missing field makes
// only its part false.
type Condition struct {
	part        program // if it has no left and right
	left, right *Condition
	or          bool
	example     string // of a comparison, for errors
}

// NewCondition compiles the condition of a rule.
func NewCondition(text string) (*Condition, error) { return ofRules().Condition(text) }

// Condition compiles a condition.
func (l Language) Condition(text string) (*Condition, error) {
	if strings.HasPrefix(strings.TrimSpace(text), open) {
		return nil, errors.New("a condition has no {{ }} around it: take them out")
	}
	node, err := l.parse(text)
	if err != nil {
		return nil, err
	}
	l.ofWhen = !l.ofSteps()
	return l.conditionOf(node)
}

func (l Language) conditionOf(node ast.Node) (c *Condition, err error) {
	if c = (&Condition{example: "event.count > 0"}); l.ofSteps() {
		c.example = "data.count > 0 or data.vip == 'yes'"
	}
	b, _ := node.(*ast.BinaryNode)
	if c.or = b != nil && (b.Operator == "||" || b.Operator == "or"); b == nil || !c.or && b.Operator != "&&" && b.Operator != "and" {
		c.part, err = l.compileNode(node)
		return c, err
	}
	if c.left, err = l.conditionOf(b.Left); err == nil {
		c.right, err = l.conditionOf(b.Right)
	}
	return c, err
}

// Holds evaluates the condition. If that is false because a field is missing, the error is a *MissingError.
func (c *Condition) Holds(s *Scope) (bool, error) {
	s.refill()
	return c.holds(s)
}

func (c *Condition) holds(s *Scope) (bool, error) {
	if c.left == nil {
		value, err := c.part.run(s)
		holds, ok := value.(bool)
		if err == nil && !ok && value != nil {
			err = errors.New("it is neither true nor false: compare the value, such as " + c.example)
		}
		return holds, err
	}
	holds, err := c.left.holds(s)
	if _, missing := errors.AsType[*MissingError](err); holds == c.or || err != nil && !missing {
		return holds, err
	}
	return c.right.holds(s)
}
