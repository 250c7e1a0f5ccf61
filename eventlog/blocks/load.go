package blocks

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/klauspost/compress/s2"
)

// The head of a compressed block. A record that begins like this would have 24 MB, and Belfry's have at most 1 MB.
const packedHead = "cmp\x01"

// plainBytesMax bounds the records of a block: 8 MB, and one record that is larger.
const plainBytesMax = 8<<20 + lengthMax

// loader reads blocks, one after the other, into the same memory.
type loader struct {
	file, plain []byte
	unpack      *s2.Reader
}

// content is what a block file holds.
type content struct {
	records []byte // valid until the loader reads the next block
	size    int    // of the file
	packed  bool
	// damage is why a compressed block cannot be unpacked; records has what is before the damage.
	damage error
}

// load reads a block.
func (l *loader) load(name string) (c content, err error) {
	if l.file, err = read(name, l.file); err != nil {
		return c, err
	}
	c.records, c.size = l.file, len(l.file)
	if !bytes.HasPrefix(l.file, []byte(packedHead)) {
		return c, nil
	}
	c.packed = true
	packed, sum, plainBytes, err := packedParts(l.file)
	if err != nil {
		c.records, c.damage = nil, err
		return c, nil
	}
	if l.unpack == nil {
		l.unpack = s2.NewReader(nil)
	}
	l.unpack.Reset(bytes.NewReader(packed))
	l.plain = slices.Grow(l.plain[:0], plainBytes)[:plainBytes]
	n, err := io.ReadFull(l.unpack, l.plain[:plainBytes-hashSize])
	if err == nil {
		err = ends(l.unpack)
	}
	if err != nil {
		c.records, c.damage = l.plain[:n], fmt.Errorf("the compressed block is damaged: %w", err)
		return c, nil
	}
	copy(l.plain[n:], sum)
	c.records = l.plain
	return c, nil
}

// ends returns an error if there is more to read.
func ends(r io.Reader) error {
	switch n, err := r.Read(make([]byte, 1)); {
	case n > 0:
		return errors.New("it is longer than its head says")
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}

// packedParts returns the compressed part of a block, the checksum of its last record, which is not compressed, and
// the size of all records.
func packedParts(file []byte) (packed, sum []byte, plainBytes int, err error) {
	size, n := binary.Uvarint(file[len(packedHead):])
	begin, end := len(packedHead)+n, len(file)-hashSize
	if n <= 0 || begin > end || size < hashSize || size > plainBytesMax {
		return nil, nil, 0, errors.New("the head of the compressed block is damaged")
	}
	return file[begin:end], file[end:], int(size), nil
}

// firstOf is the sequence of the first message of a block; 0 if it has none.
func firstOf(name string) (uint64, error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, reason(err)
	}
	defer func() { _ = f.Close() }() // nothing was written
	records := bufio.NewReader(f)
	head, _ := records.Peek(headSize) // a shorter file has no message
	packed := bytes.HasPrefix(head, []byte(packedHead))
	if packed {
		_, n := binary.Uvarint(head[len(packedHead):])
		_, _ = records.Discard(len(packedHead) + n) // it was peeked
		records = bufio.NewReader(s2.NewReader(records))
	}
	for {
		head, err := records.Peek(headSize)
		switch {
		case err == nil && binary.LittleEndian.Uint64(head[4:])&tombstone == 0:
			return binary.LittleEndian.Uint64(head[4:]) &^ erased, nil
		case err == nil:
			_, _ = records.Discard(headSize + hashSize) // the next Peek fails, too
		case packed && !errors.Is(err, io.EOF):
			return 0, fmt.Errorf("the compressed block is damaged: %w", err)
		default:
			return 0, nil // the next record may be being written
		}
	}
}
