package servercmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"unicode/utf8"

	"github.com/belfryhq/belfry/cli/internal/bind"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/textfile"
)

// envFileBytesMax bounds a file of variables. Linux gives a process no more.
const envFileBytesMax = 1 << 20

// flagFile is a file that a flag names. Its path is "" if the flag is absent.
type flagFile struct {
	flag string // for errors
	path string
}

func bindFile(field *flagFile, name, usage string) bind.Flag {
	return bind.Parsed(field, name, usage, func(v bind.Value) (flagFile, error) {
		return flagFile{flag: v.Name, path: v.Text}, nil
	})
}

// readSecret reads a file with one line. It returns "" if the flag is absent. what names the secret in an error.
func (f flagFile) readSecret(what string) (string, error) {
	if f.path == "" {
		return "", nil
	}

	text, _, err := readEnvFile(f.flag, f.path)
	if err != nil {
		return "", err
	}

	secret := strings.TrimSpace(text)
	if secret == "" || strings.ContainsAny(secret, "\r\n\x00") {
		return "", cmderr.Usagef("--%s %s must contain exactly one line: put %s into it, and nothing else", f.flag, f.path, what)
	}
	return secret, nil
}

// variableFiles have the variables for functions.
type variableFiles struct {
	env     flagFile
	secrets flagFile
}

func (f *variableFiles) flags() bind.Flags {
	return bind.Flags{
		bindFile(&f.env, "env-file", "`FILE` with variables for functions, KEY=value"),
		bindFile(&f.secrets, "secrets-file", "`FILE` with more variables, whose values are masked in output; without it, those of --env-file are masked"),
	}
}

// read returns the plain variables and the secrets. Without a secrets file, all variables are secrets, because
// --env-file may contain some.
func (f *variableFiles) read(log *slog.Logger) (plain, secrets map[string]string, err error) {
	if f.secrets.path == "" {
		secrets, err = variables(f.env.flag, f.env.path, true, log)
		return nil, secrets, err
	}

	secrets, err = variables(f.secrets.flag, f.secrets.path, true, log)
	if err != nil {
		return nil, nil, err
	}
	plain, err = variables(f.env.flag, f.env.path, false, log)
	if err != nil {
		return nil, nil, err
	}

	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		if _, twice := plain[name]; twice {
			return nil, nil, cmderr.Usagef("--env-file and --secrets-file both contain %s: remove it from one of them", name)
		}
	}
	return plain, secrets, nil
}

// variables reads the file of a flag, and returns nil if path is "".
func variables(flag, path string, secret bool, log *slog.Logger) (map[string]string, error) {
	if path == "" {
		return nil, nil
	}
	text, mode, err := readEnvFile(flag, path)
	if err != nil {
		return nil, err
	}
	switch {
	case mode&0o020 != 0:
		log.Warn("the group of this file can change the variables for functions: run chmod 600 on it", "file", path)
	case secret && mode&0o044 != 0 && !isCredential(path) && !isMountedSecret(path, mode):
		log.Warn("the secrets for functions can be read by other users of this machine: run chmod 600 on the file", "file", path)
	}
	return parseEnv(flag, path, text)
}

// isMountedSecret tells whether a file is like a Secret of Kubernetes: on a read-only mount, and shared only with the pod's
// group. The chmod keeps the mode. Unlike an open for writing, it reports such a mount before it checks the user's rights.
func isMountedSecret(path string, mode fs.FileMode) bool {
	return mode&0o007 == 0 && errors.Is(os.Chmod(path, mode), syscall.EROFS)
}

// isCredential tells whether a file is a copy that systemd has made for this service alone. It gives the service the right
// to read it in an access control list, which looks like a right of the file's group.
func isCredential(path string) bool {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	return dir != "" && filepath.Dir(path) == filepath.Clean(dir)
}

// readEnvFile reads a file, and fails if every user can write it. The group may: Kubernetes
// allows that on volumes, and some systems on every new file.
func readEnvFile(flag, path string) (text string, mode fs.FileMode, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", 0, cmderr.Usagef("--%s: %v", flag, err)
	}
	defer func() { _ = f.Close() }() // it was only read
	info, err := f.Stat()
	switch {
	case err != nil:
		return "", 0, cmderr.Usagef("--%s: %v", flag, err)
	case !info.Mode().IsRegular():
		return "", 0, cmderr.Usagef("--%s %s is not a file: name a file with lines KEY=value", flag, path)
	case info.Mode().Perm()&0o002 != 0:
		return "", 0, cmderr.Usagef("--%s %s can be written by every user of this machine: run chmod 600 %s", flag, path, path)
	}
	raw, err := io.ReadAll(io.LimitReader(f, envFileBytesMax+1))
	switch {
	case err != nil:
		return "", 0, cmderr.Usagef("--%s: %v", flag, err)
	case len(raw) > envFileBytesMax:
		return "", 0, cmderr.Usagef("--%s %s has more than %d bytes: remove variables that functions do not need", flag, path, envFileBytesMax)
	}

	raw, err = textfile.ToUTF8(path, raw)
	if err != nil {
		return "", 0, cmderr.Usagef("--%s: %v", flag, err)
	}
	return string(raw), info.Mode().Perm(), nil
}

var envName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// parseEnv reads lines KEY=value like shells and python-dotenv: spaces around the value do not count, and # begins a
// comment after a space. An error names the line and never shows it, because it may contain a secret.
func parseEnv(flag, path, text string) (map[string]string, error) {
	env := map[string]string{}
	rest := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	for n := 1; rest != ""; {
		wrong := func(format string, args ...any) error {
			return cmderr.Usagef("--%s %s, line %d %s", flag, path, n, fmt.Sprintf(format, args...))
		}
		line, after, _ := strings.Cut(rest, "\n")
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			rest = after
			n++
			continue
		}
		name, _, found := strings.Cut(line, "=")
		words := strings.Fields(name)
		if len(words) == 2 && words[0] == "export" {
			words = words[1:]
		}
		if !found || len(words) != 1 || !envName.MatchString(words[0]) {
			return nil, wrong("is not KEY=value: use letters, digits and _ for the key")
		}
		name = words[0]
		if _, twice := env[name]; twice {
			return nil, wrong("repeats %s: remove one of the two lines", name)
		}
		_, value, _ := strings.Cut(rest, "=")
		value, after, ok := readEnvValue(value)
		if !ok {
			return nil, wrong("has a quote without its pair: put the whole value between two quotes")
		}
		if !utf8.ValidString(value) || strings.ContainsRune(value, 0) {
			return nil, wrong("has a value that is not UTF-8 text: correct it")
		}
		env[name] = value
		n += strings.Count(rest[:len(rest)-len(after)], "\n")
		rest = after
	}
	return env, nil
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
