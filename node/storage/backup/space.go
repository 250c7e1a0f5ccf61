//go:build !windows

package backup

import (
	"fmt"
	"io"
)

// stepBytes is how much a backup writes between two measurements of the disk.
const stepBytes = 1 << 20

// DiskSize returns the size of a directory's disk and its free space, in bytes.
type DiskSize func(dir string) (total, free int64, err error)

// headroom is how many bytes a backup leaves free: a tenth of the disk, between 1 and 5 GiB, or a quarter of a small
// disk. On each disk, that is more than the free space at which package disk begins to warn.
func headroom(total int64) int64 {
	tenth := min(max(total/10, 1<<30), 5<<30)
	return min(tenth, max(total/4, 20<<20))
}

// spaceError has the headroom that a backup would have used.
type spaceError int64

func (e spaceError) Error() string {
	return fmt.Sprintf("it would leave less than %d MiB of the disk free", int64(e)>>20)
}

// checkSpace returns a spaceError unless the disk has room for another step.
func checkSpace(dir string, measure DiskSize) error {
	total, free, err := measure(dir)
	switch {
	case err != nil:
		return fmt.Errorf("measure the disk: %w", err)
	case total == 0: // a mounted object store may report no size
		return nil
	case free-stepBytes < headroom(total):
		return spaceError(headroom(total))
	}
	return nil
}

// steppedWriter calls beforeStep before it writes each stepBytes, and stops at its error.
type steppedWriter struct {
	to         io.Writer
	beforeStep func() error
	left       int // of the current step
}

func (w *steppedWriter) Write(p []byte) (written int, _ error) {
	for written < len(p) {
		if w.left == 0 {
			if err := w.beforeStep(); err != nil {
				return written, err
			}
			w.left = stepBytes
		}

		n, err := w.to.Write(p[written:min(written+w.left, len(p))])
		written += n
		w.left -= n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}
