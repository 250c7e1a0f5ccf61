package runfiles

import (
	"crypto/sha256"
	"hash"
	"maps"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

const (
	// uploadIdleMax is after how long a silent upload loses its reserved room. If it continues later, it starts again.
	uploadIdleMax = time.Minute
	// uploadsMax bounds the uploads in progress. Further ones wait.
	uploadsMax = 4096
)

// upload is a file whose chunks arrive. Only the request that has taken it uses next and hash.
type upload struct {
	attempt int
	size    int64
	next    int       // the chunks before it are stored
	hash    hash.Hash // of those chunks

	// uploads.mu guards these.
	taken    bool
	used     time.Time
	reserved int64 // the bytes that are still to come
}

// uploads live only in the leader's memory.
type uploads struct {
	mu     sync.Mutex
	byFile map[string]*upload
}

// take returns the upload of a file for one request, which then calls release.
func (all *uploads) take(c command.AttachFile) (*upload, error) {
	all.mu.Lock()
	defer all.mu.Unlock()

	maps.DeleteFunc(all.byFile, func(_ string, u *upload) bool { return !u.taken && time.Since(u.used) > uploadIdleMax })

	u := all.byFile[c.File.ID]
	if u != nil && u.taken || u == nil && len(all.byFile) >= uploadsMax {
		return nil, api.Errorf(api.Unavailable, "", "other chunks are being stored: try again")
	}

	// A sweep may be removing the chunks of an earlier attempt, so each attempt writes all of them.
	if u == nil || u.attempt != c.Attempt || u.size != c.File.Size {
		u = &upload{attempt: c.Attempt, size: c.File.Size, hash: sha256.New()}
		all.byFile[c.File.ID] = u
	}

	u.taken = true
	return u, nil
}

// release forgets an upload that is at its beginning.
func (all *uploads) release(file string, u *upload) {
	all.mu.Lock()
	defer all.mu.Unlock()

	u.taken = false
	u.used = time.Now()
	u.reserved = max(u.size-int64(u.next)*wire.FileChunkBytes, 0)
	if u.next == 0 {
		delete(all.byFile, file)
	}
}

// reserve sets room aside for an upload, and returns the room of all uploads.
func (all *uploads) reserve(u *upload) (bytes int64) {
	all.mu.Lock()
	defer all.mu.Unlock()

	u.reserved = u.size
	for _, each := range all.byFile {
		bytes += each.reserved
	}
	return bytes
}
