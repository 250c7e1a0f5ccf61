package query

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// This file finds a text in strings and in JSON, as a person would read them.

// An excerpt has this many characters around the text, so that it fits a row of a list.
const (
	charactersBefore = 30
	charactersAfter  = 50
)

// textPattern is a text to find. It ignores case, and whether an accent is stored apart from its letter. It is not safe for
// concurrent use.
type textPattern struct {
	folded []byte
	buffer []byte // the folded form of the last string searched
}

// newTextPattern makes the pattern of a text. No character has a special meaning.
func newTextPattern(text string) *textPattern { return &textPattern{folded: appendFolded(nil, text)} }

// Clone returns the same pattern for another goroutine.
func (p *textPattern) Clone() *textPattern { return &textPattern{folded: p.folded} }

// appendFolded appends one character for each character of the composed form (NFC) of s. Excerpts rely on that.
func appendFolded(to []byte, s string) []byte {
	start := len(to)
	to = append(to, s...)
	for n, c := range to[start:] {
		if c >= utf8.RuneSelf {
			return append(to[:start], strings.Map(foldRune, norm.NFC.String(s))...)
		}
		if 'A' <= c && c <= 'Z' {
			to[start+n] += 'a' - 'A'
		}
	}
	return to
}

// foldRune goes through upper case, since a letter may have two lower cases, such as σ and ς.
func foldRune(r rune) rune { return unicode.ToLower(unicode.ToUpper(r)) }

// index returns the position of the text in p.buffer, or -1.
func (p *textPattern) index(s string) int {
	p.buffer = appendFolded(p.buffer[:0], s)
	return bytes.Index(p.buffer, p.folded)
}

// Find returns the first occurrence of the text in s with its surroundings, in one line.
func (p *textPattern) Find(s string) (excerpt string, found bool) {
	at := p.index(s)
	if at < 0 {
		return "", false
	}

	characters := []rune(norm.NFC.String(s))
	first := utf8.RuneCount(p.buffer[:at])
	from := max(first-charactersBefore, 0)
	to := min(first+utf8.RuneCount(p.folded)+charactersAfter, len(characters))

	excerpt = strings.Join(strings.Fields(string(characters[from:to])), " ")
	if from > 0 {
		excerpt = "…" + excerpt
	}
	if to < len(characters) {
		excerpt += "…"
	}
	return excerpt, true
}

// FindInJSON is Find for each name, string, number and boolean of a value. The path looks like lines.0.sku.
func (p *textPattern) FindInJSON(value jsontext.Value) (path, excerpt string, found bool) {
	hasEscapes := bytes.IndexByte(value, '\\') >= 0
	if !hasEscapes && p.index(string(value)) < 0 { // most values need no decoding
		return "", "", false
	}

	decoder := jsontext.NewDecoder(bytes.NewBuffer(value), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	for {
		token, err := decoder.ReadToken()
		if err != nil { // stored JSON is valid, so this is its end
			return "", "", false
		}

		switch token.Kind() {
		case jsontext.KindString, jsontext.KindNumber, jsontext.KindTrue, jsontext.KindFalse:
			excerpt, found = p.Find(token.String())
		default:
		}
		if found {
			return strings.Join(slices.Collect(decoder.StackPointer().Tokens()), "."), excerpt, true
		}
	}
}
