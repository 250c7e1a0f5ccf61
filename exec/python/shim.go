package python

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/exec/python/shim"
)

// unpackShim writes the shim below dir and returns the path of its main file. Every user may read it,
// because workers may have users of their own.
func unpackShim(dir string) (string, error) {
	err := fs.WalkDir(shim.Files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(dir, "shim", filepath.FromSlash(path))
		if entry.IsDir() {
			return errors.Join(os.MkdirAll(target, 0o755), os.Chmod(target, 0o755)) // our umask may have removed rights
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
