package pystubs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

const keywords = `and as assert async await break class continue def del elif else except finally for from global if import
	in is lambda nonlocal not or pass raise return try while with yield`

func isKeyword(name string) bool { return slices.Contains(strings.Fields(keywords), name) }

func scalar(s *schema) string {
	names := map[string]string{"string": "str", "integer": "int", "number": "float", "boolean": "bool", "null": "None"}
	return cmp.Or(names[s.Type], "Any")
}

func literal(values []any) string {
	var quoted []string
	for _, value := range values {
		quoted = append(quoted, fmt.Sprintf("%q", value))
	}
	return "Literal[" + strings.Join(quoted, ", ") + "]"
}

func union(choices []*schema, typeOf func(*schema) string) string {
	var names []string
	for _, choice := range choices {
		names = append(names, typeOf(choice))
	}
	return strings.Join(names, " | ")
}

func docstring(indent, text string) string {
	if text == "" {
		return ""
	}
	if strings.Contains(text, "\n") || strings.HasSuffix(text, `"`) {
		text += "\n"
	}

	text = strings.NewReplacer(`\`, `\\`, `"""`, `\"\"\"`, "\n\n", "\n\n"+indent, "\n", "\n"+indent).Replace(text)
	return indent + `"""` + text + `"""` + "\n"
}
