//go:build !windows

package backup

import (
	"os"
	"syscall"
)

// usage is the size and the number of some backups.
type usage struct {
	bytes int64
	count int
}

// OnDataDisk returns the size and the number of the complete backups that share the disk of the data directory. Any
// goroutine may call it, and it never waits for a disk.
func (s *Schedule) OnDataDisk() (bytes int64, count int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.onDataDisk.bytes, s.onDataDisk.count
}

func (s *Schedule) measureUsage() {
	measured := s.catalog.usageOnDiskOf(s.cfg.Data.Join())

	s.mu.Lock()
	defer s.mu.Unlock()
	s.onDataDisk = measured
}

func (c *catalog) usageOnDiskOf(dir string) (sum usage) {
	data, err := os.Stat(dir)
	if err != nil {
		return sum
	}

	for _, e := range c.Complete {
		file, err := os.Stat(c.path(e))
		if err == nil && file.Sys().(*syscall.Stat_t).Dev == data.Sys().(*syscall.Stat_t).Dev {
			sum.bytes += file.Size()
			sum.count++
		}
	}
	return sum
}
