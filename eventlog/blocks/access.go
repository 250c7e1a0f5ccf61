package blocks

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Access says whether this user may change all that is below dir, as a server
// does, except what is below the paths of except. The first file or folder that
// resists is the fault, with its reason: missing rights, too many open files, a
// full disk. A server cannot open a stream with one. Nothing is left
// behind.
func Access(dir string, except ...string) *Fault {
	var fault *Fault
	// The separator has a link followed: the streams may be on a disk of their own.
	_ = filepath.WalkDir(dir+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case slices.Contains(except, path):
			return fs.SkipDir
		case e.IsDir() && filepath.Ext(path) == ".blk":
			err = errors.New("it is a folder in place of a block")
		case e.IsDir():
			err = takesFiles(path)
		case e.Type().IsRegular():
			var f *os.File
			if f, err = os.OpenFile(path, os.O_RDWR, 0); err == nil {
				err = f.Close()
			}
		}
		if err != nil {
			fault = &Fault{File: path, Err: reason(err)}
			return fs.SkipAll
		}
		return nil
	})
	return fault
}

// takesFiles tries a new file in a folder, as the server does at its start.
func takesFiles(dir string) error {
	f, err := os.CreateTemp(dir, "_test_")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
