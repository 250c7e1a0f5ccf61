package expression

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
)

// withheld stands for a masked value of a result. Expressions may compare it with nil, and pass on the lists and objects
// around it, in which it stays masked. Selecting it is an error.
type withheld struct {
	secrets string       // their names
	whole   bool         // see eventlog.Mask.Whole
	field   *maskedField // a pointer keeps the type comparable
	reason  string       // see WithholdResult; "" for a masked value
}

type maskedField struct {
	path   []string
	value  any                // as people see it
	passed *wire.MaskedFields // of its scope
}

func (w withheld) Error() string {
	if w.reason != "" {
		return w.reason
	}
	return fmt.Sprintf("the result contains the secret %s, which only Python code can read: "+
		"use other fields, or valstorm.call; if the value is not confidential, store it with belfry variable set", w.secrets)
}

// MarshalJSON implements json.Marshaler. A value leaves an expression only as JSON, so this notes the field for the warning.
func (w withheld) MarshalJSON() ([]byte, error) {
	if w.reason != "" {
		return nil, w
	}

	w.field.passed.Add(w.field.path, w.secrets)
	return marshal(w.field.value)
}

// Withhold makes expressions fail if they read a masked value in the result of a step. With "", it is that of the event.
func (s *Scope) Withhold(step string, masks eventlog.Masks) {
	owners := []any{s.Event, s.exact}
	path := []string{"result"}
	if step != "" {
		owners = []any{s.Steps[step]}
		path = []string{"steps", step, "result"}
	}

	for n := range masks {
		mask := &masks[n]
		s.secrets = append(s.secrets, mask.Secrets...)

		for _, owner := range owners {
			if fields, ok := owner.(map[string]any); ok {
				fields["result"] = s.withholdAt(fields["result"], path, mask.At, mask)
			}
		}
	}
}

// WithholdResult makes expressions fail with reason if they read the result of a step, or pass it on. A default does not apply.
func (s *Scope) WithholdResult(step, reason string) {
	if fields, ok := s.Steps[step].(map[string]any); ok {
		fields["result"] = withheld{whole: true, reason: reason}
	}
}

// TakeWarning names the masked fields that expressions have passed on since the last call. It is "" if there are none.
func (s *Scope) TakeWarning() string {
	warning := s.passed.Warning()
	s.passed = wire.MaskedFields{}
	return warning
}

func (s *Scope) withholdAt(value any, path []string, at []int, mask *eventlog.Mask) any {
	if len(at) == 0 {
		return s.withhold(value, path, mask)
	}

	if list, ok := value.([]any); ok && at[0] >= 0 && at[0] < len(list) {
		list[at[0]] = s.withholdAt(list[at[0]], append(path, "[]"), at[1:], mask)
	}
	return value
}

// withhold changes lists and objects in place. A field with a masked name is withheld, whatever its value is.
func (s *Scope) withhold(value any, path []string, mask *eventlog.Mask) any {
	switch v := value.(type) {
	case string:
		if mask.Hides(v) {
			return s.newWithheld(v, path, mask)
		}
	case []any:
		for n := range v {
			v[n] = s.withhold(v[n], append(path, "[]"), mask)
		}
	case map[string]any:
		for name := range v {
			if mask.Hides(name) {
				v[name] = s.newWithheld(v[name], append(path, name), mask)
			} else {
				v[name] = s.withhold(v[name], append(path, name), mask)
			}
		}
	}
	return value
}

func (s *Scope) newWithheld(masked any, path []string, mask *eventlog.Mask) withheld {
	field := &maskedField{path: slices.Clone(path), value: masked, passed: &s.passed}
	return withheld{secrets: strings.Join(mask.Secrets, ", "), whole: mask.Whole, field: field}
}

// findWithheld returns the error for the withheld values within a value, or nil. It is the same in any order of a map.
func findWithheld(value any) (found error) {
	keepFirst := func(err error) {
		if err != nil && (found == nil || err.Error() < found.Error()) {
			found = err
		}
	}

	switch v := value.(type) {
	case withheld:
		return v
	case []any:
		for _, element := range v {
			keepFirst(findWithheld(element))
		}
	case map[string]any:
		for _, element := range v {
			keepFirst(findWithheld(element))
		}
	}
	return found
}

// checkComparison returns an error if a withheld value may decide whether two values are equal. It cannot if their types
// or their lengths differ, as in event.result != {}.
func checkComparison(a, b any) error {
	err := findWithheld([]any{a, b})
	if err == nil {
		return nil
	}

	x := reflect.ValueOf(a)
	y := reflect.ValueOf(b)
	_, aIsWithheld := a.(withheld)
	_, bIsWithheld := b.(withheld)
	if aIsWithheld || bIsWithheld || x.Kind() == y.Kind() && x.Len() == y.Len() {
		return err
	}
	return nil
}

// withheldError returns nil unless a withheld value has caused an error. The library reports only the type of such a value.
func (s *Scope) withheldError(err error) error {
	if w, ok := errors.AsType[withheld](err); ok {
		return w
	}
	if err == nil || len(s.secrets) == 0 || !strings.Contains(err.Error(), fmt.Sprintf("%T", withheld{})) {
		return nil
	}
	return withheld{secrets: strings.Join(slices.Compact(slices.Sorted(slices.Values(s.secrets))), ", ")}
}

// use is spend for a value that the expression reads.
func use(args ...any) (any, error) {
	if w, ok := args[0].(withheld); ok {
		return nil, w
	}
	return spend(args...)
}

// unread lets an operand be withheld, since its comparison with nil does not read it.
func unread(n ast.Node) ast.Node {
	if args := added(n, callSpend); args != nil {
		return call(callSpendUnread, args...)
	}
	return n
}
