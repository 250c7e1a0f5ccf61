package title

import (
	"encoding/json/jsontext"
	"strconv"
	"strings"
)

// FindArgument says whether a string or a number among the arguments in some data equals a text, in upper or lower case.
// The path looks like order.id. A positional argument without a name has its position.
func FindArgument(data jsontext.Value, text string) (path string, found bool) {
	c := readCall(raw(data))

	for position, a := range c.arguments {
		if a.name == "" {
			a.name = strconv.Itoa(position)
		}
		if rest, found := findIn(a.value, text, 0); found {
			return a.name + rest, true
		}
	}

	return "", reprHas(c.argsRepr, text) || reprHas(c.kwargsRepr, text)
}

// findDepthMax bounds the passes over one value, since each level reads its members again.
const findDepthMax = 8

// findIn returns a path that is empty or begins with a dot.
func findIn(value raw, text string, depth int) (path string, found bool) {
	switch value.kind() {
	case '"':
		return "", strings.EqualFold(value.text(), text)
	case '{', '[':
	default:
		return "", string(value) == text
	}
	if depth == findDepthMax {
		return "", false
	}

	position := 0
	for name, member := range value.members() {
		if value.kind() == '[' {
			name = strconv.Itoa(position)
		}
		position++

		if name == typedField && strings.EqualFold(typedText(member), text) {
			return "", true
		}

		if rest, found := findIn(member, text, depth+1); found {
			return "." + name + rest, true
		}
	}
	return "", false
}
