package envfile

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/exec/wire"
)

var envName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// parseEnv reads lines KEY=value as python-dotenv does, but it keeps ${NAME}. Warnings and errors name the line and never show
// it, because it may contain a secret.
func parseEnv(flag, path, text string, log *slog.Logger) (map[string]string, error) {
	env := map[string]string{}
	rest := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)

	var repeated, reserved, referring, escaped []string

	for n := 1; rest != ""; {
		wrong := func(format string, args ...any) error {
			return input.Usagef("--%s %s, line %d %s", flag, path, n, fmt.Sprintf(format, args...))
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
		if !ok {
			return nil, wrong(`has a quote without its pair: put the whole value between two quotes, and write \\ for a backslash at its end`)
		}
		if !utf8.ValidString(value.text) || strings.ContainsRune(value.text, 0) {
			return nil, wrong("has a value that is not UTF-8 text: correct it")
		}

		place := fmt.Sprintf("%s in line %d", name, n)
		if _, twice := env[name]; twice {
			repeated = append(repeated, place)
		}
		if wire.IsReservedEnv(name) {
			reserved = append(reserved, place)
		}
		if reference.MatchString(value.text) {
			referring = append(referring, place)
		}
		if value.isDoubtful {
			escaped = append(escaped, place)
		}

		env[name] = value.text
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
	if referring != nil {
		log.Warn("python-dotenv reads other values from this file than Belfry does", "file", path, "do", "Belfry does not replace ${NAME}, so write the value in its place: "+strings.Join(referring, ", "))
	}
	if escaped != nil {
		log.Warn("a file has backslash escapes between quotes, and Belfry replaces them", "file", path, "do", "leave the quotes out to keep the backslashes, or write the real characters: "+strings.Join(escaped, ", "))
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
