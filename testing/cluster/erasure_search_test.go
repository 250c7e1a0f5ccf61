package cluster_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/klauspost/compress/s2"
)

// search looks for markers in all files of a directory. It returns a line "part in place: file" for each find.
func search(t *testing.T, dir string, markers map[string]string) string {
	t.Helper()
	var found strings.Builder
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		var content []byte
		if err == nil && entry.Type().IsRegular() {
			content, err = os.ReadFile(file)
		}
		if errors.Is(err, fs.ErrNotExist) { // the node runs
			return nil
		}
		place, plain := unpack(t, file, content)
		for part, marker := range markers {
			// A Raft log compresses each large message. That leaves random text as it is, except for chance repeats.
			if half := len(marker) / 2; bytes.Contains(plain, []byte(marker[:half])) || bytes.Contains(plain, []byte(marker[half:])) {
				fmt.Fprintf(&found, "%s in %s: %s\n", part, place, file)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found.String()
}

// unpack says what a file is, and returns its content without compression.
func unpack(t *testing.T, file string, content []byte) (place string, plain []byte) {
	t.Helper()
	switch name := filepath.Base(file); {
	case bytes.HasPrefix(content, []byte("cmp\x01")):
		packed := content[max(bytes.Index(content, []byte("\xff\x06\x00\x00S2sTwO")), 0):]
		plain, _ = io.ReadAll(s2.NewReader(bytes.NewReader(packed))) // a checksum follows the compressed part
		return "a compressed block", plain
	case strings.Contains(file, "_js_"):
		return "a Raft log", content
	case strings.HasSuffix(name, ".blk"):
		return filepath.Base(filepath.Dir(filepath.Dir(file))), content
	case strings.HasSuffix(name, ".sst"):
		return "a table", append(rowsOf(t, content), content...)
	case strings.HasPrefix(name, "MANIFEST"):
		return "a manifest", content
	}
	return "a file", content
}

// rowsOf returns the keys and values of a table of the store, with those of deletions.
func rowsOf(t *testing.T, content []byte) (rows []byte) {
	t.Helper()
	var options pebble.Options
	options.EnsureDefaults()
	table, err := sstable.NewMemReader(content, options.MakeReaderOptions())
	if err != nil {
		return nil // it is being written
	}
	it, err := table.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		t.Fatal(err)
	}
	for row := it.First(); row != nil; row = it.Next() {
		value, _, failed := row.Value(nil)
		rows, err = append(append(rows, row.K.UserKey...), value...), errors.Join(err, failed)
	}
	if err := errors.Join(err, it.Close(), table.Close()); err != nil {
		t.Fatal(err)
	}
	return rows
}
