package expression

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/belfryhq/belfry/eventlog"
)

// withheld stands for a masked value of a result. Expressions may pass the lists and objects around it, and compare it with
// nil. Any other use of it is an error, so *** never becomes data or decides a condition.
type withheld struct {
	secrets string // their names
	whole   bool   // see eventlog.Mask.Whole
}

func (w withheld) Error() string {
	return fmt.Sprintf("the result contains the secret %s, which only Python code can read: "+
		"use other fields, or valstorm.call; if the value is not confidential, store it with belfry variable set", w.secrets)
}

// MarshalJSON implements json.Marshaler.
func (w withheld) MarshalJSON() ([]byte, error) { return nil, w }

// Withhold makes expressions fail if they read a masked value in the result of a step. With "", it is that of the event.
func (s *Scope) Withhold(step string, masks eventlog.Masks) {
	owners := []any{s.Event, s.exact}
	if step != "" {
		owners = []any{s.Steps[step]}
	}

	for n := range masks {
		mask := &masks[n]
		s.secrets = append(s.secrets, mask.Secrets...)

		for _, owner := range owners {
			if fields, ok := owner.(map[string]any); ok {
				fields["result"] = withholdAt(fields["result"], mask.At, mask)
			}
		}
	}
}

func withholdAt(value any, at []int, mask *eventlog.Mask) any {
	if len(at) == 0 {
		return withhold(value, mask, withheld{secrets: strings.Join(mask.Secrets, ", "), whole: mask.Whole})
	}

	if list, ok := value.([]any); ok && at[0] >= 0 && at[0] < len(list) {
		list[at[0]] = withholdAt(list[at[0]], at[1:], mask)
	}
	return value
}

// withhold changes lists and objects in place. A field with a masked name is withheld, whatever its value is.
func withhold(value any, mask *eventlog.Mask, instead withheld) any {
	switch v := value.(type) {
	case string:
		if mask.Hides(v) {
			return instead
		}
	case []any:
		for n := range v {
			v[n] = withhold(v[n], mask, instead)
		}
	case map[string]any:
		for name := range v {
			v[name] = withhold(v[name], mask, instead)
			if mask.Hides(name) {
				v[name] = instead
			}
		}
	}
	return value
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
