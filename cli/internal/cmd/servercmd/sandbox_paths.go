package servercmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
)

// sandboxPaths are the paths that functions can use besides their own directories.
type sandboxPaths struct {
	read  []string
	write []string
}

func (p *sandboxPaths) flags() bind.Flags {
	return bind.Flags{
		bind.Strings(&p.read, "read", "a `DIR` or file that functions may read in their sandbox; repeat it for more"),
		bind.Strings(&p.write, "write", "a `DIR` or file that functions may read and change in their sandbox; repeat it for more"),
	}
}

// resolve returns absolute paths. It fails if a path overlaps with a secret file or directory of Belfry.
// Empty secrets are ignored.
func (p *sandboxPaths) resolve(secrets ...string) (read, write []string, err error) {
	read, err = resolvePaths(p.read, secrets)
	if err != nil {
		return nil, nil, input.Usagef("--read %v", err)
	}

	write, err = resolvePaths(p.write, secrets)
	if err != nil {
		return nil, nil, input.Usagef("--write %v", err)
	}
	return read, write, nil
}

func resolvePaths(paths, secrets []string) (resolved []string, _ error) {
	for _, given := range paths {
		if given == "" { // often an unset variable, and it would mean the working directory
			return nil, errors.New("is empty: name a directory or a file, or leave the flag out")
		}

		path, err := realPath(given)
		if closed, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(err, fs.ErrPermission) {
			return nil, fmt.Errorf("%s: Belfry's user may not enter %s: run chmod a+x on it, or choose another directory", given, filepath.Dir(closed.Path))
		}
		if err != nil {
			return nil, fmt.Errorf("%s: there is no such directory or file: create it, or correct the path", given)
		}

		for _, secret := range secrets {
			if secret != "" && overlaps(path, secret) {
				return nil, fmt.Errorf("%s: functions could read %s, which contains secrets of Belfry: name another directory", given, secret)
			}
		}
		resolved = append(resolved, path)
	}
	return resolved, nil
}

// existing leaves out missing paths, such as the default of an unused flag. Protecting one would limit the directories above it.
func existing(paths []string) (found []string) {
	for _, path := range paths {
		if _, err := os.Stat(path); err == nil {
			found = append(found, path)
		}
	}
	return found
}

// overlaps reports whether a resolved path contains a secret path, or lies in it.
func overlaps(path, secret string) bool {
	at, err := realPath(secret)
	if err != nil { // it is made later
		at, _ = filepath.Abs(secret)
	}
	return within(at, path) || within(path, at)
}

func realPath(path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

// within reports whether a path is dir, or lies below it.
func within(path, dir string) bool {
	return path == dir || strings.HasPrefix(path, strings.TrimSuffix(dir, string(os.PathSeparator))+string(os.PathSeparator))
}
