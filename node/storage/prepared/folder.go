package prepared

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"syscall"

	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

// ErrRunning says that another process prepares a store in the directory.
var ErrRunning = errors.New("belfry upgrade prepare is running")

// folderName matches the folders of prepared stores, of all releases.
var folderName = regexp.MustCompile(`^prepared-[0-9a-f]{16}$`)

// ownFolder is where this release prepares its store. It is inside the node's store, which may be a disk of its own.
func ownFolder(stateDir string) string { return filepath.Join(stateDir, "prepared-"+projection.Form()) }

// folders lists the prepared stores of all releases.
func folders(stateDir string) (paths []string, err error) {
	entries, err := os.ReadDir(stateDir)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	}

	for _, entry := range entries {
		if entry.IsDir() && folderName.MatchString(entry.Name()) {
			paths = append(paths, filepath.Join(stateDir, entry.Name()))
		}
	}
	return paths, err
}

// lock reserves the prepared stores for this process, until unlock or its end. The error may be ErrRunning.
func lock(stateDir string) (unlock func(), err error) {
	folder, err := os.Open(stateDir)
	if err != nil {
		return nil, err
	}
	unlock = func() { _ = folder.Close() } // it was only read

	err = syscall.Flock(int(folder.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		return unlock, nil
	}

	unlock()
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, ErrRunning
	}
	return nil, &fs.PathError{Op: "lock", Path: stateDir, Err: err}
}

// Discard deletes the prepared stores of all releases. The error may be ErrRunning.
func Discard(stateDir string) error {
	if found, err := folders(stateDir); len(found) == 0 {
		return err
	}

	unlock, err := lock(stateDir)
	if err != nil {
		return err
	}
	defer unlock()

	return removeExcept(stateDir, "")
}

// removeExcept deletes all prepared stores but one. The caller has the lock.
func removeExcept(stateDir, kept string) error {
	found, err := folders(stateDir)
	for _, path := range found {
		if path != kept {
			err = errors.Join(err, remove(path))
		}
	}
	return err
}

// remove deletes a prepared store. Its folder stays if somebody has put other files there.
func remove(path string) error {
	err := store.OnDisk(path).Remove()
	_ = syscall.Rmdir(path)
	return err
}
