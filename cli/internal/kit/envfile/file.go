package envfile

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

// envFileBytesMax bounds a file of variables. Linux gives a process no more.
const envFileBytesMax = 1 << 20

// File is a file that a flag names. Its Path is "" if the flag is absent.
type File struct {
	flag string // for errors
	Path string
}

// Bind declares a flag that names a file.
func Bind(field *File, name, usage string) bind.Flag {
	return bind.Parsed(field, name, usage, func(v bind.Value) (File, error) {
		return File{flag: v.Name, Path: v.Text}, nil
	})
}

// ReadSecret reads a file with one line. It returns "" if the flag is absent. what names the secret in an error.
func (f File) ReadSecret(what string) (string, error) {
	if f.Path == "" {
		return "", nil
	}

	text, _, err := readEnvFile(f.flag, f.Path)
	if err != nil {
		return "", err
	}

	secret := strings.TrimSpace(text)
	if secret == "" || strings.ContainsAny(secret, "\r\n\x00") {
		return "", input.Usagef("--%s %s must contain exactly one line: put %s into it, and nothing else", f.flag, f.Path, what)
	}
	return secret, nil
}

// Variables have the variables for functions.
type Variables struct {
	Env     File
	Secrets File
}

// Flags are --env-file and --secrets-file, for commands that run functions.
func (f *Variables) Flags() bind.Flags {
	return bind.Flags{
		Bind(&f.Env, "env-file", "`FILE` with variables for functions, KEY=value"),
		Bind(&f.Secrets, "secrets-file", "`FILE` with secrets for functions, which are masked in output and encrypted in results and data; without it, the values of --env-file are masked in output"),
	}
}

// Read returns the plain variables and the secrets. Without a secrets file, all variables are secrets, because
// --env-file may contain some.
func (f *Variables) Read(log *slog.Logger) (plain, secrets map[string]string, err error) {
	if f.Secrets.Path == "" {
		secrets, err = variables(f.Env.flag, f.Env.Path, true, log)
		return nil, secrets, err
	}

	secrets, err = variables(f.Secrets.flag, f.Secrets.Path, true, log)
	if err != nil {
		return nil, nil, err
	}
	plain, err = variables(f.Env.flag, f.Env.Path, false, log)
	if err != nil {
		return nil, nil, err
	}

	for _, name := range slices.Sorted(maps.Keys(secrets)) {
		if _, twice := plain[name]; twice {
			return nil, nil, input.Usagef("--env-file and --secrets-file both contain %s: remove it from one of them", name)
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
	case secret && mode&0o044 != 0 && !IsCredential(path) && !isMountedSecret(path, mode):
		log.Warn("the secrets for functions can be read by other users of this machine: run chmod 600 on the file", "file", path)
	}
	return parseEnv(flag, path, text, log)
}

// isMountedSecret tells whether a file is like a Secret of Kubernetes: on a read-only mount, and shared only with the pod's
// group. The chmod keeps the mode. Unlike an open for writing, it reports such a mount before it checks the user's rights.
func isMountedSecret(path string, mode fs.FileMode) bool {
	return mode&0o007 == 0 && errors.Is(os.Chmod(path, mode), syscall.EROFS)
}

// IsCredential tells whether a file is a copy that systemd has made for this service alone. It gives the service the right
// to read it in an access control list, which looks like a right of the file's group.
func IsCredential(path string) bool {
	dir := os.Getenv("CREDENTIALS_DIRECTORY")
	return dir != "" && filepath.Dir(path) == filepath.Clean(dir)
}

// readEnvFile reads a file, and fails if every user can write it. The group may: Kubernetes
// allows that on volumes, and some systems on every new file.
func readEnvFile(flag, path string) (text string, mode fs.FileMode, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", 0, input.Usagef("--%s: %v", flag, err)
	}
	defer func() { _ = f.Close() }() // it was only read
	info, err := f.Stat()
	switch {
	case err != nil:
		return "", 0, input.Usagef("--%s: %v", flag, err)
	case !info.Mode().IsRegular():
		return "", 0, input.Usagef("--%s %s is not a file: name a file with lines KEY=value", flag, path)
	case info.Mode().Perm()&0o002 != 0:
		return "", 0, input.Usagef("--%s %s can be written by every user of this machine: run chmod 600 %s", flag, path, path)
	}
	raw, err := io.ReadAll(io.LimitReader(f, envFileBytesMax+1))
	switch {
	case err != nil:
		return "", 0, input.Usagef("--%s: %v", flag, err)
	case len(raw) > envFileBytesMax:
		return "", 0, input.Usagef("--%s %s has more than %d bytes: remove variables that functions do not need", flag, path, envFileBytesMax)
	}

	raw, err = input.Decode(path, raw)
	if err != nil {
		return "", 0, input.Usagef("--%s: %v", flag, err)
	}
	return string(raw), info.Mode().Perm(), nil
}
