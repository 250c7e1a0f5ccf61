package blocks

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/s2"
)

// Stored is a message as a server has stored it. Its bytes are valid until the next one is read.
type Stored struct {
	Seq                   uint64
	Time                  int64 // in nanoseconds since 1970
	Subject, Header, Body []byte
	Size                  int // in a block
	// Skipped is how many damaged bytes Salvage has passed over before it.
	Skipped int
}

// Salvage calls visit for each message of the stream in dir that can be read, in order. Deleted messages may be among them.
// A server may run on dir; messages that it removes or writes meanwhile may be missing. The error is a *Fault if a file
// cannot be opened or read, or that of ctx or visit.
func Salvage(ctx context.Context, dir string, visit func(Stored) error) error {
	folder := messagesOf(dir)
	numbers, fault := list(folder)
	if fault != nil && !errors.Is(fault, fs.ErrNotExist) {
		return fault
	}
	var l loader
	last, skipped := uint64(0), 0
	for _, number := range numbers {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		file := filepath.Join(folder, blockName(number))
		c, err := l.load(file)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return &Fault{File: file, Err: err}
		}
		for hash := blockHash(dir, number); len(c.records) > 0; {
			r, err := readRecord(c.records, hash)
			if err != nil {
				next := nextRecord(c.records, last, hash)
				c.records, skipped = c.records[next:], skipped+next
				continue
			}
			if c.records = c.records[r.Size:]; r.Seq <= last || r.Seq&(erased|tombstone) != 0 {
				continue
			}
			r.Skipped, skipped = skipped, 0
			if err := visit(r); err != nil {
				return err
			}
			last = r.Seq
		}
	}
	return nil
}

// Log calls visit for all messages of the event stream in dir, without a gap. It includes the newest ones, which a replica
// may have only in the log of its Raft group. The error is a *Fault if messages are missing before others.
func Log(ctx context.Context, dir string, visit func(Stored) error) error {
	found, err := Check(ctx, dir)
	if err != nil {
		return err
	}
	if err := checkBeginning(ctx, dir, found); err != nil {
		return err
	}
	err = Salvage(ctx, dir, func(m Stored) error {
		if m.Seq > found.LastSeq {
			return nil
		}
		return visit(m)
	})
	if err != nil {
		return err
	}
	last, err := unsynced(ctx, dir, found.LastSeq, visit)
	if err == nil && found.Fault != nil && !found.Fault.Last && (last == found.LastSeq || !inLastBlock(found.Fault)) {
		return found.Fault
	}
	return err
}

// unsynced calls visit for the messages after last that the log of a Raft group has, and returns the last sequence then.
func unsynced(ctx context.Context, dir string, last uint64, visit func(Stored) error) (_ uint64, err error) {
	err = Proposed(ctx, dir, func(m Stored) error {
		if !bytes.Contains(m.Subject, []byte(".events.")) || !bytes.Contains(m.Header, fmt.Appendf(nil, "\nNats-Expected-Last-Sequence: %d\r", last)) {
			return nil
		}

		last++
		m.Seq = last
		return visit(m)
	})
	return last, err
}

// Proposed calls visit for the messages in all Raft logs of the server that has the stream in dir. They belong to any
// stream, have no sequence, and may not be committed.
func Proposed(ctx context.Context, dir string, visit func(Stored) error) (err error) {
	groups, unlisted := os.ReadDir(groupsOf(dir))
	if unlisted != nil && !errors.Is(unlisted, fs.ErrNotExist) { // a single server has none
		return unlisted
	}
	for _, group := range groups {
		err = cmp.Or(err, Salvage(ctx, filepath.Join(groupsOf(dir), group.Name()), func(entry Stored) error {
			for _, m := range proposed(entry.Body) {
				if err := visit(m); err != nil {
					return err
				}
			}
			return nil
		}))
	}
	return err
}

// An entry of a group's log has a head, and then proposals: length 4 | type 1 | operation 1 | its content. A message is:
//
//	sequence 8 | time 8 | length 2 | subject | length 2 | reply | length 2 | headers | length 4 | body
const (
	entryHead           = 42
	operationMessage    = 4
	operationCompressed = 14
)

// proposed returns the messages of an entry, without their sequences.
func proposed(entry []byte) (messages []Stored) {
	for rest := (fields{entry[min(entryHead, len(entry)):]}); ; {
		proposal := rest.next(4)
		if proposal == nil {
			return messages
		}
		var content []byte
		switch {
		case bytes.HasPrefix(proposal, []byte{0, operationMessage}):
			content = proposal[2:]
		case bytes.HasPrefix(proposal, []byte{0, operationCompressed}):
			content, _ = s2.Decode(nil, proposal[2:]) // its checksum was right
		}
		if len(content) < 16 {
			continue
		}
		of := fields{content[16:]}
		m := Stored{Time: int64(binary.LittleEndian.Uint64(content[8:])), Subject: of.next(2), Size: len(content)}
		_, m.Header, m.Body = of.next(2), of.next(2), of.next(4)
		messages = append(messages, m)
	}
}

// fields are bytes that each follow their length.
type fields struct{ rest []byte }

// next returns the next field, whose length takes width bytes. It returns nil at the end.
func (f *fields) next(width int) []byte {
	var length [8]byte
	if copy(length[:width], f.rest) < width {
		return nil
	}
	end := uint64(width) + binary.LittleEndian.Uint64(length[:])
	if end > uint64(len(f.rest)) {
		return nil
	}
	field := f.rest[width:end]
	f.rest = f.rest[end:]
	return field
}
