// Package unpack decompresses data directories and backups, so that a test can search them for a text.
package unpack

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/klauspost/compress/s2"
)

// File says what a file is, and returns its content without compression.
func File(t *testing.T, file string, content []byte) (place string, plain []byte) {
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

// Backup returns the content of all parts of a backup.
func Backup(t *testing.T, file string) (all []byte) {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for parts := tar.NewReader(bytes.NewReader(raw)); ; {
		header, err := parts.Next()
		if err != nil {
			return all
		}
		var part io.Reader = parts
		if strings.HasSuffix(header.Name, ".s2") {
			part = s2.NewReader(parts)
		}
		content, err := io.ReadAll(part)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, content...)
	}
}
