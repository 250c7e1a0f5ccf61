// Package jsonsplit finds the members of a JSON object that is known to be valid.
//
// Checking JSON once and splitting it here takes a third of the time of a decoder. Each request is split, and so is each
// row of an import.
package jsonsplit

import (
	"encoding/json/jsontext"
	"iter"
	"strings"
	"unicode/utf8"
)

// headBytesMax covers most items, and spares large requests a copy.
const headBytesMax = 512

// Members visits the names and values of a valid object, in their order. The values share its memory.
func Members(object jsontext.Value) iter.Seq2[string, jsontext.Value] {
	return func(yield func(string, jsontext.Value) bool) {
		head := string(object[:min(len(object), headBytesMax)]) // one copy for most names

		for at := skipSpace(object, 0); object[at] != '}'; { // at the opening brace, or at a comma
			at = skipSpace(object, at+1)
			if object[at] == '}' {
				return
			}

			nameEnd := endOfString(object, at)
			colon := skipSpace(object, nameEnd)
			start := skipSpace(object, colon+1)
			end := endOfValue(object, start)

			name := head[min(at, len(head)):min(nameEnd, len(head))]
			if nameEnd > len(head) {
				name = string(object[at:nameEnd])
			}

			if !yield(unquote(name), object[start:end:end]) {
				return
			}
			at = skipSpace(object, end)
		}
	}
}

// Text returns "" unless the value of a member is a string. Invalid UTF-8 becomes U+FFFD.
func Text(value jsontext.Value) string {
	if len(value) == 0 || value[0] != '"' {
		return ""
	}
	return unquote(string(value))
}

func unquote(quoted string) string {
	if strings.IndexByte(quoted, '\\') < 0 && utf8.ValidString(quoted) {
		return quoted[1 : len(quoted)-1]
	}

	text, _ := jsontext.AppendUnquote(nil, quoted) // it fails only for invalid UTF-8
	return string(text)
}

// skipSpace relies on valid JSON, which has no other control characters between its tokens.
func skipSpace(text []byte, at int) int {
	for text[at] <= ' ' {
		at++
	}
	return at
}

// endOfString returns the place after the string that begins at a place.
func endOfString(text []byte, at int) int {
	for at++; text[at] != '"'; at++ {
		if text[at] == '\\' {
			at++
		}
	}
	return at + 1
}

// endOfValue returns the place after the value of a member.
func endOfValue(text []byte, at int) int {
	for depth := 0; ; {
		c := text[at]

		switch {
		case depth == 0 && (c == ',' || c == '}' || c <= ' '):
			return at
		case c == '"':
			at = endOfString(text, at)
			continue
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
		at++
	}
}
