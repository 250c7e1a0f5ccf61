package signature

import (
	"slices"
	"strings"
)

// typeOfAnnotation returns the type of JSON that an annotation asks for, apart from None; "" if it allows several.
func typeOfAnnotation(ts tokens, nesting int) (name string, choices *[]string) {
	ts = onlyType(ts.split("|"))
	if len(ts) == 0 || nesting > nestingMax {
		return "", nil
	}

	if quoted := ts.plainString(); quoted != "" {
		l, _ := (&scanner{code: quoted}).next()
		return typeOfAnnotation(l.tokens, nesting+1)
	}

	for ts.text(1) == "." { // such as typing.List
		ts = ts[2:]
	}
	arguments, _ := ts.inside(1)

	switch ts.text(0) {
	case "Optional", "Union":
		return typeOfAnnotation(onlyType(arguments.split(",")), nesting+1)
	case "Annotated":
		first, _ := arguments.cut(",")
		return typeOfAnnotation(first, nesting+1)
	case "Literal":
		return choicesOf(arguments.split(","))
	case "str":
		return "string", nil
	case "int":
		return "integer", nil
	case "float":
		return "number", nil
	case "bool":
		return "boolean", nil
	case "list", "List", "tuple", "Tuple", "Sequence":
		return "array", nil
	case "dict", "Dict", "Mapping":
		return "object", nil
	}
	return "", nil
}

// onlyType returns the one member of a union besides None; else nil.
func onlyType(members []tokens) tokens {
	members = slices.DeleteFunc(members, func(member tokens) bool { return member.text(0) == "None" })
	if len(members) != 1 {
		return nil
	}
	return members[0]
}

func choicesOf(literals []tokens) (name string, _ *[]string) {
	var choices []string
	for _, literal := range literals {
		choices = append(choices, literal.plainString())
	}

	if len(choices) == 0 || len(choices) > choicesMax || slices.Contains(choices, "") {
		return "", nil
	}
	return "string", &choices
}

// typeOfValue returns the type of a literal. A default of 1 does not rule out 1.5, so it is no integer.
func typeOfValue(ts tokens) string {
	first := ts.text(0)
	elements, _ := ts.inside(0)
	isBracketed := len(elements) == len(ts)-2

	switch {
	case len(ts) == 0:
		return ""
	case len(ts) == 1 && (first == "True" || first == "False"):
		return "boolean"
	case len(ts) == 1 && isQuote(first[len(first)-1]):
		return "string"
	case isBracketed && first == "[":
		return "array"
	case isBracketed && first == "{":
		return "object"
	case slices.ContainsFunc(ts, isNotNumeric), !isDigit(ts.text(len(ts) - 1)[0]):
		return ""
	}
	return "number"
}

func isNotNumeric(t token) bool { return !isDigit(t.text[0]) && !strings.Contains("-+.*", t.text) }
