package blocks

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/testing/natstest"
)

// Another release of the server may read its index in another way. Until this test passes again, Belfry writes no index.
func TestTheIndexIsForTheServerInUse(t *testing.T) {
	if server.VERSION != indexedServer {
		t.Errorf("go.mod has nats-server %s, and index.go is for %s: compare their filestore.go, and then change indexedServer", server.VERSION, indexedServer)
	}
}

// withServer runs a server on the stream in dir while use runs. The server writes its index when it stops.
func withServer(t *testing.T, dir string, use func(jetstream.JetStream, jetstream.Stream) error) {
	t.Helper()
	s := natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: filepath.Join(dir, "..", "..", "..", "..")})
	defer natstest.Stop(s)
	js := natstest.JetStream(t, natstest.Connect(t, s))
	stream, err := js.Stream(t.Context(), "EVENTS")
	if err == nil {
		err = use(js, stream)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// appendTo stores a short message on each subject.
func appendTo(t *testing.T, dir string, subjects ...string) {
	t.Helper()
	withServer(t, dir, func(js jetstream.JetStream, _ jetstream.Stream) error {
		for _, subject := range subjects {
			if _, err := js.Publish(t.Context(), subject, []byte(subject)); err != nil {
				return err
			}
		}
		return nil
	})
}

// readIndex returns nil if the stream has no index.
func readIndex(t *testing.T, dir string) []byte {
	t.Helper()
	index, err := os.ReadFile(filepath.Join(dir, "msgs", indexFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	return index
}

func checkedIndex(t *testing.T, dir string) Index {
	t.Helper()
	found, err := Check(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return found.Index
}

// writeIndex returns the index that the stream has after Check and Write.
func writeIndex(t *testing.T, dir string) []byte {
	t.Helper()
	if err := checkedIndex(t, dir).Write(); err != nil {
		t.Fatal(err)
	}
	return readIndex(t, dir)
}

// Write replaces a useless index with the one that the server writes for the same blocks, byte for byte.
func TestTheIndexIsThatOfTheServer(t *testing.T) {
	for _, compression := range []jetstream.StoreCompression{jetstream.NoCompression, jetstream.S2Compression} {
		intact := createStream(t, compression)
		stale := readIndex(t, intact)
		// The order of subjects in an index has no meaning. The server happens to write these in sorted order, too.
		appendTo(t, intact, "events.a", "events.n1", "events.z", "events.a")
		want := readIndex(t, intact)
		for name, damage := range map[string]func(*testing.T, string){
			"missing":        remove("msgs/index.db"),
			"stale":          change("msgs/index.db", func([]byte) []byte { return stale }),
			"empty":          change("msgs/index.db", func([]byte) []byte { return nil }),
			"changed":        change("msgs/index.db", flip(0.9)),
			"not yet in use": rename("msgs/index.db", "msgs/index.db.tmp"),
		} {
			t.Run(fmt.Sprint(compression, "/", name), func(t *testing.T) {
				dir := copyStream(t, intact)
				damage(t, dir)
				if got := writeIndex(t, dir); len(got) == 0 || !bytes.Equal(got, want) {
					t.Errorf("got the index\n%x, want\n%x", got, want)
				}
			})
		}
	}
}

// A server goes on with the index, also if a crash has left a compressed block as the newest one.
func TestAServerGoesOnWithTheIndex(t *testing.T) {
	dir := createStream(t, jetstream.S2Compression)
	remove("msgs/3.blk")(t, dir)
	remove("msgs/index.db")(t, dir)
	if writeIndex(t, dir) == nil {
		t.Fatal("the stream got no index")
	}
	if err := UnpackNewest(dir); err != nil {
		t.Fatal(err)
	}
	appendTo(t, dir, "events.n2")
	if r, err := Check(t.Context(), dir); err != nil || r.Fault != nil || r.LastSeq != 2*perBlock+1 || string(r.Last) != "events.n2" {
		t.Errorf("the stream ends with %.20q at %d, and then %v, %v; want the new message at %d", r.Last, r.LastSeq, r.Fault, err, 2*perBlock+1)
	}
}

// The server reads the blocks itself if it has more to do than to count their messages.
func TestOnlyAStreamThatHasOnlyGrownGetsAnIndex(t *testing.T) {
	for name, given := range map[string]func(*testing.T, string){
		"a cut last record":     change("msgs/3.blk", func(b []byte) []byte { return b[:len(b)-500] }),
		"a damaged block":       change("msgs/2.blk", flip(0.5)),
		"an empty newest block": change("msgs/3.blk", func([]byte) []byte { return nil }),
		"a missing first block": remove("msgs/1.blk"),
		"a deleted message": func(t *testing.T, dir string) {
			withServer(t, dir, func(_ jetstream.JetStream, s jetstream.Stream) error { return s.DeleteMsg(t.Context(), 2) })
		},
		"a purge": func(t *testing.T, dir string) {
			withServer(t, dir, func(_ jetstream.JetStream, s jetstream.Stream) error { return s.Purge(t.Context()) })
			appendTo(t, dir, "events.n1")
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := createStream(t, jetstream.NoCompression)
			given(t, dir)
			remove("msgs/index.db")(t, dir)
			if got := writeIndex(t, dir); got != nil {
				t.Errorf("got the index %x, want none", got)
			}
		})
	}
}

// If the newest block is lost, only the old index tells the server which sequences it has given out.
func TestAnIndexThatIsAheadOfTheBlocksStays(t *testing.T) {
	dir := createStream(t, jetstream.NoCompression)
	want := readIndex(t, dir)
	remove("msgs/3.blk")(t, dir)
	if got := writeIndex(t, dir); !bytes.Equal(got, want) {
		t.Errorf("got the index\n%x, want the old one\n%x", got, want)
	}
}

// If Write fails, the old index stays.
func TestAFailedWriteKeepsTheOldIndex(t *testing.T) {
	for name, obstacle := range map[string]func(*testing.T, string){
		"the newest block cannot be synced": remove("msgs/3.blk"),
		"the new file cannot be written":    mkdir("msgs/index.db.tmp"),
	} {
		t.Run(name, func(t *testing.T) {
			dir := createStream(t, jetstream.NoCompression)
			change("msgs/index.db", flip(0.5))(t, dir)
			want, index := readIndex(t, dir), checkedIndex(t, dir)
			obstacle(t, dir)
			if err, got := index.Write(), readIndex(t, dir); err == nil || !bytes.Equal(got, want) {
				t.Errorf("got %v and the index\n%x, want an error and\n%x", err, got, want)
			}
		})
	}
}
