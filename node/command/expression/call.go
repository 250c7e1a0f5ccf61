package expression

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
)

const (
	// budget is what a condition, a key or the data may spend on one message: about 50 ms, and 16 MB of text. Each value costs 1.
	budget = 1_000_000
	// bytesPerUnit is how many bytes of text cost 1 more.
	bytesPerUnit = 16
)

var errBudget = errors.New("it takes too much work for this message: let the function do that")

// spend takes a value, the budget, and optionally how many times to pay. It returns the value.
func spend(args ...any) (any, error) {
	left := args[1].(*int)
	if len(args) > 2 && args[2] == surfaceOnly {
		_, err := spend(surfaceOf(args[0]), left)
		return args[0], err
	}

	before := *left
	if pay(args[0], left); len(args) > 2 {
		*left = before - (before-*left)*args[2].(int)
	}
	if *left < 0 {
		return nil, errBudget
	}
	return args[0], nil
}

// surfaceOnly, in place of how many times, pays nothing for the contents of a list or an object.
const surfaceOnly = 0

func surfaceOf(value any) any {
	switch value.(type) {
	case []any, map[string]any:
		return nil
	default:
		return value
	}
}

// pay stops counting when nothing is left, as lists may hold the same list many times.
func pay(value any, left *int) {
	if *left--; *left < 0 {
		return
	}
	switch v := value.(type) {
	case string:
		*left -= len(v) / bytesPerUnit
	case []int:
		*left -= len(v)
	case []string:
		for _, element := range v {
			pay(element, left)
		}
	case []any:
		for _, element := range v {
			pay(element, left)
		}
	case map[string]any:
		for name, element := range v {
			*left -= len(name) / bytesPerUnit
			pay(element, left)
		}
	case digits:
		*left -= len(v.text) / bytesPerUnit
	case withheld:
		*left -= len(v.text) / bytesPerUnit
	case nil, bool, int, float64:
	default:
		payOther(reflect.ValueOf(value), left)
	}
}

// payOther pays for the lists and maps that functions such as groupBy and fromPairs make.
func payOther(v reflect.Value, left *int) {
	if kind := v.Kind(); kind != reflect.Slice && kind != reflect.Map {
		return
	}
	for name, element := range v.Seq2() {
		if pay(name.Interface(), left); *left < 0 {
			return
		}
		pay(element.Interface(), left)
	}
}

// field takes an object or a list, a name or an index, the path for errors, and whether it may be missing. With one more
// argument, it only says whether the field is there.
func field(args ...any) (any, error) {
	var value any
	there := false
	switch of := args[0].(type) {
	case map[string]any:
		name, _ := args[1].(string)
		value, there = of[name]
	case map[any]any: // of fromPairs
		value, there = of[args[1]]
	case map[any][]any: // of groupBy
		value, there = of[args[1]]
	case []int:
		value, there = element(of, args[1])
	case []any:
		value, there = element(of, args[1])
	case []string:
		value, there = element(of, args[1])
	case withheld:
		if of.whole {
			return nil, of
		}
	}
	if len(args) > 4 {
		return there, nil
	}
	if !there && !args[3].(bool) {
		return nil, &MissingError{Path: args[2].(string)}
	}
	return value, nil
}

// element counts a negative index from the end.
func element[T any](list []T, index any) (value any, there bool) {
	n, whole := index.(int)
	if n < 0 {
		n += len(list)
	}
	if !whole || n < 0 || n >= len(list) {
		return nil, false
	}
	return list[n], true
}

// replace and join take the place of the library's functions. Their result may be the square of their arguments, so they
// look at its size before they make it.

func replace(args ...any) (any, error) {
	t, err := texts("replace", args)
	switch {
	case err != nil:
		return nil, err
	case len(t) != 3:
		return nil, errors.New("replace takes a string, what to find, and what to put in its place")
	case strings.Count(t[0], t[1])*len(t[2]) > budget*bytesPerUnit:
		return nil, errBudget
	}
	return strings.ReplaceAll(t[0], t[1], t[2]), nil
}

func join(args ...any) (any, error) {
	if len(args) != 1 && len(args) != 2 {
		return nil, errors.New("join takes a list, and what to put between its strings")
	}
	between, err := texts("join", args[1:])
	if err != nil {
		return nil, err
	}
	parts, ok := args[0].([]string)
	if list, mixed := args[0].([]any); mixed {
		parts, err = texts("join", list)
	} else if !ok {
		err = errors.New("join takes a list")
	}
	glue := strings.Join(between, "")
	if err == nil && len(parts)*len(glue) > budget*bytesPerUnit {
		err = errBudget
	}
	if err != nil {
		return nil, err
	}
	return strings.Join(parts, glue), nil
}

func texts(function string, values []any) ([]string, error) {
	all := make([]string, len(values))
	for n, value := range values {
		if w, ok := value.(withheld); ok {
			return nil, w
		}

		var ok bool
		if all[n], ok = value.(string); value == nil {
			return nil, &MissingError{Path: unnamed, Null: true}
		} else if !ok {
			return nil, fmt.Errorf("%s takes strings: convert other values with string()", function)
		}
	}
	return all, nil
}
