package blocks

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/minio/highwayhash"
	"github.com/nats-io/nats-server/v2/server"
)

// Replica is what ReadReplica found.
type Replica struct {
	// LastSeq is the sequence up to which the stream's files can be read.
	LastSeq uint64
	// Entry is the last entry of the group's log; 0 if the group is unknown.
	Entry uint64
	// Agreed is the last entry that the files show as committed. Newer ones may be committed, too.
	Agreed uint64
}

const (
	snapshotName  = "snap.%d.%d" // term and entry
	snapshotHead  = 20           // bytes: term, entry, and the length of the list of peers that follows
	snapshotCheck = 8            // bytes of the checksum at the end
	agreedAt      = 16           // offset of the committed entry in an entry, after its leader and term
)

// ReadReplica reads a replica whose server is stopped: the stream in dir, and the log of its Raft group. group is the
// group's name, or "" if it is unknown. The error is a *Fault for damage that the server cannot repair, or that of ctx.
func ReadReplica(ctx context.Context, dir, group string) (result Replica, err error) {
	synced := uint64(0) // the last sequence at the newest snapshot: the stream's files must have everything up to it
	var lastEntry []byte
	if group != "" {
		dir := filepath.Join(groupsOf(dir), group)
		log, err := readMessages(ctx, dir, false)
		if errors.Is(err, fs.ErrNotExist) {
			return result, &Fault{File: dir, Err: fs.ErrNotExist}
		}
		if err != nil {
			return result, err
		}
		if log.Fault != nil && !log.Fault.Last {
			return result, log.Fault
		}
		entry, content, err := lastSnapshot(dir)
		if err != nil {
			return result, err
		}
		if state, err := server.DecodeStreamState(content); err == nil {
			synced = state.LastSeq
		}
		result.Entry, result.Agreed, lastEntry = max(log.LastSeq, entry), entry, log.Last
		if len(log.Last) >= agreedAt+8 {
			result.Agreed = max(entry, binary.LittleEndian.Uint64(log.Last[agreedAt:]))
		}
	}
	if err := checkGroups(groupsOf(dir)); err != nil {
		return result, err
	}
	found, err := Check(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return result, &Fault{File: dir, Err: fs.ErrNotExist}
	}
	if err != nil {
		return result, err
	}
	if err := checkBeginning(ctx, dir, found); err != nil {
		return result, err
	}
	result.LastSeq = found.LastSeq
	if len(found.Last) > 0 && bytes.Contains(lastEntry, found.Last) {
		result.Agreed = result.Entry // no later entry marks it, but the stream gets only what is committed
	}
	switch {
	case found.Fault != nil && (result.LastSeq < synced || !found.Fault.Last && !inLastBlock(found.Fault)):
		return result, found.Fault
	case result.LastSeq < synced:
		return result, &Fault{File: filepath.Join(dir, "msgs"), Err: fmt.Errorf("it ends at sequence %d and had %d", result.LastSeq, synced)}
	}
	return result, nil
}

// groupsOf returns the folder of all Raft groups of the server that has the stream in dir.
func groupsOf(dir string) string {
	return filepath.Join(dir, "..", "..", "..", "SYS", "_js_")
}

// checkGroups checks the newest snapshot and the vote of each Raft group. If a snapshot is damaged, the server would
// wait forever.
func checkGroups(folder string) error {
	groups, err := filepath.Glob(filepath.Join(folder, "*"))
	if err != nil {
		return err
	}
	for _, dir := range groups {
		if _, _, err := lastSnapshot(dir); err != nil {
			return err
		}
		if err := checkVote(dir); err != nil {
			return err
		}
	}
	return nil
}

// voteBytesMax is the length of a term and the id of a server.
const voteBytesMax = 16

// checkVote checks the file with a group's term and vote. If it is too long, a server panics.
func checkVote(group string) error {
	file := filepath.Join(group, "tav.idx")
	if found, err := os.Stat(file); err == nil && found.Size() > voteBytesMax {
		return &Fault{File: file, Err: fmt.Errorf("it has %d bytes, but at most %d are valid", found.Size(), voteBytesMax)}
	}
	return nil
}

// lastSnapshot returns the entry and the content of a group's newest snapshot, if there is one. It chooses as the
// server does: the highest term first, and no other names. A killed server leaves a part of a snapshot, for example
// snap.3.72.tmp, and removes it at its next start.
func lastSnapshot(group string) (entry uint64, content []byte, err error) {
	dir := filepath.Join(group, "snapshots")
	files, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil, nil
	}
	if err != nil {
		return 0, nil, &Fault{File: dir, Err: err}
	}
	newest, newestTerm := "", uint64(0)
	for _, file := range files {
		var term, at uint64
		if _, err := fmt.Sscanf(file.Name(), snapshotName, &term, &at); err != nil || file.Name() != fmt.Sprintf(snapshotName, term, at) {
			continue
		}
		if newest == "" || term > newestTerm || term == newestTerm && at > entry {
			newest, newestTerm, entry = filepath.Join(dir, file.Name()), term, at
		}
	}
	if newest == "" {
		return 0, nil, nil
	}
	raw, err := os.ReadFile(newest)
	if err != nil {
		return 0, nil, &Fault{File: newest, Err: err}
	}
	key := sha256.Sum256([]byte(filepath.Base(group)))
	if end := len(raw) - snapshotCheck; end >= snapshotHead && highwayhash.Sum64(raw[:end], key[:]) == binary.LittleEndian.Uint64(raw[end:]) {
		if peers := snapshotHead + int(binary.LittleEndian.Uint32(raw[snapshotHead-4:])); peers <= end {
			return entry, raw[peers:end], nil
		}
	}
	return 0, nil, &Fault{File: newest, Err: errors.New("the snapshot does not match its checksum")}
}

// inLastBlock tells whether the damaged file is the last one with messages. The server cuts it at the fault, and
// stores the messages that follow again.
func inLastBlock(fault *Fault) bool {
	var at, n int
	if _, err := fmt.Sscanf(filepath.Base(fault.File), "%d.blk", &at); err != nil {
		return false
	}
	names, err := filepath.Glob(filepath.Join(filepath.Dir(fault.File), "*.blk"))
	if err != nil {
		return false
	}
	for _, name := range names {
		info, err := os.Stat(name)
		if _, scanned := fmt.Sscanf(filepath.Base(name), "%d.blk", &n); err != nil || scanned != nil || n > at && info.Size() > 0 {
			return false
		}
	}
	return true
}
