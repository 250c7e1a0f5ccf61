package prepared

import (
	"fmt"

	"github.com/belfryhq/belfry/node/storage/disk"
)

// A preparation leaves 1/headroomShare of the disk free, but at least headroomMin and at most headroomMax bytes. That is
// above the point at which the node warns of its disk.
const (
	headroomShare = 4
	headroomMin   = 32 << 20
	headroomMax   = 1 << 30
)

// spaceError says that a preparation would take the room that the node needs.
type spaceError struct {
	dir          string
	free, needed int64
}

func (e *spaceError) Error() string {
	return fmt.Sprintf("disk full: the disk of %s has %d MiB left, and the preparation needs %d: make room, or upgrade without it", e.dir, e.free>>20, e.needed>>20+1)
}

// checkSpace returns a *spaceError unless the disk of a folder can take some bytes, besides the headroom.
func (b *builder) checkSpace(bytes int64) error {
	total, free, err := b.DiskSize(b.StateDir)
	if err != nil {
		return err
	}

	needed := bytes + min(max(total/headroomShare, headroomMin), headroomMax)
	if free < needed {
		return &spaceError{dir: b.StateDir, free: free, needed: needed}
	}
	return nil
}

// missingBytes estimates how much the prepared store will still grow. It gets about as large as the node's own, and a
// quarter more while it compacts. Without a store, the size of the log is the best guess.
func (b *builder) missingBytes() int64 {
	written := disk.Usage(b.dir.Path)
	own := disk.Usage(b.StateDir) - written
	if own == 0 {
		own = disk.Usage(b.StreamDir)
	}
	return max(own+own/4-written, 0)
}
