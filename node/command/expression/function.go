package expression

import (
	"encoding/json/jsontext"
	"errors"
	"math"
	"strconv"
	"unicode/utf8"

	"github.com/expr-lang/expr/builtin"
	"github.com/expr-lang/expr/conf"
	"github.com/expr-lang/expr/vm/runtime"
)

// correction takes the place of a function of the library, which it may call.
type correction func(library *builtin.Function, args []any) (any, error)

// corrections are for the functions that lose digits, count bytes, write values as Go does, or read what is withheld.
func corrections() map[string]correction {
	return map[string]correction{
		"fromJSON": fromJSON, "fromPairs": fromPairs, "string": toString, "toJSON": toJSON, "int": toInt,
		"float": keepLarge, "round": keepLarge, "floor": keepLarge, "ceil": keepLarge,
		"indexOf": indexInLetters, "lastIndexOf": indexInLetters, "first": letterOf, "last": letterOf, "get": letterOf,
	}
}

// corrected returns a function of the library with its correction. It keeps the checks of its arguments.
func corrected(name string, correct correction) *builtin.Function {
	library := builtin.Builtins[builtin.Index[name]]
	return &builtin.Function{
		Name: name, Types: library.Types, Validate: library.Validate, Func: func(args ...any) (any, error) { return correct(library, args) },
	}
}

func fromJSON(_ *builtin.Function, args []any) (any, error) {
	text, ok := args[0].(string)
	if !ok {
		return nil, errors.New("the value in fromJSON is not a string: use it without fromJSON")
	}
	if !jsontext.Value(text).IsValid(lenient()) {
		return nil, errors.New("the string in fromJSON is not JSON")
	}
	return Value(jsontext.Value(text)), nil
}

func fromPairs(library *builtin.Function, args []any) (any, error) {
	pairs, _ := args[0].([]any)
	for _, element := range pairs {
		if pair, _ := element.([]any); len(pair) > 0 && findWithheld(pair[0]) != nil {
			return nil, findWithheld(pair[0])
		}
	}
	return library.Func(args...)
}

func toString(_ *builtin.Function, args []any) (any, error) {
	text, err := textOf(args[0], true)
	if err != nil {
		return jsonText(cipherOf(err), args[0], err)
	}
	return text, nil
}

func toJSON(library *builtin.Function, args []any) (any, error) {
	text, _, err := library.Safe(conf.DefaultMemoryBudget, args...)
	if err != nil {
		return jsonText(cipherOf(err), args[0], err, jsontext.WithIndent("  "))
	}
	return text, nil
}

func toInt(library *builtin.Function, args []any) (any, error) {
	if f, ok := args[0].(float64); ok && (math.IsNaN(f) || math.Abs(f) >= math.MaxInt64) {
		return nil, errDigits
	}
	return library.Fast(args[0]), nil
}

// keepLarge corrects a function that gives a float.
func keepLarge(library *builtin.Function, args []any) (any, error) {
	if text, ok := args[0].(string); ok && library.Name == "float" {
		if n, err := strconv.Atoi(text); err == nil {
			args[0] = n
		}
	}
	if large(args[0]) {
		return args[0], nil
	}
	return library.Fast(args[0]), nil
}

func indexInLetters(library *builtin.Function, args []any) (any, error) {
	index, err := library.Func(args...)
	if bytes, _ := index.(int); bytes > 0 {
		index = utf8.RuneCountInString(args[0].(string)[:bytes])
	}
	return index, err
}

// letterOf corrects a function that gives an element of a list, or a byte of a text.
func letterOf(library *builtin.Function, args []any) (any, error) {
	if len(args) > 0 {
		if text, ok := args[0].(string); ok {
			args[0] = []rune(text)
		}
	}
	element, err := library.Func(args...)
	if letter, ok := element.(rune); ok {
		element = string(letter)
	}
	return element, err
}

// slice takes a list or a text, and two indexes.
func slice(args ...any) (any, error) {
	if text, ok := args[0].(string); ok {
		return string(runtime.Slice([]rune(text), args[1], args[2]).([]rune)), nil
	}
	return runtime.Slice(args[0], args[1], args[2]), nil
}

// textOf writes a value as a part of a text. With exact, it refuses a number that may have lost digits.
func textOf(value any, exact bool) (string, error) {
	switch text, plain := value.(string); {
	case plain || value == nil:
		return text, nil
	case exact && rounded(value):
		return "", errDigits
	case value == 0.0:
		return "0", nil // not -0
	}
	encoded, err := marshal(value)
	return string(encoded), err
}
