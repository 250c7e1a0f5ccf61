package blocks

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/minio/highwayhash"
)

// readersMax bounds how many blocks are read at once. Each reader takes up to 20 MB of memory.
const readersMax = 8

// Report is what Check found in a stream's files.
type Report struct {
	// FirstSeq and LastSeq are of the messages that can be read one after the
	// other, up to the first fault; both are 0 if there are none.
	FirstSeq, LastSeq uint64
	// Cleared is the mark of the last cut that is complete. It is 0 without one, and while the files begin at sequence 1.
	Cleared uint64
	// First is the content of the message of FirstSeq, without its headers; after a cut, that of Cleared.
	First []byte
	// Last is that of the message of LastSeq.
	Last []byte
	// Fault is the first one; nil if there is none.
	Fault *Fault
	// Index lets a server open the stream without reading it again.
	Index Index
}

// Fault is a place at which a stream's files cannot be read on.
type Fault struct {
	// File is the path of the file.
	File string
	// Offset is where in it, in bytes; 0 if it is about the file as a whole.
	Offset int64
	// FromSeq is the first sequence that is missing; 0 if the fault is in the
	// stream's settings.
	FromSeq uint64
	// Last says that no readable message follows. A write that was interrupted
	// looks like that, and so does damage to the last message. The last acknowledged
	// sequence distinguishes them.
	Last bool
	// Err is the reason. It is fs.ErrPermission if this user may not read or write
	// the file, and fs.ErrNotExist if the file is missing.
	Err error
}

// Error says which file is faulty, and why.
func (f *Fault) Error() string {
	if f.Offset == 0 {
		return fmt.Sprintf("%s: %v", f.File, f.Err)
	}
	return fmt.Sprintf("%s: %v at byte %d", f.File, f.Err, f.Offset)
}

// Unwrap returns the reason.
func (f *Fault) Unwrap() error { return f.Err }

// Check reads all files of the stream in dir and compares each record with its
// checksum. The stream's name is dir's last element. No server may run on dir.
// Its own errors are ctx's, and fs.ErrNotExist if there is no dir; whatever is
// wrong with the files is in the report. It changes no file, and reads some GB a second from memory.
func Check(ctx context.Context, dir string) (Report, error) {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return Report{}, err
	}
	if fault := CheckSettings(dir); fault != nil {
		return Report{Fault: fault}, nil
	}
	return readMessages(ctx, dir, true)
}

// readMessages is Check without the stream's settings. A server does not need those of a Raft log, which has no cuts either.
func readMessages(ctx context.Context, dir string, findCuts bool) (Report, error) {
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return Report{}, err
	}
	folder := messagesOf(dir)
	numbers, fault := list(folder)
	if fault != nil {
		return Report{Fault: fault}, nil
	}
	if findCuts && len(numbers) > 0 {
		first, _ := firstOf(filepath.Join(folder, blockName(numbers[0]))) // readBlock finds the same fault
		findCuts = first != 1
	}
	found := make([]block, len(numbers))
	var readers sync.WaitGroup
	next := make(chan int)
	for range min(runtime.GOMAXPROCS(0), readersMax, len(numbers)) {
		readers.Go(func() {
			var l loader
			for i := range next {
				found[i] = readBlock(dir, folder, numbers[i], 0, findCuts, &l)
			}
		})
	}
	for i := range numbers {
		if ctx.Err() != nil {
			break
		}
		next <- i
	}
	close(next)
	readers.Wait()
	if ctx.Err() != nil {
		return Report{}, context.Cause(ctx)
	}
	report := join(found)
	report.First = report.body(dir, found, max(report.FirstSeq, report.Cleared))
	report.Last = report.body(dir, found, report.LastSeq)
	report.Index = indexOf(dir, found, report)
	return report, nil
}

// body reads a message again, and notes a fault if that fails. If each block kept its first and last message, they would take
// an eighth of the stream's size.
func (r *Report) body(dir string, all []block, seq uint64) []byte {
	if seq == 0 {
		return nil
	}
	b := all[slices.IndexFunc(all, func(b block) bool { return b.last >= seq })]
	body, err := messageIn(dir, filepath.Dir(b.file), b.number, seq)
	if err != nil {
		r.Fault = &Fault{File: b.file, FromSeq: seq, Err: err}
	}
	return body
}

// messagesOf returns the folder with the messages of the stream in dir. A purge writes what is left into a new folder,
// which then replaces the old one. If the server was killed in between, it finishes that at its next start.
func messagesOf(dir string) string {
	purged := filepath.Join(dir, "__new_msgs__")
	if left, fault := list(purged); fault == nil && len(left) > 0 {
		return purged
	}
	return filepath.Join(dir, "msgs")
}

