package title

import (
	"bytes"
	"encoding/json/jsontext"
	"iter"
)

// raw is stored JSON. Its methods return parts of it, and take a value of another kind as empty. A list makes a title for
// each row while it holds the state, so they skip values without decoding, checking or copying them.
type raw []byte

func (r raw) kind() byte {
	if len(r) == 0 {
		return 0
	}
	return r[0]
}

// members yields the fields of an object, or the elements of an array with an empty name.
func (r raw) members() iter.Seq2[string, raw] {
	return func(yield func(string, raw) bool) {
		if r.kind() != '{' && r.kind() != '[' {
			return
		}

		rest := r[1:]
		for {
			var name, value raw
			if r.kind() == '{' {
				name, rest = cutValue(rest)
			}

			value, rest = cutValue(rest)
			if len(value) == 0 || !yield(name.text(), value) {
				return
			}
		}
	}
}

// field returns the value of a field of an object, or nil.
func (r raw) field(name string) raw {
	for other, value := range r.members() {
		if other == name {
			return value
		}
	}
	return nil
}

// text returns the value of a string. It is "" for other values.
func (r raw) text() string {
	if r.kind() != '"' {
		return ""
	}
	if len(r) > 1 && bytes.IndexByte(r, '\\') < 0 {
		return string(r[1 : len(r)-1])
	}

	text, _ := jsontext.AppendUnquote(nil, []byte(r)) // stored JSON is valid
	return string(text)
}

// cutValue returns the next value, and what follows it. The value is empty at the end of an object or an array.
func cutValue(text raw) (value, rest raw) {
	for len(text) > 0 && isSeparator(text[0]) {
		text = text[1:]
	}

	depth := 0
	for n := 0; n < len(text); n++ {
		c := text[n]
		closes := c == '}' || c == ']'

		switch {
		case depth == 0 && (closes || isSeparator(c)):
			return text[:n], text[n:]
		case closes:
			depth--
		case c == '{', c == '[':
			depth++
		case c == '"':
			n = endOfString(text, n)
		}
	}
	return text, nil
}

func isSeparator(c byte) bool { return c == ',' || c == ':' || c <= ' ' }

// endOfString returns the position of the quotation mark that closes the one at start.
func endOfString(text raw, start int) int {
	for at := start; ; {
		next := bytes.IndexByte(text[at+1:], '"')
		if next < 0 {
			return len(text)
		}
		at += 1 + next

		backslashes := at - len(bytes.TrimRight(text[:at], `\`))
		if backslashes%2 == 0 {
			return at
		}
	}
}
