//go:build !windows

package envfile

import (
	"errors"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

func TestParseEnv(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want map[string]string
	}{
		"an empty file":                       {"", map[string]string{}},
		"comments and blank lines":            {"# a\n\n   \n\t# b\nA=1\n", map[string]string{"A": "1"}},
		"no newline at the end":               {"A=1", map[string]string{"A": "1"}},
		"Windows line ends":                   {"A=1\r\nB=2\r\n", map[string]string{"A": "1", "B": "2"}},
		"an empty value":                      {"A=\nB=''", map[string]string{"A": "", "B": ""}},
		"quotes":                              {"A='a b'\nB=\"c d\"", map[string]string{"A": "a b", "B": "c d"}},
		"other quotes inside quotes":          {`A='a "b" c'` + "\n" + `B="it's"`, map[string]string{"A": `a "b" c`, "B": "it's"}},
		"quotes within a plain value":         {`A=a"b'c`, map[string]string{"A": `a"b'c`}},
		"spaces inside and outside of quotes": {"A=' a '\nB= b \nC = c\nD = ' d ' ", map[string]string{"A": " a ", "B": "b", "C": "c", "D": " d "}},
		"comments after values":               {"A=test  # the mode\nB=a#b\nC=#c\nD= # none\nE='a # b' # c\nF=\"g\"\t#h", map[string]string{"A": "test", "B": "a#b", "C": "#c", "D": "", "E": "a # b", "F": "g"}},
		"values with several lines":           {"A='-----BEGIN\r\n# x=1\r\n\r\nEND-----\r\n' # a key\r\nB=\"1\n2\"\nC=3", map[string]string{"A": "-----BEGIN\n# x=1\n\nEND-----\n", "B": "1\n2", "C": "3"}},
		"double quotes within double quotes":  {`A="{\"to\": \"Ann\"}"` + "\n" + `B="C:\dir\\"` + "\n" + `C='\"'`, map[string]string{"A": `{"to": "Ann"}`, "B": `C:\dir\`, "C": `\"`}},
		"JSON with several lines":             {"A=\"{\n  \\\"to\\\": \\\"Ann\\\"\n}\"\nB=1", map[string]string{"A": "{\n  \"to\": \"Ann\"\n}", "B": "1"}},
		"line ends of old Macs":               {"A=1\rB=2\r", map[string]string{"A": "1", "B": "2"}},
		"export":                              {"export A=1\n  export   B=2", map[string]string{"A": "1", "B": "2"}},
		"a variable named export":             {"export=1", map[string]string{"export": "1"}},
		"=, # and \\ within a value":          {`A=postgres://u:p=q#r@h/d?a=b\n`, map[string]string{"A": `postgres://u:p=q#r@h/d?a=b\n`}},
		"$ in a value":                        {"A=$HOME\nB=\"${A}\"", map[string]string{"A": "$HOME", "B": "${A}"}},
		"keys with lower-case letters and _":  {"_a1=1\nA_B=2", map[string]string{"_a1": "1", "A_B": "2"}},
	} {
		got, err := parseEnv("env-file", "f", c.text, slog.New(slog.DiscardHandler))
		if err != nil || !maps.Equal(got, c.want) {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
		}
	}
}

// The error for an invalid line has its number, but not its text, which may be a secret.
func TestParseEnvRejectsInvalidLines(t *testing.T) {
	for name, line := range map[string]string{
		"no =":                      "hunter2",
		"no key":                    "=hunter2",
		"a key with a space":        "MY KEY=hunter2",
		"a key that begins with 1":  "1KEY=hunter2",
		"a key with a dash":         "MY-KEY=hunter2",
		"a quote that does not end": "KEY='hunter2",
		"an escaped last quote":     `KEY="hunter2\"`,
		"a lone quote":              `KEY="`,
		"text after the quote":      "KEY='hunter2' hunter2",
		"a quote that ends early":   "KEY='hunter2'hunter2'",
		"two kinds of quotes":       `KEY='hunter2"`,
		"a quote that ends later":   "KEY='hunter2\nC='hunter2'",
		"a NUL character":           "KEY=hunter2\x00",
		"invalid UTF-8":             "KEY=hunter2\xff",
		"export without =":          "export hunter2",
	} {
		_, err := parseEnv("secrets-file", "secrets.env", "A=1\n\n# c\n"+line+"\nB=2\n", slog.New(slog.DiscardHandler))
		if _, wrong := errors.AsType[*input.UsageError](err); !wrong || !strings.Contains(err.Error(), "secrets.env, line 4 ") ||
			strings.Contains(err.Error(), "hunter2") || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got error %q, want one line that names line 4 and hides its text", name, err)
		}
	}
}

// A file that all users can write is rejected, and so is one that is too large or not a file.
func TestReadEnvFile(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string, mode os.FileMode) string {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chmod(path, mode)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for name, c := range map[string]struct {
		path string
		err  string // a part of the wanted error; "" for none
	}{
		"readable by its owner":      {path: file("own", "A=1", 0o600)},
		"readable by the group":      {path: file("g", "A=1", 0o640)},
		"readable by all":            {path: file("o", "A=1", 0o604)},
		"writable by the group":      {path: file("gw", "A=1", 0o620)},
		"writable by all":            {path: file("ow", "A=1", 0o602), err: "chmod 600"},
		"a missing file":             {path: filepath.Join(dir, "none"), err: "no such file"},
		"a directory":                {path: dir, err: "is not a file"},
		"a file that is too large":   {path: file("big", strings.Repeat("#", envFileBytesMax+1), 0o600), err: "bytes"},
		"UTF-16":                     {path: file("utf16", "\xff\xfeA\x00=\x001\x00", 0o600)},
		"an unknown encoding":        {path: file("latin", "A=1\nB=\xe9", 0o600), err: "is not UTF-8 (line 2): save it as UTF-8"},
		"a file of the maximum size": {path: file("full", strings.Repeat("#", envFileBytesMax), 0o600)},
	} {
		_, _, err := readEnvFile("env-file", c.path)
		switch _, wrong := errors.AsType[*input.UsageError](err); {
		case c.err == "" && err != nil:
			t.Errorf("%s: got error %v, want none", name, err)
		case c.err != "" && (!wrong || !strings.Contains(err.Error(), c.err) || strings.Contains(err.Error(), "\n")):
			t.Errorf("%s: got error %v, want one line with %q", name, err, c.err)
		}
	}
}

// The variables of --secrets-file are secret, those of --env-file only if there is no --secrets-file.
func TestWhichVariablesAreSecret(t *testing.T) {
	dir := t.TempDir()
	vars, secrets := filepath.Join(dir, "vars"), filepath.Join(dir, "secrets")
	if err := errors.Join(os.WriteFile(vars, []byte("A=1\nB=2"), 0o644), os.WriteFile(secrets, []byte("C=3"), 0o600)); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		env, secrets   string // the files
		plain, secret  map[string]string
		warns, refused string // a part of the warning, and the beginning of the error
	}{
		"no files":                            {},
		"only --env-file":                     {env: vars, secret: map[string]string{"A": "1", "B": "2"}, warns: "can be read by other users"},
		"only --secrets-file":                 {secrets: secrets, secret: map[string]string{"C": "3"}},
		"both files":                          {env: vars, secrets: secrets, plain: map[string]string{"A": "1", "B": "2"}, secret: map[string]string{"C": "3"}},
		"a secrets file that is a device":     {env: vars, secrets: "/dev/null", refused: "--secrets-file /dev/null is not a file"},
		"the same variable in both files":     {env: vars, secrets: vars, refused: "--env-file and --secrets-file both contain A"},
		"a missing secrets file":              {env: vars, secrets: vars + "x", refused: "--secrets-file: open "},
		"a secrets file that others can read": {secrets: vars, secret: map[string]string{"A": "1", "B": "2"}, warns: "can be read by other users"},
	} {
		files := Variables{Env: File{"env-file", c.env}, Secrets: File{"secrets-file", c.secrets}}
		var log strings.Builder
		plain, secret, err := files.Read(slog.New(slog.NewTextHandler(&log, nil)))
		if c.refused != "" {
			if err == nil || !strings.HasPrefix(err.Error(), c.refused) {
				t.Errorf("%s: got error %v, want %q", name, err, c.refused)
			}
			continue
		}
		if err != nil || !maps.Equal(plain, c.plain) || !maps.Equal(secret, c.secret) || !strings.Contains(log.String(), c.warns) || c.warns == "" && log.Len() > 0 {
			t.Errorf("%s: got plain variables %v, secret ones %v, error %v, log %q", name, plain, secret, err, &log)
		}
	}
}
