package secretmask

import (
	"html"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// encodingsMax is how many nested encodings are undone in a search. JSON in a string of JSON has two.
const encodingsMax = 2

// encoding is a way to write characters as other characters, such as %41 for A.
type encoding struct {
	mark byte // begins each encoded character
	// read decodes the encoded character at the beginning of s. length is how many bytes of s it
	// takes; 0 if s does not begin with one.
	read func(s string) (plain string, length int)
}

// encodings returns the encodings that are common in output: those of JSON and repr(), of URLs, and of
// HTML. In repr(), \xfc is a byte of bytes, but a character of text.
func encodings() []encoding {
	return []encoding{{'\\', readEscape}, {'\\', readTextEscape}, {'%', readPercent}, {'&', readEntity}}
}

// view is a text with some of its encodings undone.
type view struct {
	text string
	// origins has the position in the original for each byte of text, and for the end of text. It is
	// nil if text is the original.
	origins []int
}

func (v view) origin(n int) int {
	if v.origins == nil {
		return n
	}
	return v.origins[n]
}

// without returns the view with an encoding undone.
func (v view) without(e encoding) view {
	var text strings.Builder
	text.Grow(len(v.text))
	origins := make([]int, 0, len(v.text)+1)
	for n := 0; n < len(v.text); {
		plain, length := v.text[n:n+1], 1
		if v.text[n] == e.mark {
			if p, l := e.read(v.text[n:]); l > 0 {
				plain, length = p, l
			}
		}
		text.WriteString(plain)
		for range len(plain) {
			origins = append(origins, v.origin(n))
		}
		n += length
	}
	return view{text.String(), append(origins, v.origin(len(v.text)))}
}

func readPercent(s string) (string, int) {
	if len(s) < 3 {
		return "", 0
	}
	n, err := strconv.ParseUint(s[1:3], 16, 8)
	if err != nil {
		return "", 0
	}
	return string([]byte{byte(n)}), 3
}

// entityBytesMax is the length of the longest HTML entity for an ASCII character.
const entityBytesMax = 10

func readEntity(s string) (string, int) {
	end := strings.IndexByte(s[:min(len(s), entityBytesMax)], ';')
	if end < 0 {
		return "", 0
	}
	plain := html.UnescapeString(s[:end+1])
	if plain == s[:end+1] {
		return "", 0
	}
	return plain, end + 1
}

// readEscape reads an escape with a backslash, as JSON, Python and shells write it.
func readEscape(s string) (string, int) {
	if len(s) < 2 {
		return "", 0
	}
	if n := strings.IndexByte("abfnrtv", s[1]); n >= 0 {
		return "\a\b\f\n\r\t\v"[n : n+1], 2
	}
	digits := map[byte]int{'x': 2, 'u': 4, 'U': 8}[s[1]]
	if digits == 0 {
		_, size := utf8.DecodeRuneInString(s[1:])
		return s[1 : 1+size], 1 + size
	}
	r, ok := hex(s[2:], digits)
	switch {
	case !ok:
		return "", 0
	case digits == 2:
		return string([]byte{byte(r)}), 4
	case utf16.IsSurrogate(r) && strings.HasPrefix(s[6:], `\u`):
		if low, ok := hex(s[8:], 4); ok {
			return string(utf16.DecodeRune(r, low)), 12
		}
	}
	return string(r), 2 + digits
}

// readTextEscape is readEscape, but reads \xfc as the character U+00FC.
func readTextEscape(s string) (string, int) {
	plain, length := readEscape(s)
	if length == 4 && s[1] == 'x' {
		plain = string(rune(plain[0]))
	}
	return plain, length
}

// inLatin1 returns a text in Latin-1, in which HTTP libraries send passwords. It returns "" if the text has other
// characters.
func inLatin1(text string) string {
	encoded := make([]byte, 0, len(text))
	for _, r := range text {
		if r > 0xff {
			return ""
		}
		encoded = append(encoded, byte(r))
	}
	return string(encoded)
}

// hex reads a hexadecimal number with this many digits.
func hex(s string, digits int) (rune, bool) {
	if len(s) < digits {
		return 0, false
	}
	n, err := strconv.ParseUint(s[:digits], 16, 31)
	return rune(n), err == nil
}
