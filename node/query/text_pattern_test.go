package query

import (
	"strings"
	"testing"
)

func TestJSONMatchesAsAPersonReadsIt(t *testing.T) {
	long := strings.Repeat("İ", 100) // its lower case has fewer bytes
	for name, c := range map[string]struct{ text, json, path, excerpt string }{
		"case is ignored":           {"ANN@", `{"a":[{"to":"Ann@example.com"}]}`, "a.0.to", "Ann@example.com"},
		"an escaped letter":         {"ZOË", `"Zo\u00eb"`, "", "Zoë"},
		"a separate accent":         {"zoë", `"Zoe\u0308"`, "", "Zoë"},
		"a separate typed accent":   {"zoe\u0308", `"Zoë"`, "", "Zoë"},
		"a final sigma":             {"ΟΔΟΣ", `"οδος"`, "", "οδος"},
		"a surrogate pair":          {"🔔", `"\ud83d\udd14"`, "", "🔔"},
		"quotes and backslashes":    {`"c:\x"`, `"in \"C:\\x\""`, "", `in "C:\x"`},
		"a long number":             {"740993", `{"id":9007199254740993}`, "id", "9007199254740993"},
		"a name":                    {"refund", `{"refund":null}`, "refund", "refund"},
		"an excerpt is one line":    {"b", `"a\n  b"`, "", "a b"},
		"an excerpt is short":       {"x", `"` + long + "x" + long + `"`, "", "…" + long[:60] + "x" + long[:100] + "…"},
		"an escape is no text":      {"name", `"\name"`, "", ""},
		"syntax is no text":         {"{", `{}`, "", ""},
		"a missing result is empty": {"null", `null`, "", ""},
		"a dot is no wildcard":      {"a.c", `"abc"`, "", ""},
	} {
		path, excerpt, found := newTextPattern(c.text).FindInJSON([]byte(c.json))
		if path != c.path || excerpt != c.excerpt || found != (c.excerpt != "") {
			t.Errorf("%s: got %q at %q (%v), want %q at %q", name, excerpt, path, found, c.excerpt, c.path)
		}
	}
}
