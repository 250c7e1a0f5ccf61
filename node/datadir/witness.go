package datadir

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"log/slog"
	"os"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/node/store"
	"github.com/belfryhq/belfry/projection"
)

// Without the file "reached", the saved state tells how long the stream once was. These functions return 0 for a state
// that cannot be read, or that is of another stream.

func (d *Dir) seqOfStore(stream string) uint64 {
	if _, err := os.Stat(d.Join(StoreDir)); err != nil {
		return 0
	}
	dir := store.OnDisk(d.Join(StoreDir))
	dir.ReadOnly = true
	s, err := dir.Open(slog.Default(), func() {})
	if err != nil {
		return 0
	}
	defer s.Close()
	state, err := projection.Open(s.Rows())
	if err != nil || state.Cluster().Stream != stream {
		return 0
	}
	return state.Seq()
}

// seqOfSnapshot reads the file of an earlier release: a header, and a section for each partition.
func (d *Dir) seqOfSnapshot(stream string) (highest uint64) {
	f, err := os.Open(d.Join(SnapshotFile))
	if err != nil {
		return 0
	}
	defer f.Close() //nolint:errcheck // opened for reading
	in := cbor.NewDecoder(bufio.NewReader(f))
	var header struct {
		Stream string `cbor:"2,keyasint"`
	}
	if in.Decode(&header) != nil || header.Stream != stream {
		return 0
	}
	for section := (snapshotSection{}); in.Decode(&section) == nil && section.sound(); section = (snapshotSection{}) {
		highest = max(highest, section.Seq)
	}
	return highest
}

type snapshotSection struct {
	Partition int               `cbor:"1,keyasint"`
	Seq       uint64            `cbor:"2,keyasint"`
	Hash      [sha256.Size]byte `cbor:"3,keyasint"` // of all other fields
	Body      []byte            `cbor:"4,keyasint"`
	Commit    string            `cbor:"5,keyasint"`
}

func (s *snapshotSection) sound() bool {
	numbers := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(s.Partition)), s.Seq)
	return sha256.Sum256(slices.Concat(numbers, s.Body, []byte(s.Commit))) == s.Hash
}
