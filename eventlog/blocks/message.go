package blocks

import (
	"cmp"
	"io/fs"
	"path/filepath"
	"sort"
)

// Message returns the content of one message of the stream in dir, without its headers.
// A server may run on dir, as long as it deletes nothing. The error is fs.ErrNotExist if
// there is no such message.
func Message(dir string, seq uint64) ([]byte, error) {
	folder := messagesOf(dir)
	numbers, fault := list(folder)
	if fault != nil {
		return nil, fault
	}
	after := sort.Search(len(numbers), func(n int) bool {
		file := filepath.Join(folder, blockName(numbers[n]))
		first, err := firstOf(file)
		if err != nil {
			fault = &Fault{File: file, Err: err}
		}
		return first == 0 || first > seq // only the newest block may be empty
	})
	switch {
	case fault != nil:
		return nil, fault
	case after == 0:
		return nil, fs.ErrNotExist
	}
	return messageIn(dir, folder, numbers[after-1], seq)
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
