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

// bootIDFile has a text that changes when the machine restarts.
const bootIDFile = "/proc/sys/kernel/random/boot_id"

// AckedSeq is a file with the last sequence of the event stream that a single node has acknowledged.
// If the newest event is incomplete, AckedSeq shows whether it was acknowledged, and so lost. After
// kill -9 the sequence is exact, because the kernel still writes the file. After a power cut it may
// be some seconds old. A second line names the boot of the machine, which tells these cases apart. It is safe for concurrent use.
type AckedSeq struct {
	// Exact is the sequence at which the last process has ended. It is 0 if the machine has restarted since, or does not tell.
	Exact uint64

	log  *slog.Logger
	file *os.File
	boot string

	mu  sync.Mutex
	seq uint64 // in the file
}

// OpenAckedSeq opens the file, or creates it.
func (d *Dir) OpenAckedSeq(log *slog.Logger) (*AckedSeq, error) {
	path := d.Join(ackedFile)
	seq, writtenIn, err := readAckedSeq(path)
	if err != nil {
		return nil, err
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("%s is not writable (%w): %s", path, cause(err), remedy(err, d.Path, "--data"))
	}

	boot, _ := os.ReadFile(bootIDFile) // only Linux has it
	acked := &AckedSeq{log: log, file: file, boot: string(boot), seq: seq}
	if acked.boot != "" && acked.boot == writtenIn {
		acked.Exact = seq
	}
	return acked, nil
}

// ackedSeq returns the last acknowledged sequence that any file of the directory has, or 0.
func (d *Dir) ackedSeq(stream membership.Stream) (uint64, error) {
	path := d.Join(ackedFile)
	seq, _, err := readAckedSeq(path)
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
	if _, err := a.file.WriteAt([]byte(ackedText(seq)+a.boot), 0); err != nil {
		_ = a.file.Truncate(int64(len(ackedText(seq)))) // the old sequence is no longer exact
		a.log.Warn("the last acknowledged sequence cannot be stored, so damage to the newest events may go unnoticed", "file", ackedFile, "error", err)
		return
	}
	a.seq = seq
}

// Close closes the file.
func (a *AckedSeq) Close() { _ = a.file.Close() } // the kernel has the content already

// ackedText returns the file's first line. It always has the same length, so that one write replaces all
// of the old content.
func ackedText(seq uint64) string {
	digits := fmt.Sprintf("%020d", seq)
	return fmt.Sprintf("%s %08x\n", digits, crc32.ChecksumIEEE([]byte(digits)))
}

// readAckedSeq returns 0 if the file is missing or damaged: see Dir.ackedSeq for other sources.
func readAckedSeq(path string) (seq uint64, boot string, err error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, "", nil
	}
	if err != nil {
		return 0, "", err
	}

	digits, _, _ := strings.Cut(string(content), " ")
	seq, _ = strconv.ParseUint(digits, 10, 64) // the checksum covers it

	boot, isWhole := strings.CutPrefix(string(content), ackedText(seq))
	if !isWhole {
		return 0, "", nil
	}
	return seq, boot, nil
}
