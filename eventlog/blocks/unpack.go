package blocks

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/belfryhq/belfry/exec/sys/atomicfile"
)

// UnpackNewest makes the newest block of the stream in dir plain if it is compressed. Call it before a server opens the
// stream, and after Check.
//
// A server compresses a full block while it writes the first message of the next one. If a crash leaves the compressed
// block but not that message, the next server goes on in the compressed block: it writes plain records there, can read
// neither, and deletes the stream at its next start.
func UnpackNewest(dir string) error {
	folder := messagesOf(dir)
	numbers, fault := list(folder)
	if fault != nil {
		if errors.Is(fault, fs.ErrNotExist) {
			return nil // the server makes a new folder
		}
		return fault
	}
	var l loader
	for _, number := range slices.Backward(numbers) {
		file := filepath.Join(folder, blockName(number))
		c, err := l.load(file)
		if err = errors.Join(err, c.damage); err == nil && c.packed {
			err = replace(file, c.records)
		}
		if err != nil {
			return &Fault{File: file, Err: reason(err)}
		}
		if _, err := readRecord(c.records, blockHash(dir, number)); err == nil {
			return nil // the server goes on in this block
		}
	}
	return nil
}

// replace writes a file anew. After a crash, it has the old or the new content.
func replace(name string, content []byte) error {
	return atomicfile.Write(name, ".tmp", content, 0o640) // a server leaves such files, too, and ignores them
}
