package project

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
)

// The layout of git's index with SHA-1, from gitformat-index(5). Sizes are in bytes.
const (
	indexHeaderSize = 12
	entryFlagsAt    = 60 // after the file's status and its hash
	entryFlagsSize  = 2
	entryAlignment  = 8
	flagExtended    = 0x4000 // a second field of flags follows
	flagsNameLength = 0x0fff
)

// tracked returns the absolute paths of the files that git tracks, without starting git. It knows the versions 2 and 3
// of the index, which git writes by default. Files that it cannot read are missing.
func (r repository) tracked() map[string]bool {
	index, _ := os.ReadFile(filepath.Join(r.gitDir(), "index")) // a new repository has none

	isKnown := bytes.HasPrefix(index, []byte("DIRC\x00\x00\x00\x02")) || bytes.HasPrefix(index, []byte("DIRC\x00\x00\x00\x03"))
	if !isKnown || len(index) < indexHeaderSize {
		return nil
	}

	files := map[string]bool{}
	entries := index[indexHeaderSize:]
	for range binary.BigEndian.Uint32(index[8:]) {
		name, size := readIndexEntry(entries)
		if size == 0 {
			break
		}

		files[filepath.Join(string(r), name)] = true
		entries = entries[size:]
	}
	return files
}

// readIndexEntry returns the name and the size of the first entry. The size is 0 if the entry has another form.
func readIndexEntry(entries []byte) (name string, size int) {
	start := entryFlagsAt + entryFlagsSize
	if len(entries) < start {
		return "", 0
	}

	flags := binary.BigEndian.Uint16(entries[entryFlagsAt:])
	if flags&flagExtended != 0 {
		start += entryFlagsSize
	}

	end := start + int(flags&flagsNameLength)
	size = (end/entryAlignment + 1) * entryAlignment // at least one NUL ends the name
	if len(entries) < size || entries[end] != 0 {
		return "", 0
	}
	return string(entries[start:end]), size
}
