package blocks

import (
	"cmp"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
)

// ErrPurged says that the files begin after a message.
var ErrPurged = fmt.Errorf("%w: it is before the first message", fs.ErrNotExist)

// Message returns the content of one message of the stream in dir, without its headers.
// A server may run on dir. The error is fs.ErrNotExist if the files lack the message, or ErrPurged. They may still have
// one that is purged.
func Message(dir string, seq uint64) ([]byte, error) {
	folder := messagesOf(dir)
	numbers, fault := list(folder)
	if fault != nil {
		return nil, fault
	}
	missing := fs.ErrNotExist
	for _, number := range slices.Backward(numbers) { // members ask for new messages
		file := filepath.Join(folder, blockName(number))
		switch first, err := firstOf(file); {
		case err != nil:
			return nil, &Fault{File: file, Err: err}
		case first != 0 && first <= seq:
			return messageIn(dir, folder, number, seq)
		case first > 1:
			missing = ErrPurged
		}
	}
	return nil, missing
}

func messageIn(dir, folder string, number int, seq uint64) ([]byte, error) {
	file := filepath.Join(folder, blockName(number))
	c, err := new(loader).load(file)
	if err != nil {
		return nil, &Fault{File: file, Err: err}
	}
	hash := blockHash(dir, number)
	for at := 0; at < len(c.records); {
		r, err := readRecord(c.records[at:], hash)
		if err != nil {
			return nil, &Fault{File: file, Offset: int64(at), Err: cmp.Or(c.damage, err)}
		}
		if r.Seq == seq {
			return r.Body, nil
		}
		at += r.Size
	}
	return nil, cmp.Or(c.damage, fs.ErrNotExist)
}
