package expression

import (
	"errors"
	"fmt"
	"regexp"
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
	// Delivery is nil unless a webhook names headers or body fields. Scopes may share it. See bindDelivery for its name.
	Delivery any `expr:"$delivery"`
	// Title is event.title for an event of Belfry, and else "". See bindTitle.
	Title string `expr:"$title"`
	// Steps of automations have these.
	Data  any            `expr:"data"`
	Steps map[string]any `expr:"steps"`
	User  any            `expr:"user"`
	Run   any            `expr:"run"`
	Item  any            `expr:"item"`

	Budget *int `expr:"$budget"`
	limit  int  // see Limit
	exact  any  // Event with all digits of its fractions; nil if Event has lost none

	secrets []string // the names of those in withheld values

	cipher    Cipher     // may be nil
	decrypter *decrypter // nil until an expression reads an encrypted value
}

// MissingError says that the message lacks a field that an expression needs, or that the field is null.
type MissingError struct {
	Path string
	Null bool
}

func (e *MissingError) Error() string {
	if e.Null && e.Path == unnamed {
		return "a field is null: give it a default with ??"
	}
	if e.Null {
		return fmt.Sprintf("%s is null: give it a default of its type, such as (%[1]s ?? 0) or (%[1]s ?? '')", e.Path)
	}
	if strings.HasPrefix(e.Path, "event") {
		return "the message has no " + e.Path
	}
	if strings.HasPrefix(e.Path, deliveryHeaders) || strings.HasPrefix(e.Path, deliveryBody) {
		return "the message has no " + e.Path + ": check headers and body_fields of its webhook, or give a default with ??"
	}
	return fmt.Sprintf("there is no %s: if it may be missing, write (%s ?? '')", e.Path, lastField.ReplaceAllString(e.Path, "?$0"))
}

var lastField = regexp.MustCompile(`\.\w+$`)

// The calls that rewriter adds. People cannot write these names.
const (
	nameBudget      = "$budget"
	callSpend       = "$spend"
	callSpendUnread = "$unread"
	callPass        = "$pass"
	callField       = "$field"
	callTitled      = "$titled"
	callNeed        = "$need"
	callEqual       = "$equal"
	callIn          = "$in"
	callSlice       = "$slice"
	callSum         = "$sum"
	callCalculate   = "$calculate"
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
		expr.Function(callSpend, use), expr.Function(callField, field), expr.Function("replace", replace), expr.Function("join", join),
		expr.Function(callNeed, need), expr.Function(callEqual, equal), expr.Function(callIn, in), expr.Function(callSlice, slice),
		expr.Function(callSum, sum), expr.Function(callCalculate, calculate), expr.Function(callSpendUnread, spend),
		expr.Function(callTitled, titled), expr.Function(callPass, pass),
	} {
		option(config)
	}
	for name, correct := range corrections() {
		config.Functions["$"+name] = corrected(name, correct)
	}
	for _, name := range leftOut() {
		config.Disabled[name] = true
		delete(config.Builtins, name)
	}
	return config
}

// compileNode changes the node, which comes from parse.
func (l Language) compileNode(node ast.Node) (program, error) {
	r := rewriter{language: l, inLoop: map[ast.Node]bool{}}
	r.checkDeliveryPaths(node)
	if ast.Walk(&node, &r); r.refused != nil {
		return program{}, l.explain(r.refused)
	}
	l.bindDelivery(node)
	bindTitle(node)
	if l.onRewritten != nil {
		l.onRewritten(node)
	}

	allowPassing(node)
	if l.template != "" {
		allow(callPass, node)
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
	value, err := p.runOnce(s)
	if _, isWithheld := errors.AsType[withheld](err); isWithheld && s.cipher != nil {
		return p.runDecrypted(s, err)
	}
	return value, err
}

func (p program) runOnce(s *Scope) (any, error) {
	value, err := expr.Run(p.code, s)
	if secret := s.withheldError(err); secret != nil {
		return nil, secret
	}
	if missing, ok := errors.AsType[*MissingError](err); ok {
		return nil, missing
	}
	if at, ok := errors.AsType[*file.Error](err); ok && nullRefused.MatchString(at.Message) {
		return nil, &MissingError{Path: unnamed, Null: true}
	}
	return value, advised(oneLine(err))
}

// advised rewrites an error of the library for a value of the wrong type, which names types of Go and no remedy.
func advised(err error) error {
	advice := "convert the value with string(), int() or float()"
	switch {
	case err == nil:
		return nil
	case strings.Contains(err.Error(), "expression.digits"):
		return errDigits
	case strings.HasSuffix(err.Error(), "[]interface {}, not string"):
		advice = "search a list with in, or convert it with string()"
	case !strings.HasPrefix(err.Error(), "invalid operation") && !strings.Contains(err.Error(), "interface {}"):
		return err
	}
	plain := strings.NewReplacer("interface conversion: interface {} is", "a value has the type", "map[string]interface {}", "object", "[]interface {}", "list", "float64", "float")
	return errors.New(plain.Replace(err.Error()) + ": " + advice)
}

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