// list returns the numbers of the blocks, in order.
func list(dir string) ([]int, *Fault) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, &Fault{File: dir, FromSeq: 1, Err: reason(err)}
	}
	var numbers []int
	for _, e := range entries {
		var n int
		if !strings.HasSuffix(e.Name(), ".blk") {
			continue
		}
		if _, err := fmt.Sscanf(e.Name(), "%d.blk", &n); err != nil {
			continue // nor does the server read it
		}
		if e.Name() != blockName(n) {
			return nil, &Fault{File: filepath.Join(dir, e.Name()), FromSeq: 1, Err: fmt.Errorf("the server would take the file for %s", blockName(n))}
		}
		numbers = append(numbers, n)
	}
	slices.Sort(numbers)
	return numbers, nil
}

func blockName(n int) string { return fmt.Sprintf("%d.blk", n) }

// block is what one file holds.
type block struct {
	number      int
	file        string
	size        int
	first, last uint64 // sequences without a gap; both are 0 without messages
	cleared     uint64
	summary     summary
	tombstones  []uint64 // the sequences of messages that are deleted, but may still be in a file
	fault       *Fault
}

// readBlock reads a block up to its first fault. It leaves out the messages before from.
func readBlock(dir, folder string, number int, from uint64, findCuts bool, l *loader) (b block) {
	b = block{number: number, file: filepath.Join(folder, blockName(number))}
	c, err := l.load(b.file)
	if err != nil {
		b.fault = &Fault{File: b.file, Err: err}
		return b
	}
	b.size = c.size
	fault := func(at int, err error) *Fault {
		if c.packed {
			return &Fault{File: b.file, Err: cmp.Or(c.damage, err)}
		}
		return &Fault{File: b.file, Offset: int64(at), Err: err}
	}
	hash := blockHash(dir, number)
	for at := 0; at < len(c.records); {
		r, err := readRecord(c.records[at:], hash)
		switch {
		case err != nil:
			b.fault = fault(at, err)
			b.fault.Last = !c.packed && at+nextRecord(c.records[at:], b.last, hash) == len(c.records)
			return b
		case r.Seq&tombstone != 0:
			b.tombstones = append(b.tombstones, r.Seq&^tombstone)
		case r.Seq&erased != 0:
			b.fault = fault(at, fmt.Errorf("the message of sequence %d was deleted", r.Seq&^erased))
			return b
		case r.Seq < from:
		case b.last != 0 && r.Seq != b.last+1:
			b.fault = fault(at, fmt.Errorf("sequence %d follows %d", r.Seq, b.last))
			return b
		default:
			b.first, b.last = cmp.Or(b.first, r.Seq), r.Seq
			b.summary.add(r)
			if findCuts {
				b.cleared = max(b.cleared, ClearedBy(r.Body))
			}
		}
		at += r.Size
		b.summary.lastSum = [hashSize]byte(c.records[at-hashSize : at])
	}
	if c.damage != nil {
		b.fault = fault(0, c.damage)
	}
	return b
}

// join puts the blocks together, up to the first fault.
func join(all []block) Report {
	var r Report
	for i, b := range all {
		switch {
		case b.first == 0 || r.LastSeq == 0 || b.first == r.LastSeq+1: // a server that removes blocks leaves gaps in their numbers
			r.FirstSeq, r.LastSeq = cmp.Or(r.FirstSeq, b.first), max(r.LastSeq, b.last)
			r.Cleared, r.Fault = max(r.Cleared, b.cleared), b.fault
		case b.number != all[i-1].number+1:
			missing := filepath.Join(filepath.Dir(b.file), blockName(all[i-1].number+1))
			r.Fault = &Fault{File: missing, Err: fs.ErrNotExist}
		default:
			r.Fault = &Fault{File: b.file, Err: fmt.Errorf("it begins with sequence %d, and the file before it ends with %d", b.first, r.LastSeq)}
		}
		if r.Fault != nil {
			r.Fault.FromSeq = r.LastSeq + 1
			r.Fault.Last = r.Fault.Last && !slices.ContainsFunc(all[i+1:], func(b block) bool { return b.size > 0 })
			return r
		}
	}
	return r
}

// read returns a file's content, in buf if there is room. It opens the file as the
// server will, to write.
func read(name string, buf []byte) ([]byte, error) {
	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return buf[:0], reason(err)
	}
	defer func() { _ = f.Close() }() // nothing was written
	info, err := f.Stat()
	if err != nil {
		return buf[:0], reason(err)
	}
	buf = slices.Grow(buf[:0], int(info.Size()))[:info.Size()]
	if _, err := io.ReadFull(f, buf); err != nil {
		return buf[:0], reason(err)
	}
	return buf, nil
}

// reason is a file's error without its path, which a Fault has already.
func reason(err error) error {
	if path := new(fs.PathError); errors.As(err, &path) {
		return path.Err
	}
	return err
}

// blockHash is the checksum of the records in a block.
func blockHash(dir string, number int) *highwayhash.Digest64 {
	return hashOf(fmt.Sprintf("%s-%d", filepath.Base(dir), number))
}

// hashOf is the checksum under the key that the server makes of a name.
func hashOf(name string) *highwayhash.Digest64 {
	key := sha256.Sum256([]byte(name))
	hash, err := highwayhash.NewDigest64(key[:])
	if err != nil {
		panic(err) // the key has the one length that is right
	}
	return hash
}
