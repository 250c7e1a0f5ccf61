package project

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// fileBytesMax is far above what Belfry takes. It keeps a dump in an included folder out of memory.
const fileBytesMax = 16 << 20

// Decode converts the bytes of a file, as its editor has saved them, to UTF-8.
type Decode func(path string, content []byte) ([]byte, error)

// tree is the directory of a project, with the edits that are not saved yet. Paths have slashes, and cannot leave it.
type tree struct {
	root   *os.Root
	decode Decode
	edits  map[string]string
}

func openTree(dir string, decode Decode) (*tree, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be opened: %w: name the directory that contains %s", dir, reason(err), manifest)
	}
	return &tree{root, decode, map[string]string{}}, nil
}

func (t *tree) close() { _ = t.root.Close() } // save has written and closed each file

// reason is an error of the file system without its path.
func reason(err error) error {
	if at, ok := errors.AsType[*fs.PathError](err); ok {
		return at.Err
	}
	return err
}

// bytes reads a file as it is on the disk.
func (t *tree) bytes(file string) ([]byte, error) {
	info, err := t.root.Stat(file)
	switch {
	case err != nil:
		return nil, fmt.Errorf("it cannot be read: %w", reason(err))
	case !info.Mode().IsRegular():
		return nil, errors.New("it is not a regular file")
	case info.Size() > fileBytesMax:
		return nil, fmt.Errorf("it has %d MB: keep large data elsewhere", info.Size()/1e6)
	}
	return t.root.ReadFile(file)
}

// read returns the text of a file in UTF-8, with LF at the ends of lines.
func (t *tree) read(file string) (string, error) {
	if text, edited := t.edits[file]; edited {
		return text, nil
	}
	content, err := t.bytes(file)
	if err != nil {
		return "", err
	}
	if content, err = t.decode("it", content); err != nil {
		return "", encodingError{err}
	}
	return withLF(string(content)), nil
}

// encodingError is one of Decode.
type encodingError struct{ error }

func withLF(text string) string {
	text = strings.ReplaceAll(text, "\r\n", "\n")
	if !strings.Contains(text, "\n") { // the old Mac OS
		return strings.ReplaceAll(text, "\r", "\n")
	}
	return text
}

// has says whether there is a file or a folder.
func (t *tree) has(name string) bool {
	_, err := t.root.Lstat(name)
	return err == nil || len(t.editsIn(name)) > 0
}

func (t *tree) editsIn(name string) (files []string) {
	for file := range t.edits {
		if name == "." || file == name || strings.HasPrefix(file, name+"/") {
			files = append(files, file)
		}
	}
	return files
}

// list returns the files at and below a name, without hidden ones and bytecode. enter chooses the folders below it.
func (t *tree) list(name string, enter func(dir string) bool) ([]string, error) {
	files := t.editsIn(name)
	var walk func(name string, above []fs.FileInfo) error
	walk = func(name string, above []fs.FileInfo) error {
		info, err := t.root.Stat(name)
		if err != nil || !info.IsDir() {
			if len(above) > 0 || !errors.Is(err, fs.ErrNotExist) || len(files) == 0 {
				files = append(files, name) // reading it says what is wrong
			}
			return nil
		}
		if len(above) > 0 && !enter(name) {
			return nil
		}
		if slices.ContainsFunc(above, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
			return fmt.Errorf("%s is a symbolic link that forms a loop: remove it", name)
		}
		entries, err := fs.ReadDir(t.root.FS(), name)
		for _, e := range entries {
			if err == nil && !leftOut(e.Name()) {
				err = walk(path.Join(name, e.Name()), append(above, info))
			}
		}
		return err
	}
	err := walk(name, nil)
	slices.Sort(files)
	return slices.Compact(files), err
}

// leftOut says that a name is that of a hidden file, of bytecode, or of what editors and Windows leave behind.
func leftOut(name string) bool {
	return strings.HasPrefix(name, ".") || name == "__pycache__" || strings.HasSuffix(name, ".pyc") || strings.HasSuffix(name, "~") || name == "Thumbs.db"
}

// sources lists the Python files that may be functions.
func (t *tree) sources(excluded func(name string) bool) ([]string, error) {
	files, err := t.list(".", func(dir string) bool {
		link, err := t.root.Lstat(dir)
		return err == nil && link.IsDir() && path.Base(dir) != "node_modules" && !excluded(dir) &&
			!slices.ContainsFunc([]string{manifest, "pyvenv.cfg", "conda-meta"}, func(mark string) bool {
				_, err := t.root.Lstat(path.Join(dir, mark))
				return err == nil
			})
	})
	return slices.DeleteFunc(files, func(file string) bool { return path.Ext(file) != ".py" || excluded(file) }), err
}

// save writes the edits that change a file, and returns their paths. A file keeps its line endings.
func (t *tree) save() (written []string, _ error) {
	for _, file := range slices.Sorted(maps.Keys(t.edits)) {
		text := t.edits[file]
		delete(t.edits, file)
		if old, err := t.read(file); err == nil && old == text {
			continue
		}
		if text == "" && path.Ext(file) == ".lock" && t.root.Remove(file) == nil { // the function has no packages any more
			written = append(written, file)
			continue
		}
		if old, _ := t.bytes(file); bytes.Contains(old, []byte("\r\n")) {
			text = strings.ReplaceAll(withLF(text), "\n", "\r\n")
		}
		if err := errors.Join(t.root.MkdirAll(path.Dir(file), 0o777), t.root.WriteFile(file, []byte(text), 0o666)); err != nil {
			return written, fmt.Errorf("%s cannot be written: %w", file, reason(err))
		}
		written = append(written, file)
	}
	return written, nil
}
