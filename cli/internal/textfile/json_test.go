package textfile

import (
	"strings"
	"testing"
)

// The error for invalid JSON says what to write, without the terms of a JSON reader.
func TestFaultsOfJSON(t *testing.T) {
	for text, want := range map[string]string{
		``:                       "it is empty",
		"```json\n{}\n```":       "line 1: remove the lines with ```",
		`{to: Ann}`:              `a string needs double quotes, such as "to"`,
		`{'to': 1}`:              `write " in place of '`,
		`{“to”: 1}`:              `write " in place of “`,
		`fine`:                   `a string needs double quotes, such as "fine"`,
		`{"to": no}`:             `a string needs double quotes, such as "no"`,
		`{"to": Ann}`:            `a string needs double quotes, such as "Ann"`,
		`{"to": None}`:           "write null in place of None",
		`{"to": NaN}`:            "write null in place of NaN",
		`{"to": True}`:           "write true in place of True",
		`{"to": 1,}`:             "remove the comma before }",
		`{"to": 1`:               "it ends too early",
		`{"to": "C:\Users"}`:     `write \\ for each \ in a string`,
		"{\"to\": \"a\nb\"}":     `line 1: write \n for a line break in a string`,
		"{\"to\": 1,\n\u00a0\n}": "line 2: write a plain space in place of U+00A0",
		"{\n\"to\": 1 // one\n}": "line 2: JSON has no comments",
		"# coding: cp1252\n{}":   "line 1: JSON has no coding line, remove it and save the file as UTF-8",
		`{"a": 1 "b": 2}`:        `invalid character '"' after object value (expecting ',' or '}')`,
	} {
		_, err := ParseJSON("--data", []byte(text), "write it so")
		if err == nil || !strings.HasPrefix(err.Error(), "--data is not JSON ("+want) || !strings.HasSuffix(err.Error(), "): write it so") {
			t.Errorf("%s: got the error %v, want %s", text, err, want)
		}
	}
}
