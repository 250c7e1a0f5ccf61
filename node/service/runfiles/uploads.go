package runfiles

import (
	"context"
	"crypto/sha256"
	"hash"
	"maps"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// uploadIdleMax is after how long a silent upload loses its reserved room. If it continues later, it starts again.
	uploadIdleMax = time.Minute
	// uploadsMax bounds the uploads in progress. Further ones wait.
	uploadsMax = 4096
)

// upload is a file whose chunks arrive. Only the request that has taken it uses next, hash and began.
type upload struct {
	attempt int
	size    int64
	next    int           // the chunks before it are stored
	hash    hash.Hash     // of those chunks
	began   eventlog.Time // see filestream.Upload

	// uploads.mu guards these.
	taken    chan struct{} // release closes it, and sets it to nil
	used     time.Time
	reserved int64 // the bytes that are still to come
}

// uploads live only in the leader's memory.
type uploads struct {
	mu     sync.Mutex
	byFile map[string]*upload
}

func (u *upload) offset() int64 { return int64(u.next) * wire.FileChunkBytes }

func errBusy() error {
	return api.Errorf(api.Unavailable, "", "other chunks are being stored: try again")
}

// await is take for a file that several senders may bring at once. They take turns.
func (all *uploads) await(ctx context.Context, file eventlog.File) (*upload, error) {
	for {
		u, released := all.take(file, 0)
		if u != nil {
			return u, nil
		}
		if released == nil {
			return nil, errBusy()
		}

		select {
		case <-released:
		case <-ctx.Done():
			return nil, errBusy()
		}
	}
}

// take returns the upload of a file for one request, which then calls release. If another request has it, take returns only
// a channel that closes at its release. With too many uploads, it returns neither.
func (all *uploads) take(file eventlog.File, attempt int) (u *upload, released <-chan struct{}) {
	all.mu.Lock()
	defer all.mu.Unlock()

	maps.DeleteFunc(all.byFile, func(_ string, u *upload) bool { return u.taken == nil && time.Since(u.used) > uploadIdleMax })

	u = all.byFile[file.ID]
	if u != nil && u.taken != nil {
		return nil, u.taken
	}
	if u == nil && len(all.byFile) >= uploadsMax {
		return nil, nil
	}

	// A sweep may be removing the chunks of an earlier attempt, so each attempt writes all of them.
	if u == nil || u.attempt != attempt || u.size != file.Size {
		u = &upload{attempt: attempt, size: file.Size, hash: sha256.New()}
		all.byFile[file.ID] = u
	}

	u.taken = make(chan struct{})
	return u, nil
}

// release forgets an upload that is at its beginning.
func (all *uploads) release(file string, u *upload) {
	all.mu.Lock()
	defer all.mu.Unlock()

	close(u.taken)
	u.taken = nil
	u.used = time.Now()
	u.reserved = max(u.size-u.offset(), 0)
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
