// Package atomicfile replaces the files of a data directory so that they survive a power cut. It needs a system that can
// sync folders, which excludes Windows.
package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Write creates or replaces the file at path, and returns when the file and its name are on the disk. After a crash or an
// error, the file has either the old or the new content.
//
// The content goes to path+suffix first, so only one writer may use a path at a time. A crash may leave that temporary
// file. The next Write reuses it, with the mode that it has.
func Write(path, suffix string, content []byte, mode fs.FileMode) error {
	temporary := path + suffix
	file, err := os.OpenFile(temporary, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, mode)
	if err != nil {
		return err
	}

	_, err = file.Write(content)
	err = errors.Join(err, file.Sync(), file.Close())
	if err == nil {
		err = os.Rename(temporary, path)
	}
	if err != nil {
		_ = os.Remove(temporary) // or else the next Write reuses it
		return err
	}

	return Sync(filepath.Dir(path))
}

// Sync returns when a file or a folder is on the disk.
func Sync(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
