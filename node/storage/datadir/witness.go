package datadir

import (
	"log/slog"
	"os"

	"github.com/belfryhq/belfry/node/storage/legacy"
	"github.com/belfryhq/belfry/node/storage/store"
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

// seqOfSnapshot reads the file of an earlier release. The intact part of a damaged file counts.
func (d *Dir) seqOfSnapshot(stream string) uint64 {
	seq, _ := legacy.HighestSeq(d.Join(SnapshotFile), stream)
	return seq
}
