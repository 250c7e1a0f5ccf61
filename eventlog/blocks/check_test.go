package blocks

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/testing/natstest"
)

// The stream of these tests has two full blocks and one that is half full.
const (
	perBlock = 10 // messages in a full block
	messages = 2*perBlock + perBlock/2
	bodySize = blockSize/perBlock - 100
	// The server uses the smallest block size, since the stream may hold only four blocks.
	blockSize = server.FileStoreMinBlkSize
)

// createStream lets a real server write a stream, stops the server, and returns the stream's folder. The server
// compresses full blocks, if at all.
func createStream(t *testing.T, compression jetstream.StoreCompression) string {
	t.Helper()
	store := t.TempDir()
	s := natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: store})
	defer natstest.Stop(s)
	publish(t, s, compression, messages)
	dir := streamDir(store)
	if compression != jetstream.NoCompression {
		waitPacked(t, dir, 1)
		waitPacked(t, dir, 2)
	}
	return dir
}

func streamDir(store string) string {
	return filepath.Join(store, "jetstream", "$G", "streams", "EVENTS")
}

// publish creates the stream and stores messages in it.
func publish(t *testing.T, s *server.Server, compression jetstream.StoreCompression, messages int) {
	t.Helper()
	js := natstest.JetStream(t, natstest.Connect(t, s))
	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "EVENTS", Subjects: []string{"events.*"}, MaxBytes: 4*blockSize - 4, Compression: compression,
	}); err != nil {
		t.Fatal(err)
	}
	for n := range messages {
		body := bytes.Repeat([]byte{'a' + byte(n)}, bodySize)
		m := &nats.Msg{Subject: "events.n1", Header: nats.Header{"Id": {fmt.Sprint(n)}}, Data: body}
		if n%2 == 1 {
			m.Header = nil
		}
		if _, err := js.PublishMsg(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
}

// copyStream copies a stream's folder, under the same name.
func copyStream(t *testing.T, dir string) string {
	t.Helper()
	to := filepath.Join(t.TempDir(), filepath.Base(dir))
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}

// edit replaces a file's content.
func edit(t *testing.T, file string, change func([]byte) []byte) {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, change(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// flip changes one bit of a file. part is the place: 0 is the first byte, 1 the last one.
func flip(part float64) func([]byte) []byte {
	return func(b []byte) []byte {
		b[int(float64(len(b)-1)*part)] ^= 1
		return b
	}
}

// Check finds each kind of damage. It names the file and the first sequence that cannot be read.
func TestCheckFindsDamage(t *testing.T) {
	intact := createStream(t, jetstream.NoCompression)
	for _, test := range []damaged{
		{name: "no damage", damage: func(*testing.T, string) {}},
		{name: "a missing index", damage: remove("msgs/index.db")},
		{name: "an additional file", damage: func(t *testing.T, dir string) {
			if err := os.WriteFile(filepath.Join(dir, "msgs", "1.blk.bak"), []byte("x"), 0o600); err != nil {
				t.Fatal(err)
			}
		}},
		{name: "a flipped bit in the first block", damage: change("msgs/1.blk", flip(0.55)), file: "msgs/1.blk", from: 6},
		{name: "a flipped bit in the first byte of a block", damage: change("msgs/2.blk", flip(0)), file: "msgs/2.blk", from: perBlock + 1},
		{name: "a flipped bit in the last byte of a block that is not the last one", damage: change("msgs/2.blk", flip(1)), file: "msgs/2.blk", from: 2 * perBlock},
		{name: "a flipped bit in the first byte of the last block", damage: change("msgs/3.blk", flip(0)), file: "msgs/3.blk", from: 2*perBlock + 1},
		{name: "a flipped bit in the last byte of the stream", damage: change("msgs/3.blk", flip(1)), file: "msgs/3.blk", from: messages, last: true},
		{name: "a partly written last message", damage: change("msgs/3.blk", func(b []byte) []byte { return b[:len(b)-500] }), file: "msgs/3.blk", from: messages, last: true},
		{name: "zeros after the last message", damage: change("msgs/3.blk", func(b []byte) []byte { return append(b, make([]byte, 5000)...) }), file: "msgs/3.blk", from: messages + 1, last: true},
		{name: "a flipped bit in the length of the headers", damage: change("msgs/1.blk", func(b []byte) []byte { b[22+len("events.n1")] ^= 1; return b }), file: "msgs/1.blk", from: 1},
		{name: "a missing block", damage: remove("msgs/2.blk"), file: "msgs/2.blk", from: perBlock + 1},
		{name: "a missing number before an empty block", damage: func(t *testing.T, dir string) {
			if err := os.WriteFile(filepath.Join(dir, "msgs", "5.blk"), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}},
		{name: "a purge that has just begun", damage: mkdir("__new_msgs__")},
		{name: "a purge that had only to remove the old folder", damage: func(t *testing.T, dir string) {
			mkdir("__new_msgs__")(t, dir)
			rename("msgs/3.blk", "__new_msgs__/3.blk")(t, dir)
		}, first: 2*perBlock + 1},
		{name: "a purge that had only to rename the new folder", damage: func(t *testing.T, dir string) {
			mkdir("__new_msgs__")(t, dir)
			rename("msgs/3.blk", "__new_msgs__/3.blk")(t, dir)
			rename("msgs", "__msgs__")(t, dir)
		}, first: 2*perBlock + 1},
		{name: "a missing first block, as after a purge", damage: remove("msgs/1.blk"), first: perBlock + 1},
		{name: "an empty block", damage: change("msgs/2.blk", func([]byte) []byte { return nil }), file: "msgs/3.blk", from: perBlock + 1},
		{name: "a block twice", damage: twice("msgs/1.blk", "msgs/4.blk"), file: "msgs/4.blk", from: messages + 1, last: true},
		{name: "a block twice with the same number", damage: twice("msgs/1.blk", "msgs/01.blk"), file: "msgs/01.blk", from: 1},
		{name: "a flipped bit in the settings", damage: change("meta.inf", flip(0.5)), file: "meta.inf"},
		{name: "a flipped bit in the checksum of the settings", damage: change("meta.sum", flip(0.5)), file: "meta.inf"},
		{name: "no checksum of the settings", damage: remove("meta.sum"), file: "meta.sum"},
		{name: "no messages", damage: func(t *testing.T, dir string) {
			if err := os.RemoveAll(filepath.Join(dir, "msgs")); err != nil {
				t.Fatal(err)
			}
		}, file: "msgs", from: 1},
	} {
		t.Run(test.name, func(t *testing.T) { test.check(t, intact) })
	}
}

// damaged is a stream with damage, and the fault that Check must report.
type damaged struct {
	name   string
	damage func(t *testing.T, dir string)
	file   string // of the fault; "" if there must be none
	from   uint64
	last   bool
	first  uint64 // the first sequence of a stream without a fault; 0 means 1
}

func (test damaged) check(t *testing.T, intact string) {
	t.Helper()
	dir := copyStream(t, intact)
	test.damage(t, dir)
	r, err := Check(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	if test.file == "" {
		if first := max(test.first, 1); r.Fault != nil || r.FirstSeq != first || r.LastSeq != messages {
			t.Errorf("got %+v, want sequences %d to %d", r, first, messages)
		}
		if want := string('a' + byte(r.FirstSeq-1)); len(r.First) != bodySize || string(r.First[:1]) != want || string(r.First[bodySize-1:]) != want {
			t.Errorf("the first message has %d bytes and begins with %.10q, want %d times %s", len(r.First), r.First, bodySize, want)
		}
		return
	}
	if r.Fault == nil || r.Fault.File != filepath.Join(dir, test.file) || r.Fault.FromSeq != test.from || r.Fault.Last != test.last {
		t.Fatalf("got %+v, want %s from sequence %d on, last %t", r.Fault, test.file, test.from, test.last)
	}
	if test.from > 0 && r.LastSeq != test.from-1 {
		t.Errorf("the last readable sequence is %d, want %d", r.LastSeq, test.from-1)
	}
	if !strings.HasPrefix(r.Fault.Error(), r.Fault.File+": ") {
		t.Errorf("the error does not name the file: %v", r.Fault)
	}
}

// change edits a file of the stream.
func change(file string, how func([]byte) []byte) func(*testing.T, string) {
	return func(t *testing.T, dir string) { edit(t, filepath.Join(dir, file), how) }
}

// remove deletes a file of the stream.
func remove(file string) func(*testing.T, string) {
	return func(t *testing.T, dir string) {
		if err := os.Remove(filepath.Join(dir, file)); err != nil {
			t.Fatal(err)
		}
	}
}

// mkdir makes a folder in that of the stream.
func mkdir(name string) func(*testing.T, string) {
	return func(t *testing.T, dir string) {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

// rename moves a file of the stream.
func rename(from, to string) func(*testing.T, string) {
	return func(t *testing.T, dir string) {
		if err := os.Rename(filepath.Join(dir, from), filepath.Join(dir, to)); err != nil {
			t.Fatal(err)
		}
	}
}

// twice copies a file of the stream.
func twice(file, as string) func(*testing.T, string) {
	return func(t *testing.T, dir string) {
		content, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, as), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// Check fails if its context has ended, or if there is no stream.
func TestCheckFails(t *testing.T) {
	dir := createStream(t, jetstream.NoCompression)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Check(ctx, dir); !errors.Is(err, context.Canceled) {
		t.Errorf("with a canceled context: got %v, want %v", err, context.Canceled)
	}
	if _, err := Check(t.Context(), dir+"-missing"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a stream: got %v, want %v", err, fs.ErrNotExist)
	}
}

// The memory that a check takes does not grow with the messages.
func TestCheckKeepsNoMessages(t *testing.T) {
	const count, size = 256, 32 << 10
	dir := t.TempDir()
	mkdir("msgs")(t, dir)
	record := make([]byte, size)
	binary.LittleEndian.PutUint32(record, size)
	for n := 1; n <= count; n++ { // each block has one message, without a subject
		binary.LittleEndian.PutUint64(record[4:], uint64(n))
		hash := blockHash(dir, n)
		_, _ = hash.Write(slices.Concat(record[4:20], record[headSize:size-hashSize]))
		binary.LittleEndian.PutUint64(record[size-hashSize:], hash.Sum64())
		if err := os.WriteFile(filepath.Join(dir, "msgs", blockName(n)), record, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r, err := readMessages(t.Context(), dir, false)
	runtime.ReadMemStats(&after)
	if err != nil || r.Fault != nil || r.LastSeq != count {
		t.Fatalf("got %d messages, and then %v, %v; want %d", r.LastSeq, r.Fault, err, count)
	}
	if took := after.TotalAlloc - before.TotalAlloc; took > count*size/4 {
		t.Errorf("the check of %d bytes took %d bytes of memory, want at most a quarter", count*size, took)
	}
}

// BenchmarkCheck checks the stream in STREAM_DIR. After the first time, its files are in the cache.
func BenchmarkCheck(b *testing.B) {
	dir := os.Getenv("STREAM_DIR")
	if dir == "" {
		b.Skip("set STREAM_DIR to the folder of a stream")
	}
	for b.Loop() {
		r, err := Check(b.Context(), dir)
		if err != nil || r.Fault != nil {
			b.Fatal(r, err)
		}
		b.ReportMetric(float64(r.LastSeq), "messages")
	}
}
