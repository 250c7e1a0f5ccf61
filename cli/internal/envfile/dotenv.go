package envfile

import (
	"regexp"
	"strings"
	"unicode"
)

// The grammar of values in python-dotenv 1.2. The Go libraries for such files each have another one.
const (
	dotenvSpace = `[\t\v\f\x1c-\x1f\x85\pZ]` // white space to Python, without line breaks
	dotenvEnd   = dotenvSpace + `*(?:#.*)?(?:\n|$)`
)

var (
	dotenvSingleQuoted = regexp.MustCompile(`^'((?s:\\.|[^'\\])*)'` + dotenvEnd)
	dotenvDoubleQuoted = regexp.MustCompile(`^"((?s:\\.|[^"\\])*)"` + dotenvEnd)
	dotenvComment      = regexp.MustCompile(dotenvSpace + `#.*`)
	dotenvReference    = regexp.MustCompile(`\$\{[^}:]*(?::-[^}]*)?\}`)

	dotenvSingleEscapes = strings.NewReplacer(`\\`, `\`, `\'`, `'`)
	dotenvDoubleEscapes = strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\"`, `"`, `\a`, "\a", `\b`, "\b", `\f`, "\f", `\n`, "\n", `\r`, "\r", `\t`, "\t", `\v`, "\v")
)

// dotenvDifference says how to write a value so that it means the same to python-dotenv. It returns "" if the value does so
// already. written is the file after the equals sign, and value is what Belfry has read from it.
func dotenvDifference(written, value string) (remedy string) {
	theirs, _, ok := readDotenvValue(written)

	switch {
	case ok && dotenvReference.MatchString(theirs):
		return "Belfry does not replace ${NAME}, so write the value in its place"
	case ok && theirs == value:
		return ""
	case strings.Contains(value, `\`):
		return "Belfry keeps backslashes, so write real line breaks and tabs between the quotes, or leave the quotes out to mean a backslash"
	default:
		return "remove unusual white space, or put the value between single quotes"
	}
}

// readDotenvValue is readEnvValue as python-dotenv does it, before it replaces ${NAME}.
func readDotenvValue(text string) (value, after string, ok bool) {
	trimmed := strings.TrimLeftFunc(text, isDotenvSpace)

	switch {
	case strings.HasPrefix(trimmed, `'`):
		return readDotenvQuoted(trimmed, dotenvSingleQuoted, dotenvSingleEscapes)
	case strings.HasPrefix(trimmed, `"`):
		return readDotenvQuoted(trimmed, dotenvDoubleQuoted, dotenvDoubleEscapes)
	}

	line, after, _ := strings.Cut(text, "\n")
	return strings.TrimFunc(dotenvComment.ReplaceAllString(line, ""), isDotenvSpace), after, true
}

func readDotenvQuoted(text string, quoted *regexp.Regexp, escapes *strings.Replacer) (value, after string, ok bool) {
	match := quoted.FindStringSubmatch(text)
	if match == nil {
		return "", "", false
	}
	return escapes.Replace(match[1]), text[len(match[0]):], true
}

func isDotenvSpace(r rune) bool { return r != '\n' && (unicode.IsSpace(r) || r >= 0x1c && r <= 0x1f) }
