package secretkey

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/sys/atomicfile"
)

const (
	// File is the name of the file in a data directory.
	File = "secrets.key"
	// fileBytesMax bounds the files that are read. It allows hundreds of keys.
	fileBytesMax = 64 << 10
)

var (
	// ErrMissing says that nothing has the name of the file.
	ErrMissing = errors.New(File + " is missing")
	// ErrOtherKey says that the file is valid, and is missing the key that is needed.
	ErrOtherKey = errors.New(File + " has another key")
)

// Ring has the keys of a file that may change at any time. It is safe for concurrent use. Its errors name no path, since
// callers of the API see them. The zero value has no key.
type Ring struct {
	Path string
	// Own says that Ensure may create the file.
	Own bool
	// Found is called after each successful read; optional.
	Found func()

	creating sync.Mutex
	last     atomic.Pointer[[]Key] // of the last read, so that a run costs no read
}

// Read reads the file. It returns at least one key, or an error.
func (r *Ring) Read() ([]Key, error) {
	keys, err := r.Peek()
	r.last.Store(&keys)
	return keys, err
}

// Peek is Read without an effect on the keys in use. A report about the file must not stop runs that still have their key.
func (r *Ring) Peek() ([]Key, error) {
	keys, err := read(r.Path)
	if err == nil && r.Found != nil {
		r.Found()
	}
	return keys, err
}

// Refresh adds the file's new keys to those in use, and drops none.
func (r *Ring) Refresh() {
	keys, _ := read(r.Path) // cluster.status reports the error

	added := slices.DeleteFunc(keys, func(k Key) bool { return !r.Misses(k.ID) })
	if len(added) > 0 {
		r.last.Store(new(slices.Concat(r.lastKeys(), added)))
	}
}

func read(path string) ([]Key, error) {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, ErrMissing
	}

	var content []byte
	info, err := os.Stat(path)
	if err == nil && info.Mode().IsRegular() && info.Size() <= fileBytesMax {
		content, err = os.ReadFile(path)
	}
	if err != nil {
		return nil, fmt.Errorf("%s cannot be read (%w)", File, errors.Unwrap(err))
	}
	return parse(string(content))
}

// Ensure creates a missing file of its own, and returns when that is on the disk. It never replaces a damaged one.
func (r *Ring) Ensure() (created bool, _ error) {
	r.creating.Lock()
	defer r.creating.Unlock()

	if _, err := read(r.Path); !r.Own || !errors.Is(err, ErrMissing) {
		return false, nil
	}

	err := atomicfile.Write(r.Path, ".new", []byte(NewText()), 0o600)
	return err == nil, err
}

// Decrypt returns the value of a secret. It reads the file only if the last read did not have the key.
func (r *Ring) Decrypt(name string, value eventlog.EncryptedValue) (_ string, err error) {
	matches := func(k Key) bool { return k.ID == value.KeyID }

	keys := r.lastKeys()
	if !slices.ContainsFunc(keys, matches) {
		keys, err = r.Read()
	}
	if err != nil {
		return "", err
	}

	n := slices.IndexFunc(keys, matches)
	if n < 0 {
		return "", ErrOtherKey
	}
	return keys[n].decrypt(name, value.Ciphertext)
}

// KeyAmong returns the first key whose id is in use, since all members have had that one. Otherwise it returns the first key
// of the file, or nil.
func (r *Ring) KeyAmong(inUse []string) *Key {
	keys := r.lastKeys()
	if n := slices.IndexFunc(keys, func(k Key) bool { return slices.Contains(inUse, k.ID) }); n >= 0 {
		return &keys[n]
	}

	keys, err := r.Read()
	if err != nil {
		return nil
	}
	return &keys[0]
}

// Misses says that the last read did not find the key with this id.
func (r *Ring) Misses(id string) bool {
	return !slices.ContainsFunc(r.lastKeys(), func(k Key) bool { return k.ID == id })
}

// LastIDs returns the ids of the keys that the last read has found.
func (r *Ring) LastIDs() []string { return IDs(r.lastKeys()) }

func (r *Ring) lastKeys() []Key {
	if last := r.last.Load(); last != nil {
		return *last
	}
	return nil
}

// IDs returns the ids of keys, in their order.
func IDs(keys []Key) (ids []string) {
	for _, k := range keys {
		ids = append(ids, k.ID)
	}
	return ids
}
