package script

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"
)

// ExplainTOML returns the line of an error of the TOML parser, counted from 1, and its message.
func ExplainTOML(text string, err error) (line int, message string) {
	message = strings.TrimPrefix(err.Error(), "toml: ")
	line = 1

	if at, found := errors.AsType[*toml.DecodeError](err); found {
		var column int
		line, column = at.Position()

		// The parser reports only the first byte of a character, so it calls a no-break space "Â".
		rest := strings.SplitN(text, "\n", line)[line-1][column-1:]
		if c, _ := utf8.DecodeRuneInString(rest); c > unicode.MaxASCII {
			unquoted := fmt.Sprintf("%q outside of quotes: put its key or string between straight quotes", c)
			return line, "the line has " + cmp.Or(Lookalike(string(c)), unquoted)
		}
	}
	return line, message + "; strings and durations need straight quotes"
}

// Lookalike names the first character of a text that is invisible or resembles one of ASCII, and says what to write.
// Such characters come with text from web pages and word processors. It returns "" if there is none.
func Lookalike(text string) string {
	const wideOffset = '！' - '!' // full-width forms follow the order of ASCII

	for _, c := range text {
		switch {
		case c == '\x1b':
			return "a colour code of a terminal (U+001B): remove it"
		case c <= unicode.MaxASCII:
		case c == '\u00a0' || c == '\u202f':
			return fmt.Sprintf("a no-break space (%U): write a plain space", c)
		case unicode.IsSpace(c):
			return fmt.Sprintf("a special space (%U): write a plain space", c)
		case unicode.In(c, unicode.Cc, unicode.Cf):
			return fmt.Sprintf("an invisible character (%U): remove it", c)
		case c >= '‘' && c <= '‟':
			return fmt.Sprintf("a curly quote (%c): write a straight quote", c)
		case c >= '！' && c <= '～':
			return fmt.Sprintf("a wide character (%c): write %c", c, c-wideOffset)
		case unicode.Is(unicode.Pd, c) || c == '−':
			return fmt.Sprintf("a long dash (%c): write - or --", c)
		}
	}
	return ""
}
