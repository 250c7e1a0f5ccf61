package command

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"

	"github.com/belfryhq/belfry/node/command/expression"
	"github.com/belfryhq/belfry/projection"
)

const (
	// bytesPerStep is how many bytes of JSON take as long to read as a step of an expression.
	bytesPerStep = 16
	// sharedSteps is what all rules together may spend on a message, or on the events of one change: three whole budgets.
	// The loop cannot cut that work, as it belongs to one commit.
	sharedSteps = 3_000_000
	// spareSteps is the budget of each expression after that. Plain ones need less, so costly rules silence no alarm.
	spareSteps = 1000
)

var errShared = errors.New("the rules together take too much work for this message: let functions do the work of the costly ones")

// evaluator evaluates the expressions of rules for one message, each text once. Their outcomes depend on the message alone,
// so they can be found before the leader's loop decides it: see SendMessage.Prepare.
type evaluator struct {
	book    *Rulebook
	subject string
	data    jsontext.Value
	result  *expression.Result // nil unless it is an event of Belfry
	title   string             // that the next expression reads: see ruleMatch.valuesFor

	delivery    Delivery
	hasDelivery bool // SetDelivery was called, perhaps with an empty one

	scope *expression.Scope // nil until an expression needs it
	known map[source]outcome
	spent int // steps, also on earlier events of the same change

	// paused are the paused rules that the last decision has skipped, and failed are the rules that failed in it.
	paused, failed []*projection.Rule
	refusal        error // of the last decision: see SendMessage.Refusal
}

// source is the text of a condition, a key or data, with the title that it reads.
type source struct{ kind, text, title string }

type outcome struct {
	value any
	err   error
}

func evaluate[P, V any](e *evaluator, of source, compile func(string) (P, error), run func(P, *expression.Scope) (V, error)) (V, error) {
	o, known := e.known[of]
	if !known {
		if e.scope == nil {
			e.scope = e.newScope()
			e.known = map[source]outcome{}
			e.spent += len(e.data) / bytesPerStep
		}
		e.scope.Title = of.title
		spare := e.spent >= sharedSteps
		if spare {
			e.scope.Limit(spareSteps)
		}
		var program P
		if program, o.err = compile(of.text); o.err == nil {
			o.value, o.err = run(program, e.scope)
			if e.spent += e.scope.Spent(); spare && o.err != nil && e.scope.Spent() == spareSteps {
				o.err = errShared
			}
		}
		e.known[of] = o
	}
	value, _ := o.value.(V)
	return value, o.err
}

func (e *evaluator) newScope() *expression.Scope {
	if e.result != nil {
		scope := expression.NewScopeOfEvent(e.subject, e.data)
		scope.SetCipher(e.book.Cipher())
		scope.Withhold("", *e.result)
		return scope
	}

	scope := expression.NewScope(e.subject, e.data)
	scope.SetCipher(e.book.Cipher())
	scope.Delivery = e.delivery.value
	return scope
}

func (e *evaluator) condition(text string) (bool, error) {
	if text == "" {
		return true, nil
	}
	return evaluate(e, source{"when", text, e.title}, e.book.compiled.Condition, (*expression.Condition).Holds)
}

func (e *evaluator) key(text string) (string, error) {
	return evaluate(e, source{"key", text, e.title}, e.book.compiled.Template, (*expression.Template).Key)
}

func (e *evaluator) fill(data jsontext.Value) (jsontext.Value, error) {
	return evaluate(e, source{"data", string(data), e.title}, e.book.compiled.Data, (*expression.Data).Fill)
}

// prepare evaluates what a ruleMatch of these rules may ask for. The ruleMatch reports the errors.
func (e *evaluator) prepare(rules []*projection.Rule) {
	holds := func(text string) bool { holds, _ := e.condition(text); return holds }
	for _, r := range rules {
		asks := r.MakesItems() && r.Subject.Match(e.subject)
		for _, c := range r.CancelOn {
			if c.Subject.Match(e.subject) && holds(c.When) {
				_, _ = e.key(cmp.Or(c.Key, r.Key))
				asks = false
			}
		}
		if asks = asks && holds(r.When); asks && r.Key != "" {
			_, _ = e.key(r.Key)
		}
		if asks && r.Data != nil {
			_, _ = e.fill(*r.Data)
		}
	}
}
