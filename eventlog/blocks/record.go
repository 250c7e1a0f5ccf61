package blocks

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/minio/highwayhash"
)

// The sizes, in bytes, and flags of a record: see the package's comment.
const (
	headSize   = 22
	hashSize   = 8
	lengthMax  = 32 << 20 // the server takes a longer record for damage, too
	withHeader = 1 << 31  // in the length
	erased     = 1 << 63  // in the sequence: the message was deleted
	tombstone  = 1 << 62  // in the sequence: a note that another message was deleted

	sequenceMax = 1 << 48 // more messages than any disk holds
)

var (
	errCut      = errors.New("a record is cut off")
	errHeaders  = errors.New("a record's headers have another length")
	errChecksum = errors.New("a record does not match its checksum")
)

// readRecord reads the record that buf begins with. hash is the block's. The sequence has its flags.
func readRecord(buf []byte, hash *highwayhash.Digest64) (Stored, error) {
	if len(buf) < headSize {
		return Stored{}, errCut
	}
	length := binary.LittleEndian.Uint32(buf)
	size, subject := int(length&^withHeader), int(binary.LittleEndian.Uint16(buf[20:]))
	content, headers := headSize+subject, 0
	if length&withHeader != 0 {
		content += 4
	}
	switch {
	case size > lengthMax, size < content+hashSize:
		return Stored{}, fmt.Errorf("a record of %d bytes is impossible", size)
	case size > len(buf):
		return Stored{}, errCut
	case length&withHeader != 0:
		headers = int(binary.LittleEndian.Uint32(buf[content-4:]))
	}
	// The checksum does not cover the headers' length, but their end shows it.
	if headers > size-hashSize-content || headers > 0 && !bytes.HasSuffix(buf[content:content+headers], []byte("\r\n\r\n")) {
		return Stored{}, errHeaders
	}
	hash.Reset()
	_, _ = hash.Write(buf[4:20]) // a hash takes everything
	_, _ = hash.Write(buf[headSize : headSize+subject])
	_, _ = hash.Write(buf[content : size-hashSize])
	if hash.Sum64() != binary.LittleEndian.Uint64(buf[size-hashSize:]) {
		return Stored{}, errChecksum
	}
	return Stored{
		Seq: binary.LittleEndian.Uint64(buf[4:]), Time: int64(binary.LittleEndian.Uint64(buf[12:])), Size: size,
		Subject: buf[headSize : headSize+subject], Header: buf[content : content+headers], Body: buf[content+headers : size-hashSize],
	}, nil
}

// nextRecord returns where in buf the first whole record of a sequence after last begins, or len(buf). Text never looks
// like a sequence: its bytes are not 0.
func nextRecord(buf []byte, last uint64, hash *highwayhash.Digest64) int {
	for at := 0; at+headSize+hashSize <= len(buf); at++ {
		if seq := binary.LittleEndian.Uint64(buf[at+4:]); seq <= last || seq > sequenceMax {
			continue
		}
		if _, err := readRecord(buf[at:], hash); err == nil {
			return at
		}
	}
	return len(buf)
}
