package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/exec/sys/atomicfile"
	"github.com/belfryhq/belfry/node/storage/legacy"
)

// Names in a data directory.
const (
	lockFile  = "belfry.lock"
	ackedFile = "reached"
	// IdentityFile has the Identity.
	IdentityFile = "belfry.json"
	// StoreDir has the store with the state.
	StoreDir = "state"
	// ReclaimedFile has the last cut and the last erasure that the node has removed from its files.
	ReclaimedFile = "reclaimed"
	// RosterFile has the versions of tasks that the node's executors have.
	RosterFile = "belfry-executors.json"
	// SnapshotFile has the state of an earlier release.
	SnapshotFile = "snapshot"
	raftDir      = "raft"
	natsDir      = "nats"
)

// Dir is a data directory that this process has locked.
type Dir struct {
	Path string
	// Identity is the content of belfry.json.
	Identity Identity

	lock *os.File
	// index is that of the event stream, as Check has found it; nil before. The pointer keeps Dir comparable.
	index *blocks.Index
	// hadLock says that the lock file existed before, and wasEmpty that no other file of a node did: see Discard.
	// hadKey says that the operator had put a cluster key into the empty directory, and hadGitIgnore a .gitignore.
	hadLock, wasEmpty, hadKey, hadGitIgnore bool
}

// Open locks the data directory of a node for this process, and creates it if it is missing. It
// returns a LastingError if the directory belongs to another node than owner.
func Open(path string, owner Identity) (*Dir, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("data directory %s cannot be created (%w): %s", path, cause(err), remedy(err, path, "--data"))
	}
	d, err := lockDir(path, "--data")
	if err != nil {
		return nil, err
	}
	if err = legacy.CheckInit(path); err == nil {
		err = d.identify(owner)
	}
	if err != nil {
		return nil, d.abandon(lasting(err))
	}
	return d, nil
}

// OpenExisting locks the data directory of any node, and reads its identity. Errors name flag, which gave the path.
func OpenExisting(path, flag string) (*Dir, error) {
	if _, err := os.Stat(filepath.Join(path, IdentityFile)); errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, fmt.Errorf("%s is no data directory of Belfry's, it has no %s: name that of a node with %s", path, IdentityFile, flag)
	}
	d, err := lockDir(path, flag)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(legacy.CheckInit(path), d.readIdentity()); err != nil {
		return nil, d.abandon(err)
	}
	return d, nil
}

// ErrInUse says that another process has locked a data directory.
var ErrInUse = errors.New("is in use by another belfry")

// lockDir locks an existing directory for this process, and does not check its content.
func lockDir(path, flag string) (*Dir, error) {
	_, missing := os.Stat(filepath.Join(path, lockFile))
	lock, err := os.OpenFile(filepath.Join(path, lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, notWritable(err, path, flag)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		holder, _ := os.ReadFile(lock.Name()) // for the message only
		return nil, errors.Join(fmt.Errorf("data directory %s %w (process %s): stop it, or choose another with %s", path, ErrInUse, strings.TrimSpace(string(holder)), flag), lock.Close())
	}
	d := &Dir{Path: path, lock: lock, hadLock: missing == nil}
	if d.Present() != nil { // the process that had the lock has just removed the file: see Discard
		_ = lock.Close()
		return lockDir(path, flag)
	}
	if err = lock.Truncate(0); err == nil {
		_, err = fmt.Fprintln(lock, os.Getpid())
	}
	if err != nil {
		return nil, errors.Join(notWritable(err, path, flag), lock.Close())
	}
	return d, nil
}

// Close releases the directory.
func (d *Dir) Close() error { return d.lock.Close() }

// Present returns an error if the directory or its lock was deleted or replaced, or its disk was
// unmounted. This process could still write to its open files, but the next start would not find
// them. And without the lock, a second process could use the directory. Present returns nil if the
// disk just cannot be read at the moment.
func (d *Dir) Present() error {
	locked, err := d.lock.Stat()
	if err != nil {
		return err
	}
	found, err := os.Stat(d.lock.Name())
	if err == nil && os.SameFile(locked, found) || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return fmt.Errorf("%s is gone: it or its directory was deleted or moved, or its disk was unmounted: if the directory is there, start the node again; if not, remove the node from its cluster and let a new one join", d.lock.Name())
}

// Join returns the path of a file in the directory.
func (d *Dir) Join(names ...string) string {
	return filepath.Join(d.Path, filepath.Join(names...))
}

// Store returns the folder in which the embedded NATS server keeps its streams.
func (d *Dir) Store() string { return d.Join(natsDir) }

// Replace replaces the content of a file, or creates it. After a crash the file has either the old or
// the new content.
func (d *Dir) Replace(name string, content []byte) error {
	if err := atomicfile.Write(d.Join(name), ".new", content, 0o600); err != nil {
		return notWritable(err, d.Path, "--data")
	}
	return nil
}

// MoveAside renames a file or folder that cannot be used. Its new name is as, followed by the reason
// and the time.
func MoveAside(path, as, reason string) (to string, err error) {
	to = as + "." + reason + "-" + time.Now().UTC().Format("20060102T150405.000Z")
	return to, os.Rename(path, to)
}
