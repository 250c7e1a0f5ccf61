package legacy

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"os"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// HighestSeq reads a snapshot file of the releases up to 0.3.0: a header, and a section for each partition. It stops at
// the first damage, and returns the highest sequence and the number of intact sections. Both are 0 if the file is
// unreadable or belongs to another stream.
func HighestSeq(path, stream string) (highest uint64, sections int) {
	file, err := os.Open(path)
	if err != nil {
		return 0, 0
	}
	defer file.Close() //nolint:errcheck // opened for reading

	in := cbor.NewDecoder(bufio.NewReader(file))
	var header struct {
		Stream string `cbor:"2,keyasint"`
	}
	if err := in.Decode(&header); err != nil || header.Stream != stream {
		return 0, 0
	}

	for {
		var next section
		if err := in.Decode(&next); err != nil || !next.sound() {
			return highest, sections
		}

		highest = max(highest, next.Seq)
		sections++
	}
}

type section struct {
	Partition int               `cbor:"1,keyasint"`
	Seq       uint64            `cbor:"2,keyasint"`
	Hash      [sha256.Size]byte `cbor:"3,keyasint"` // of all other fields
	Body      []byte            `cbor:"4,keyasint"`
	Commit    string            `cbor:"5,keyasint"`
}

func (s *section) sound() bool {
	numbers := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(s.Partition)), s.Seq)
	return sha256.Sum256(slices.Concat(numbers, s.Body, []byte(s.Commit))) == s.Hash
}
