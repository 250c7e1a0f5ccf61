package blocks

import (
	"bytes"
	"encoding/binary"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/exec/sys/atomicfile"
)

const (
	// indexedServer is the release of nats-server whose index this file writes. The format is private to the server.
	// Before you change this, read _writeFullState and recoverFullState in its filestore.go.
	indexedServer = "2.15.4"

	indexFile = "index.db"
	indexHead = "\x0b\x04" // the server's magic number, and the version of the format
)

// Index is what a server would learn from reading all blocks of a stream. After a kill, the server's own index is stale, and
// it reads all blocks twice on one core. The zero Index writes nothing.
type Index struct {
	dir    string
	blocks []block
}

// summary is what the index says about the messages of a block, besides their sequences.
type summary struct {
	bytes               uint64 // of their records, uncompressed
	firstTime, lastTime int64
	subjects            map[string]uint64 // how many messages each has
	lastSum             [hashSize]byte    // the checksum of the last record
}

// add counts a message.
func (s *summary) add(m Stored) {
	if s.subjects == nil {
		s.firstTime, s.subjects = m.Time, map[string]uint64{}
	}
	s.bytes += uint64(m.Size)
	s.lastTime = m.Time
	s.subjects[string(m.Subject)]++
}

// indexOf returns the index of a whole stream that has only grown, or lost its beginning. For other streams it returns the zero
// Index, because the server does more than count when it reads those: it cuts records, notes gaps and removes empty blocks.
func indexOf(dir string, all []block, found Report) Index {
	if server.VERSION != indexedServer || found.Fault != nil || found.LastSeq == 0 || found.LostBeginning() {
		return Index{}
	}
	var deleted []uint64
	for _, b := range all {
		deleted = append(deleted, b.tombstones...)
	}
	slices.Sort(deleted)
	first := found.FirstSeq
	for _, seq := range deleted {
		if seq > first {
			return Index{}
		}
		first = max(first, seq+1)
	}
	if first > found.FirstSeq {
		all[0] = readBlock(dir, filepath.Dir(all[0].file), all[0].number, first, false, new(loader))
	}
	if slices.ContainsFunc(all, func(b block) bool { return b.first == 0 || b.fault != nil }) {
		return Index{}
	}
	return Index{dir: dir, blocks: all}
}

// Write replaces the server's index if that is stale, damaged or missing. No server may have opened the stream since Check.
// Do not call it for a replica: its server cuts the stream back to the log of its Raft group. After an error or a crash, the
// old index is still there or the new one is complete, so a server may start in any case.
func (x Index) Write() error {
	if len(x.blocks) == 0 {
		return nil
	}
	newest := x.blocks[len(x.blocks)-1]
	file := filepath.Join(filepath.Dir(newest.file), indexFile)
	// An index that is ahead of the blocks may be the only sign that messages were lost. A current one may know of a purge.
	if old, err := os.ReadFile(file); err == nil && x.lastSeqIn(old) >= newest.last {
		return nil
	}
	// A killed server may have written a message without syncing it. If a power cut took that message and left the index, the
	// server would skip its sequence, and the stream would have a gap.
	if err := atomicfile.Sync(newest.file); err != nil {
		return err
	}
	return replace(file, x.encode())
}

// lastSeqIn returns the last sequence that an index names, or 0 if the index is damaged.
func (x Index) lastSeqIn(index []byte) (seq uint64) {
	end := len(index) - hashSize
	if end < len(indexHead) || !bytes.Equal(index[end:], x.checksum(index[:end])) {
		return 0
	}
	numbers := bytes.NewReader(index[len(indexHead):end])
	for range 5 { // it is the fifth number in each version of the format
		seq, _ = binary.ReadUvarint(numbers) // the checksum was right
	}
	return seq
}

// encode returns the content of the index: see the package's comment.
func (x Index) encode() []byte {
	oldest, newest := x.blocks[0], x.blocks[len(x.blocks)-1]
	var size uint64
	for _, b := range x.blocks {
		size += b.summary.bytes
	}
	base := oldest.summary.firstTime
	out := appendNumbers([]byte(indexHead), newest.last-oldest.first+1, size)
	out = appendPosition(out, oldest.first, base)
	out = appendPosition(out, newest.last, newest.summary.lastTime)
	out = x.appendSubjects(out)
	out = appendNumbers(out, uint64(len(x.blocks)))
	for _, b := range x.blocks {
		out = appendNumbers(out, uint64(b.number), b.summary.bytes)
		out = appendPosition(out, b.first, b.summary.firstTime-base)
		out = appendPosition(out, b.last, b.summary.lastTime-base)
		out = appendNumbers(out, 0, 0, 0) // no message is deleted, has a time to live, or is a schedule
	}
	out = appendNumbers(out, uint64(newest.number))
	out = append(out, newest.summary.lastSum[:]...)
	return append(out, x.checksum(out)...)
}

func (x Index) appendSubjects(out []byte) []byte {
	type use struct{ messages, firstBlock, lastBlock uint64 }
	uses := map[string]use{}
	for _, b := range x.blocks {
		for subject, messages := range b.summary.subjects {
			u, seen := uses[subject]
			if !seen {
				u.firstBlock = uint64(b.number)
			}
			u.messages += messages
			u.lastBlock = uint64(b.number)
			uses[subject] = u
		}
	}
	out = appendNumbers(out, uint64(len(uses)))
	for _, subject := range slices.Sorted(maps.Keys(uses)) {
		u := uses[subject]
		out = append(appendNumbers(out, uint64(len(subject))), subject...)
		out = appendNumbers(out, u.messages, u.firstBlock, u.lastBlock)
	}
	return out
}

func (x Index) checksum(content []byte) []byte {
	hash := hashOf(filepath.Base(x.dir))
	_, _ = hash.Write(content) // a hash takes everything
	return hash.Sum(nil)
}

func appendNumbers(out []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		out = binary.AppendUvarint(out, n)
	}
	return out
}

func appendPosition(out []byte, seq uint64, time int64) []byte {
	return binary.AppendVarint(binary.AppendUvarint(out, seq), time)
}
