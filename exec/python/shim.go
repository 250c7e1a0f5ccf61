package python

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/exec/python/shim"
)

// compiledShim is the directory of a shim with bytecode. Only the tests of the Makefile set it, through the linker: they start
// Python thousands of times, and compiling is half of each start. Python checks that bytecode against the hash of the source.
var compiledShim string

// unpackShim writes the shim below dir and returns the path of its main file. Every user may read it,
// because workers may have users of their own.
func unpackShim(dir string) (string, error) {
	err := fs.WalkDir(shim.Files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(dir, "shim", filepath.FromSlash(path))
		if entry.IsDir() {
			// Our umask may have removed rights.
			return errors.Join(os.MkdirAll(target, 0o755), os.Chmod(target, 0o755), linkBytecode(path, target))
		}
		text, err := shim.Files.ReadFile(path)
		if err != nil {
			return err
		}
		return errors.Join(os.WriteFile(target, text, 0o644), os.Chmod(target, 0o644))
	})
	if err != nil {
		return "", fmt.Errorf("python: cannot unpack the shim: make %s writable: %w", dir, err)
	}
	return filepath.Join(dir, "shim", "worker.py"), nil
}

func linkBytecode(folder, target string) error {
	if compiledShim == "" {
		return nil
	}

	const cache = "__pycache__"
	return os.Symlink(filepath.Join(compiledShim, folder, cache), filepath.Join(target, cache))
}
