package datadir

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/belfryhq/belfry/eventlog/blocks"
	"github.com/belfryhq/belfry/node/cluster/membership"
)

// AckedSeq is a file with the last sequence of the event stream that a single node has acknowledged.
// If the newest event is incomplete, AckedSeq shows whether it was acknowledged, and so lost. After
// kill -9 the sequence is exact, because the kernel still writes the file. After a power cut it may
// be some seconds old. It is safe for concurrent use.
type AckedSeq struct {
	log  *slog.Logger
	file *os.File

	mu  sync.Mutex
	seq uint64 // in the file
}

// OpenAckedSeq opens the file, or creates it.
func (d *Dir) OpenAckedSeq(log *slog.Logger) (*AckedSeq, error) {
	path := d.Join(ackedFile)
	seq, err := readAckedSeq(path)
	if err != nil {
		return nil, err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("%s is not writable (%w): %s", path, cause(err), remedy(err, d.Path, "--data"))
	}
	return &AckedSeq{log: log, file: file, seq: seq}, nil
}

// ackedSeq returns the last acknowledged sequence that any file of the directory has, or 0.
func (d *Dir) ackedSeq(stream membership.Stream) (uint64, error) {
	path := d.Join(ackedFile)
	seq, err := readAckedSeq(path)
	if err != nil {
		return 0, Explain(&blocks.Fault{File: path, Err: cause(err)}, d.Path)
	}
	if seq == 0 {
		seq = max(d.seqOfStore(stream.ID), d.seqOfSnapshot(stream.ID))
	}
	if stream.Phase == membership.PhaseCreated {
		seq = max(seq, stream.LowWater, 1) // the stream was created with its first message
	}
	return seq, nil
}

// Raise writes an acknowledged sequence to the file. It does not wait for the disk, and takes a
// microsecond.
func (a *AckedSeq) Raise(seq uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if seq <= a.seq {
		return
	}
	if _, err := a.file.WriteAt([]byte(ackedText(seq)), 0); err != nil {
		a.log.Warn("the last acknowledged sequence cannot be stored, so damage to the newest events may go unnoticed", "file", ackedFile, "error", err)
		return
	}
	a.seq = seq
}

// Close closes the file.
func (a *AckedSeq) Close() { _ = a.file.Close() } // the kernel has the content already

// ackedText returns the file's content. It always has the same length, so that one write replaces all
// of the old content.
func ackedText(seq uint64) string {
	digits := fmt.Sprintf("%020d", seq)
	return fmt.Sprintf("%s %08x\n", digits, crc32.ChecksumIEEE([]byte(digits)))
}

// readAckedSeq returns 0 if the file is missing or damaged: see Dir.ackedSeq for other sources.
func readAckedSeq(path string) (uint64, error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	digits, _, _ := strings.Cut(string(content), " ")
	if seq, err := strconv.ParseUint(digits, 10, 64); err == nil && string(content) == ackedText(seq) {
		return seq, nil
	}
	return 0, nil
}
