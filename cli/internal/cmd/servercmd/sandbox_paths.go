package servercmd

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
)

// sandboxPathFlags name the paths that functions can use besides their own directories.
func sandboxPathFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringSliceFlag{Name: "read", Usage: "a `DIR` or file that functions may read in their sandbox; repeat it for more"},
		&cli.StringSliceFlag{Name: "write", Usage: "a `DIR` or file that functions may read and change in their sandbox; repeat it for more"},
	}
}

// sandboxPaths reads --read and --write, and returns absolute paths. It fails if a path
// overlaps with a secret file or directory of Belfry. Empty secrets are ignored.
func sandboxPaths(flags *cli.Context, secret ...string) (read, write []string, err error) {
	for _, flag := range []struct {
		name  string
		paths *[]string
	}{{"read", &read}, {"write", &write}} {
		for _, given := range flags.StringSlice(flag.name) {
			path, err := realPath(given)
			if closed, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(err, fs.ErrPermission) {
				return nil, nil, cmderr.Usagef("--%s %s: Belfry's user may not enter %s: run chmod a+x on it, or choose another directory", flag.name, given, filepath.Dir(closed.Path))
			}
			if err != nil {
				return nil, nil, cmderr.Usagef("--%s %s: there is no such directory or file: create it, or correct the path", flag.name, given)
			}
			for _, hidden := range secret {
				if hidden == "" {
					continue
				}
				at, err := realPath(hidden)
				if err != nil { // it is made later
					at, _ = filepath.Abs(hidden)
				}
				if within(at, path) || within(path, at) {
					return nil, nil, cmderr.Usagef("--%s %s: functions could read %s, which contains secrets of Belfry: name another directory", flag.name, given, hidden)
				}
			}
			*flag.paths = append(*flag.paths, path)
		}
	}
	return read, write, nil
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
