package expression

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/file"
)

// Language says which variables of a Scope expressions may use.
type Language struct {
	Variables []string
	// CheckPath may refuse the beginning of a path, such as steps, greet. It is called for each length from 2 on, and may be nil.
	CheckPath func(path []string) error

	ofWhen     bool   // it compiles the condition of a rule
	template   string // the text whose {{ expressions }} it compiles, or ""
	onDelivery func() // is called for each use of the variable delivery; may be nil
	// onDeliveryName is called for each name in a part of delivery, which is headers or body. It may be nil.
	onDeliveryName func(part, name string)
	onRewritten    func(tree ast.Node) // is called for each expression; may be nil
}

// ofRules is the language of the functions New….
func ofRules() Language { return Language{Variables: []string{"event", "subject", nameDelivery}} }

// ofSteps says that the language is that of automations.
func (l Language) ofSteps() bool { return !slices.Contains(l.Variables, "event") }

// checkVariable refuses a variable that a Scope has for another language.
func (l Language) checkVariable(name string) error {
	all := []string{"event", "subject", "data", "steps", "user", "run", "item"}
	if strings.HasPrefix(name, "$") || slices.Contains(all, name) && !slices.Contains(l.Variables, name) {
		return errors.New("unknown name " + name)
	}
	return nil
}

// explain returns an error of compiling in one line, with advice.
func (l Language) explain(err error) error {
	at, located := errors.AsType[*file.Error](err)
	if err = oneLine(err); !located {
		return err
	}
	switch unknown := strings.HasPrefix(at.Message, "unknown name "); {
	case unknown && slices.Contains([]string{"null", "none", "true", "false"}, strings.ToLower(strings.TrimPrefix(at.Message, "unknown name "))):
		err = fmt.Errorf("%w: write nil, true or false", err)
	case at.Message == `unexpected token Operator("=")`:
		err = errors.New("a single = does not compare: write ==, or one of !=, <= and >=")
	case strings.Contains(at.Message, "strconv.ParseInt") && strings.HasSuffix(at.Message, "out of range"):
		err = errors.New("a number has too many digits: put it in quotes, and the other side in string()")
	case unknown && l.ofSteps():
		err = fmt.Errorf("%w: begin with one of %s, and put strings in quotes", err, strings.Join(l.Variables, ", "))
	case unknown:
		err = fmt.Errorf("%w: fields begin with event., and strings need quotes", err)
	}
	if l.ofSteps() {
		err = fmt.Errorf("%w (position %d)", err, at.From+1)
	}
	return err
}

// List is a compiled expression that gives a list.
type List struct{ program program }

// List compiles an expression. It may stand between {{ and }}.
func (l Language) List(text string) (*List, error) {
	if inner, ok := strings.CutPrefix(strings.TrimSpace(text), open); ok {
		text = strings.TrimSuffix(inner, closed)
	}
	p, err := l.compile(text)
	return &List{p}, err
}

// Elements evaluates the expression.
func (l *List) Elements(s *Scope) ([]any, error) {
	*s.Budget = budget
	value, err := l.program.run(s)
	if err != nil {
		return nil, err
	}
	if list, ok := value.([]any); ok && findWithheld(list) != nil { // JSON cannot have them
		return list, nil
	}

	encoded, err := marshal(value) // lists of the library have several types
	if list, ok := Value(encoded).([]any); ok || err != nil {
		return list, err
	}
	return nil, errors.New("it does not give a list")
}
