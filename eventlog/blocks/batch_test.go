package blocks

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// readAll reads batches from a sequence on, and returns the last sequence.
func readAll(t *testing.T, dir string, seq uint64) (last uint64, err error) {
	t.Helper()
	for {
		batch, err := ReadBatch(dir, seq)
		if err != nil || len(batch.Messages) == 0 {
			return last, err
		}

		for _, m := range batch.Messages {
			if seq != 0 && m.Seq != seq || m.Body[0] != 'a'+byte(m.Seq-1) {
				t.Fatalf("got message %d with %.1q, want message %d", m.Seq, m.Body, seq)
			}
			last = m.Seq
			seq = last + 1
		}

		if want := 2 - int(last-1)/perBlock; batch.Later != want {
			t.Errorf("%d blocks follow message %d, want %d", batch.Later, last, want)
		}
	}
}

func TestReadBatchContinuesAtAnyMessage(t *testing.T) {
	for _, compression := range []jetstream.StoreCompression{jetstream.NoCompression, jetstream.S2Compression} {
		dir := createStream(t, compression)
		for seq := range uint64(messages + 1) {
			if last, err := readAll(t, dir, seq); last != messages || err != nil {
				t.Errorf("%s, from %d: the batches end at %d with %v, want %d", compression, seq, last, err, messages)
			}
		}
	}
}

func TestReadBatchSkipsNoMessage(t *testing.T) {
	intact := createStream(t, jetstream.NoCompression)
	cutShort := func(b []byte) []byte { return b[:len(b)-3] }

	for _, c := range []struct {
		name          string
		change        func(*testing.T, string)
		from, last    uint64
		fault, purged bool
	}{
		{name: "a record is being written", change: change("msgs/3.blk", cutShort), last: messages - 1},
		{name: "a block is damaged", change: change("msgs/1.blk", cutShort), last: perBlock - 1, fault: true},
		{name: "a block is missing", change: remove("msgs/2.blk"), last: perBlock, fault: true},
		{name: "the first block is purged", change: remove("msgs/1.blk"), last: messages},
		{name: "the wanted message is purged", change: remove("msgs/1.blk"), from: perBlock, purged: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := copyStream(t, intact)
			c.change(t, dir)

			var last uint64
			batch, err := ReadBatch(dir, c.from)
			for err == nil && len(batch.Messages) > 0 {
				last = batch.Messages[len(batch.Messages)-1].Seq
				batch, err = ReadBatch(dir, last+1)
			}

			_, fault := errors.AsType[*Fault](err)
			if last != c.last || fault != c.fault || errors.Is(err, ErrPurged) != c.purged {
				t.Errorf("the batches of %s end at %d with %v, want %d", filepath.Base(dir), last, err, c.last)
			}
		})
	}
}
