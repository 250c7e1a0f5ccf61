package envfile

import (
	"fmt"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/exec/envlist"
)

var envName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// parseEnv reads lines KEY=value. It warns of each line whose value is another one to python-dotenv. Warnings and errors name
// the line and never show it, because it may contain a secret.
func parseEnv(flag, path, text string, log *slog.Logger) (map[string]string, error) {
	env := map[string]string{}
	rest := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)

	var repeated, reserved []string
	differing := map[string][]string{} // by remedy

	for n := 1; rest != ""; {
		wrong := func(format string, args ...any) error {
			return cmderr.Usagef("--%s %s, line %d %s", flag, path, n, fmt.Sprintf(format, args...))
		}

		line, after, _ := strings.Cut(rest, "\n")
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			rest = after
			n++
			continue
		}

		name, ok := readEnvName(line)
		if !ok {
			return nil, wrong("is not KEY=value: use letters, digits and _ for the key")
		}

		_, written, _ := strings.Cut(rest, "=")
		value, after, ok := readEnvValue(written)
		if !ok { // no release has read this line, so it has no value to keep
			value, after, ok = readDotenvValue(written)
		}
		if !ok {
			return nil, wrong("has a quote without its pair: put the whole value between two quotes")
		}
		if !utf8.ValidString(value) || strings.ContainsRune(value, 0) {
			return nil, wrong("has a value that is not UTF-8 text: correct it")
		}

		place := fmt.Sprintf("%s in line %d", name, n)
		if _, twice := env[name]; twice {
			repeated = append(repeated, place)
		}
		if envlist.Reserved(name) {
			reserved = append(reserved, place)
		}
		if remedy := dotenvDifference(written, value); remedy != "" {
			differing[remedy] = append(differing[remedy], place)
		}

		env[name] = value
		n += strings.Count(rest[:len(rest)-len(after)], "\n")
		rest = after
	}

	// The log folds lines with the same message, unless they differ in the attribute do.
	if repeated != nil {
		log.Warn("a file has a variable twice, and the later line wins", "file", path, "do", "remove one of the lines: "+strings.Join(repeated, ", "))
	}
	if reserved != nil {
		log.Warn("a file has variables that Belfry reserves, so functions do not get them", "file", path, "do", "remove the lines, and set what you need in the code: "+strings.Join(reserved, ", "))
	}
	for _, remedy := range slices.Sorted(maps.Keys(differing)) {
		log.Warn("python-dotenv reads other values from this file than Belfry does", "file", path, "do", remedy+": "+strings.Join(differing[remedy], ", "))
	}
	return env, nil
}

// readEnvName returns the key of a line. It may follow the word export, and stand between single quotes.
func readEnvName(line string) (name string, ok bool) {
	key, _, found := strings.Cut(line, "=")
	words := strings.Fields(key)
	if len(words) == 2 && words[0] == "export" {
		words = words[1:]
	}
	if !found || len(words) != 1 {
		return "", false
	}

	name = words[0]
	if len(name) > 2 && name[0] == '\'' && name[len(name)-1] == '\'' {
		name = name[1 : len(name)-1]
	}
	return name, envName.MatchString(name)
}

// readEnvValue reads the value at the beginning of a text, and returns the lines after it. A value in quotes may have
// several lines. The only escape sequence is \" within double quotes. ok is false if a quote has no pair.
func readEnvValue(text string) (value, after string, ok bool) {
	line, after, _ := strings.Cut(text, "\n")
	value = withoutComment(line)
	if value == "" || value[0] != '\'' && value[0] != '"' {
		return value, after, true
	}
	quote := value[:1]
	_, text, _ = strings.Cut(text, quote)
	for end := 0; ; end++ {
		next := strings.Index(text[end:], quote)
		if next < 0 {
			return "", "", false
		}
		end += next
		escaped := quote == `"` && strings.HasSuffix(text[:end], `\`)
		line, after, _ = strings.Cut(text[end+1:], "\n")
		// In the first line \" may also be the end of a value, such as "C:\dir\".
		if withoutComment(line) == "" && (!escaped || !strings.Contains(text[:end], "\n")) {
			value = text[:end]
			if quote == `"` {
				value = strings.ReplaceAll(value, `\"`, quote)
			}
			return value, after, true
		}
		if !escaped {
			return "", "", false // text after the quotes
		}
	}
}

// comment matches a comment after a value, and the spaces before it.
var comment = regexp.MustCompile(`\s+#.*`)

func withoutComment(line string) string { return strings.TrimSpace(comment.ReplaceAllString(line, "")) }
