package script

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"github.com/pelletier/go-toml/v2"
)

// stringOrComment matches the parts of a line of TOML in which any character is allowed.
var stringOrComment = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'[^']*'|#.*`)

// ExplainTOML turns an error of the TOML parser about a text into a line, counted from 1, and a message for users.
// The parser reports only the first byte of a character, so it calls a no-break space "Â".
func ExplainTOML(text string, err error) (line int, message string) {
	message = strings.TrimPrefix(err.Error(), "toml: ") + "; strings and durations need straight quotes"
	at, found := errors.AsType[*toml.DecodeError](err)
	if !found {
		return 1, message
	}

	line, _ = at.Position()
	lines := strings.Split(text, "\n")
	syntax := stringOrComment.ReplaceAllString(lines[min(line, len(lines))-1], "")
	if character := Lookalike(syntax); character != "" {
		return line, "the line has " + character
	}
	if strings.HasPrefix(syntax, "```") {
		return line, "the line is a code fence of Markdown: remove it"
	}
	for _, c := range syntax {
		if c > unicode.MaxASCII {
			return line, fmt.Sprintf("%q stands outside of quotes: put its key or string between straight quotes", c)
		}
	}
	return line, message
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
