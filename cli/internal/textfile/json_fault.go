package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
)

// JSONFault says where a text is not JSON, and what to write there.
func JSONFault(text []byte, err error) string {
	wrong, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return err.Error()
	}
	at := min(int(wrong.ByteOffset), len(text))
	where := ""
	if bytes.Contains(bytes.TrimSpace(text), []byte("\n")) {
		where = fmt.Sprintf("line %d: ", 1+bytes.Count(text[:at], []byte("\n")))
	}
	if errors.Is(wrong.Err, io.ErrUnexpectedEOF) {
		if len(bytes.TrimSpace(text)) == 0 {
			return "it is empty"
		}
		return where + "it ends too early, a quotation mark or a bracket is missing"
	}
	// The decoder takes the first letters of a word such as "fine" for the beginning of false.
	before := bytes.TrimRight(text[:at], "truefalsn")
	if value := bytes.TrimSpace(before); bytes.Count(before, []byte(`"`))%2 == 0 && (len(value) == 0 || bytes.ContainsAny(value[len(value)-1:], ":[,")) {
		at = len(before)
	}
	if advice := adviceAt(text, at); advice != "" {
		return where + advice
	}
	return where + wrong.Err.Error()
}

// adviceAt knows what people write at a place where JSON has something else. It is "" for the rest.
func adviceAt(text []byte, at int) string {
	rest := text[at:]
	c, size := utf8.DecodeRune(rest)
	switch {
	case c == '#' && codingLine.Match(rest):
		return "JSON has no coding line, remove it and save the file as UTF-8"
	case c == '#', bytes.HasPrefix(rest, []byte("//")), bytes.HasPrefix(rest, []byte("/*")):
		return "JSON has no comments, remove this one"
	case c == ']' || c == '}':
		if bytes.HasSuffix(bytes.TrimSpace(text[:at]), []byte(",")) {
			return fmt.Sprintf("remove the comma before %c", c)
		}
	case c == '`':
		return "remove the lines with ```, which belong to Markdown"
	case c == ',':
		if next := bytes.TrimSpace(rest[1:]); len(next) > 0 && (next[0] == ']' || next[0] == '}') {
			return fmt.Sprintf("remove the comma before %c", next[0])
		}
		return "remove this comma"
	case c == '\'', unicode.In(c, unicode.Pi, unicode.Pf, unicode.Ps) && c > unicode.MaxASCII:
		return fmt.Sprintf(`write " in place of %c`, c)
	case c == '\\':
		return `write \\ for each \ in a string`
	case c == '\n' || c == '\r':
		return `write \n for a line break in a string`
	case size > 1 && unicode.IsSpace(c):
		return fmt.Sprintf("write a plain space in place of %U", c)
	case unicode.IsLetter(c):
		end := bytes.IndexFunc(rest, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' })
		if end < 0 {
			end = len(rest)
		}
		switch word := string(rest[:min(end, wordShown)]); strings.ToLower(word) {
		case "true", "false", "null":
			return "write " + strings.ToLower(word) + " in place of " + word
		case "none", "nan", "infinity", "undefined", "nil":
			return "write null in place of " + word
		default:
			return fmt.Sprintf("a string needs double quotes, such as %q", word)
		}
	}
	return ""
}

// wordShown bounds the word that an error repeats, in bytes.
const wordShown = 40

// codingLine matches the comment with which other files name their encoding.
var codingLine = regexp.MustCompile(`\A#.*coding[:=]`)
