package blocks

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
)

func clearedCommit(t *testing.T, mark uint64, done bool) []byte {
	t.Helper()
	encoded, err := eventlog.Encode(&eventlog.Event{
		ID: "e", Source: "/belfry/n1", Entity: eventlog.EntityHistory, Subject: "cut", Revision: 1, Partition: -1, Time: 1, Actor: "system", Cause: "c",
		Data: &eventlog.HistoryCleared{FirstSeq: mark, Done: done},
	})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Appendf(nil, "[%s0}]", encoded)
}

// cutStream returns a stream whose last message is a commit, and that is purged before a sequence.
func cutStream(t *testing.T, compression jetstream.StoreCompression, commit []byte, before uint64) string {
	t.Helper()
	dir := createStream(t, compression)
	withServer(t, dir, func(js jetstream.JetStream, s jetstream.Stream) error {
		_, err := js.Publish(t.Context(), "events.n1", commit)
		return errors.Join(err, s.Purge(t.Context(), jetstream.WithPurgeSequence(before)))
	})
	return dir
}

func TestOnlyAClearedCutExplainsAMissingBeginning(t *testing.T) {
	const mark = perBlock + 3
	for name, test := range map[string]struct {
		commit []byte
		before uint64
		lost   bool
	}{
		"purged up to the mark":   {clearedCommit(t, mark, true), mark, false},
		"the mark's file is gone": {clearedCommit(t, mark, true), 2*perBlock + 1, true},
		"not yet cleared":         {clearedCommit(t, mark, false), mark, true},
	} {
		dir := cutStream(t, jetstream.S2Compression, test.commit, test.before)
		found, err := Check(t.Context(), dir)
		if err != nil || found.Fault != nil || found.LostBeginning() != test.lost {
			t.Errorf("%s: got %v, %v and a lost beginning: %t", name, err, found.Fault, found.LostBeginning())
		}
		if !test.lost && found.First[0] != 'a'+mark-1 {
			t.Errorf("%s: the first message is %.1q, want that of the mark", name, found.First)
		}
		if _, err := Message(dir, 1); !errors.Is(err, ErrPurged) {
			t.Errorf("%s: message 1 has the error %v, want %v", name, err, ErrPurged)
		}
		_, ofReplica := ReadReplica(t.Context(), dir, "")
		ofBackup := Log(t.Context(), dir, func(Stored) error { return nil })
		if (ofReplica != nil) != test.lost || (ofBackup != nil) != test.lost {
			t.Errorf("%s: a member finds %v and a backup %v, want errors: %t", name, ofReplica, ofBackup, test.lost)
		}
	}
}

func TestTheIndexOfACutStreamIsThatOfTheServer(t *testing.T) {
	for _, mark := range []uint64{4, perBlock + 1, perBlock + 3} {
		dir := cutStream(t, jetstream.S2Compression, clearedCommit(t, mark, true), mark)
		want := readIndex(t, dir)
		if mark > perBlock { // the server corrects the first block of a subject only when it needs that
			want = bytes.Replace(want, fmt.Appendf(nil, "events.n1%c\x01", messages+2-mark), fmt.Appendf(nil, "events.n1%c\x02", messages+2-mark), 1)
		}
		remove("msgs/index.db")(t, dir)
		if got := writeIndex(t, dir); len(got) != len(want) || !bytes.Equal(got[:len(got)-hashSize], want[:len(want)-hashSize]) {
			t.Errorf("cut at %d: got the index\n%x, want\n%x", mark, got, want)
		}
	}
}

// A block may begin with tombstones, or have nothing else. They name older sequences.
func TestMessageSkipsTombstones(t *testing.T) {
	dir := createStream(t, jetstream.NoCompression)
	record := make([]byte, headSize+hashSize)
	binary.LittleEndian.PutUint64(record[4:], 2|tombstone)
	if err := os.WriteFile(filepath.Join(dir, "msgs", "4.blk"), record, 0o600); err != nil {
		t.Fatal(err)
	}
	checkMessages(t, dir)
}
