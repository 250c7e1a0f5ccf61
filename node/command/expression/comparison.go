package expression

import (
	"slices"

	"github.com/expr-lang/expr/vm/runtime"
)

// signalName returns the name of a signal. It knows a signal by its fields, as that may have been the result of a called run.
func signalName(value any) (name string, is bool) {
	object, _ := value.(map[string]any)
	name, is = object["name"].(string)
	return name, is && !slices.ContainsFunc([]string{"data", "user", "time"}, func(field string) bool { _, has := object[field]; return !has })
}

// same is the library's ==, except that a signal equals its name, and that large numbers are not rounded.
func same(a, b any) bool {
	if x, ok := a.([]any); ok {
		if y, ok := b.([]any); ok {
			return slices.EqualFunc(x, y, same)
		}
	}
	aName, aSignal := signalName(a)
	switch bName, bSignal := signalName(b); {
	case aSignal && !bSignal:
		return b == aName
	case bSignal && !aSignal:
		return a == bName
	}
	return runtime.Equal(beside(a, b), beside(b, a))
}

func equal(args ...any) (any, error) {
	if err := checkComparison(args[0], args[1]); err != nil {
		return nil, err
	}
	return same(args[0], args[1]), nil
}

func in(args ...any) (any, error) {
	value := args[0]
	list, isList := args[1].([]any)

	isSignal := func(element any) bool { _, is := signalName(element); return is }
	if name, is := signalName(value); is && !slices.ContainsFunc(list, isSignal) { // its data may be withheld
		value = name
	}

	if isList {
		if err := findWithheld([]any{value, list}); err != nil {
			return nil, err
		}
		return slices.ContainsFunc(list, func(element any) bool { return same(value, element) }), nil
	}
	return runtime.In(value, args[1]), nil
}
