package input

import (
	"strings"
	"testing"
)

// The error for invalid JSON has the parser's message, its line if there are several, and an example.
func TestFaultsOfJSON(t *testing.T) {
	for text, want := range map[string]string{
		``:                           "it is empty",
		`{to: Ann}`:                  `invalid character 't' at start of string`,
		`{“to”: 1}`:                  `invalid character '“'`,
		`{"to": 1`:                   "unexpected EOF",
		`{"to": "C:\Users"}`:         "invalid escape sequence `\\U`",
		"{\"to\": 1,\n\u00a0\n}":     `line 2: invalid character '\u00a0'`,
		"{\r\n\"to\": 1 // one\r\n}": "line 2: invalid character '/'",
		`{"a": 1 "b": 2}`:            `invalid character '"' after object value (expecting ',' or '}')`,
	} {
		_, err := ParseJSON("--data", []byte(text), "write it so")
		if err == nil || !strings.HasPrefix(err.Error(), "--data is not JSON ("+want) || !strings.HasSuffix(err.Error(), "): write it so") {
			t.Errorf("%s: got the error %v, want %s", text, err, want)
		}
	}
}
