package envfile

import (
	"regexp"
	"strings"
)

// The grammar of values in python-dotenv 1.2. The Go libraries for such files each have another one.
const (
	space    = `[\t\v\f\x85\pZ]`
	valueEnd = space + `*(?:#.*)?(?:\n|$)`
)

// quoting is a way to write a value between quotes.
type quoting struct {
	value   *regexp.Regexp
	escapes *strings.Replacer
	// doubtful matches the escapes that a password or a path may have by accident. An escaped quote is one of them only
	// where it looks like the end of the value.
	doubtful *regexp.Regexp
}

var quotings = map[byte]quoting{
	'\'': {
		value:    regexp.MustCompile(`^'((?s:\\.|[^'\\])*)'` + valueEnd),
		escapes:  strings.NewReplacer(`\\`, `\`, `\'`, `'`),
		doubtful: regexp.MustCompile(`\\\\|\\'` + space + `*[#\n]`),
	},
	'"': {
		value:    regexp.MustCompile(`^"((?s:\\.|[^"\\])*)"` + valueEnd),
		escapes:  strings.NewReplacer(`\\`, `\`, `\'`, `'`, `\"`, `"`, `\a`, "\a", `\b`, "\b", `\f`, "\f", `\n`, "\n", `\r`, "\r", `\t`, "\t", `\v`, "\v"),
		doubtful: regexp.MustCompile(`\\[\\'abfnrtv]|^.*\\"` + space + `*[#\n]`),
	},
}

var (
	// comment begins after white space of ASCII. python-dotenv also accepts a no-break space, which would shorten a password.
	comment   = regexp.MustCompile(`\s#.*`)
	reference = regexp.MustCompile(`\$\{[^}:]*(?::-[^}]*)?\}`)
)

// envValue is the value of a variable in a file.
type envValue struct {
	text       string
	isDoubtful bool // see quoting.doubtful
}

// readEnvValue reads the value at the beginning of a text, and returns the lines after it. A value in quotes may have
// several lines. ok is false if a quote has no pair.
func readEnvValue(text string) (value envValue, after string, ok bool) {
	line, after, _ := strings.Cut(text, "\n")
	plain := strings.TrimSpace(comment.ReplaceAllString(line, ""))
	if plain == "" {
		return envValue{}, after, true
	}

	quotes, isQuoted := quotings[plain[0]]
	if !isQuoted {
		return envValue{text: plain}, after, true
	}

	text = text[strings.IndexByte(text, plain[0]):]
	match := quotes.value.FindStringSubmatch(text)
	if match == nil {
		return envValue{}, "", false
	}
	return envValue{quotes.escapes.Replace(match[1]), quotes.doubtful.MatchString(match[1])}, text[len(match[0]):], true
}
