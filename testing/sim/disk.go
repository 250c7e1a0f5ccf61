package sim

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/belfryhq/belfry/node/storage/store"
)

const (
	// storePath is the directory of the store on each disk.
	storePath = "state"
	// storeMemoryMin leaves a store room for a few blocks, so that most of its reads reach the disk.
	storeMemoryMin = 96 << 10
)

// disk is the file system of one process, in memory. The next process gets a copy, so an ending one cannot write to it.
type disk struct {
	*vfs.MemFS
	// failsIn counts the reads of rows down to the one that fails. Zero and less let all reads succeed.
	failsIn atomic.Int64
	changed atomic.Bool // a bit was changed, which may still be in the store
}

func newDisk() *disk { return &disk{MemFS: vfs.NewCrashableMem()} }

// synced returns a copy with what a power cut would leave.
func (d *disk) synced() *disk {
	c := &disk{MemFS: d.CrashClone(vfs.CrashCloneCfg{})}
	c.changed.Store(d.changed.Load())
	return c
}

// dir returns the directory of a store that has so many bytes of memory.
func (d *disk) dir(memory int) store.Dir { return store.Dir{FS: d, Path: storePath, Memory: memory} }

// Open implements vfs.FS.
func (d *disk) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	file, err := d.MemFS.Open(name, options...)
	if err != nil || !strings.HasSuffix(name, ".sst") {
		return file, err
	}
	return rowFile{file, d}, nil
}

// rowFile is a file with rows. Its reads may fail.
type rowFile struct {
	vfs.File
	disk *disk
}

var errDisk = errors.New("the disk cannot be read")

func (f rowFile) ReadAt(to []byte, at int64) (int, error) {
	if f.disk.failsIn.Add(-1) == 0 {
		return 0, errDisk
	}
	return f.File.ReadAt(to, at)
}

// changeBit changes one bit in one file of the store. It returns false if the store has no such file just now.
func (d *disk) changeBit(rng *random) bool {
	names, err := d.List(storePath)
	names = slices.DeleteFunc(names, func(name string) bool { return d.size(name) == 0 })
	if err != nil || len(names) == 0 {
		return false
	}
	slices.Sort(names)
	name := pick(rng, names)
	size := d.size(name)
	if size == 0 {
		return false
	}
	file, err := d.OpenReadWrite(d.PathJoin(storePath, name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return false
	}
	at, b := int64(rng.number(size)), make([]byte, 1)
	if _, err = file.ReadAt(b, at); err == nil {
		d.changed.Store(true)
		b[0] ^= 1 << rng.number(8)
		_, err = file.WriteAt(b, at)
	}
	return errors.Join(err, file.Sync(), file.Close()) == nil
}

// size returns the bytes of a file of the store, or 0 if the file is gone.
func (d *disk) size(name string) int {
	info, err := d.Stat(d.PathJoin(storePath, name))
	if err != nil {
		return 0
	}
	return int(info.Size())
}

// nextDisk returns the disk for a new process. It keeps the former one as a backup.
func (n *node) nextDisk() *disk {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.backups = append(n.backups, n.disk.synced())
	n.disk = n.disk.synced()
	return n.disk
}

// cutPower drops what a process has not synced, unless a newer process has the node's disk.
func (n *node) cutPower(p *process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.disk == p.disk {
		n.disk = p.disk.synced()
	}
}

// backup returns the disk as it is now, or as it was at an earlier start.
func (n *node) backup(rng *random) *disk {
	n.mu.Lock()
	defer n.mu.Unlock()
	return pick(rng, append(slices.Clone(n.backups), n.disk)).synced()
}

// replaceDisk gives the next process another disk.
func (n *node) replaceDisk(d *disk) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.disk = d
}
