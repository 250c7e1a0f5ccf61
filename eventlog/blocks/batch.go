package blocks

import (
	"cmp"
	"fmt"
	"io/fs"
	"path/filepath"
	"sort"
)

// Batch is the messages of one block, from some sequence on and without a gap.
type Batch struct {
	// Messages belong to the caller. The list is empty if the files end before the sequence.
	Messages []Stored
	// Later is the number of blocks that follow.
	Later int
}

// ReadBatch reads the block of the stream in dir that has a sequence, from that message on. Sequence 0 is the first message
// of the files. A server may run on dir: a record that it is writing ends the batch. The error is ErrPurged if the files begin
// after the sequence, and otherwise a *Fault.
func ReadBatch(dir string, seq uint64) (Batch, error) {
	folder := messagesOf(dir)
	numbers, fault := list(folder)
	if fault != nil {
		return Batch{}, fault
	}

	// firstFrom is the first sequence in the blocks from i on; 0 if they have none. A block may have only tombstones.
	firstFrom := func(i int) (first uint64) {
		for ; first == 0 && fault == nil && i < len(numbers); i++ {
			file := filepath.Join(folder, blockName(numbers[i]))

			var err error
			if first, err = firstOf(file); err != nil {
				fault = &Fault{File: file, Err: err}
			}
		}
		return first
	}

	seq = cmp.Or(seq, firstFrom(0))
	next := sort.Search(len(numbers), func(i int) bool {
		first := firstFrom(i)
		return first == 0 || first > seq
	})
	following := firstFrom(next)

	switch {
	case fault != nil:
		return Batch{}, fault
	case next == 0 && following == 0:
		return Batch{}, nil
	case next == 0:
		return Batch{}, ErrPurged
	}

	messages, err := messagesFrom(dir, folder, numbers[next-1], seq)
	if len(messages) == 0 && following != 0 {
		missing := fmt.Errorf("sequence %d is missing: %w", seq, fs.ErrNotExist)
		err = cmp.Or(err, missing)
		return Batch{}, &Fault{File: filepath.Join(folder, blockName(numbers[next-1])), FromSeq: seq, Err: err}
	}
	return Batch{Messages: messages, Later: len(numbers) - next}, nil
}

// messagesFrom returns the messages of a block from a sequence on, up to the first gap. The error says why the block could
// not be read to its end.
func messagesFrom(dir, folder string, number int, seq uint64) (messages []Stored, err error) {
	c, err := new(loader).load(filepath.Join(folder, blockName(number)))
	if err != nil {
		return nil, err
	}

	hash := blockHash(dir, number)
	for len(c.records) > 0 {
		r, err := readRecord(c.records, hash)
		if err != nil {
			return messages, cmp.Or(c.damage, err)
		}

		c.records = c.records[r.Size:]
		if r.Seq == seq {
			messages = append(messages, r)
			seq++
		}
	}
	return messages, c.damage
}
