package backup

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server/archive"
)

const (
	// stateEntry is the first entry of stream.tar.s2. Each message is a further one, and an empty entry is the last.
	stateEntry = "state.json"
	// entryBytesMax is the largest message that a NATS server can take.
	entryBytesMax = 64 << 20
)

// state is what a stream holds, with the names of NATS.
type state struct {
	Messages uint64 `json:"messages"`
	Bytes    uint64 `json:"bytes"`
	FirstSeq uint64 `json:"first_seq"`
	LastSeq  uint64 `json:"last_seq"`
}

// message is a message of a stream. Its bytes are valid until the next one is read.
type message struct {
	seq          uint64
	subject      string
	header, body []byte
}

// readMessages reads stream.tar.s2 to its end, and calls visit for each message.
func readMessages(from io.Reader, visit func(state, message) error) (all state, err error) {
	entries := archive.NewReader(s2.NewReader(from))
	var content []byte
	for first := true; ; first = false {
		entry, err := entries.Next()
		if err == nil && entry.HeaderSize+entry.PayloadSize > entryBytesMax {
			err = archive.ErrInvalidArchive
		}
		if err == nil {
			size := int(entry.HeaderSize + entry.PayloadSize)
			content = slices.Grow(content[:0], size)[:size]
			_, err = io.ReadFull(entries, content)
		}
		switch {
		case errors.Is(err, archive.ErrInvalidArchive) && first:
			return all, errors.New("its messages have an unknown form: upgrade all nodes, which then read an external NATS before 2.15, too")
		case err != nil:
			return all, fmt.Errorf("its messages cannot be read to their end: %w", err)
		case first:
			err = json.Unmarshal(content, &all)
		case entry.Sequence == 0:
			return all, nil
		default:
			err = visit(all, message{seq: entry.Sequence, subject: entry.Name, header: content[:entry.HeaderSize], body: content[entry.HeaderSize:]})
		}
		if err != nil {
			return all, err
		}
	}
}
