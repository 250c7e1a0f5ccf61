package backup_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/filestream"
	"github.com/belfryhq/belfry/testing/wait"
)

func (s *streams) createFiles(prefix string) *filestream.Stream {
	s.t.Helper()
	files := filestream.New(s.js, prefix)
	if err := files.Create(wait.Context(s.t)); err != nil {
		s.t.Fatal(err)
	}
	return files
}

func putFile(t *testing.T, files *filestream.Stream, count int) (chunks []filestream.Chunk) {
	t.Helper()
	for n := range count {
		chunk := filestream.Chunk{File: eventlog.FileID("run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE", "a", ""), Index: n, Data: make([]byte, smallBatch/2), Work: "work"}
		_, _ = rand.Read(chunk.Data)

		if err := files.Put(wait.Context(t), chunk); err != nil {
			t.Fatal(err)
		}
		chunks = append(chunks, chunk)
	}
	return chunks
}

func (s *streams) sender() *backup.Sender {
	sender := backup.NewSender(backup.SenderConfig{Node: s.nc, Callers: s.nc, Prefix: "belfry", Logger: slog.New(slog.DiscardHandler)})
	sender.SetBatchBytes(smallBatch)
	s.t.Cleanup(sender.Stop)
	return sender
}

// 0.5.0 restores formats 1 and 2, and refuses 3.
func TestOnlyABackupWithFilesHasTheNewFormat(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	wantFormat := func(want int) {
		t.Helper()
		written, err := backup.Write(wait.Context(t), backup.Config{Source: s.sender().Save, Prefix: "belfry"}, io.Discard, t.TempDir())
		if err != nil || written.Format != want {
			t.Errorf("the format is %d, want %d: %v", written.Format, want, err)
		}
	}

	wantFormat(1)
	files := s.createFiles("belfry")
	wantFormat(1)
	putFile(t, files, 1)
	wantFormat(3)
}

func TestFilesDoNotExpireBetweenTheStreamsOfABackup(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	putFile(t, s.createFiles("belfry"), 1)

	must[api.SavedStream](t)(s.sender().Save(wait.Context(t), api.BackupEvents, io.Discard))

	if err := backup.CheckIdle(wait.Context(t), s.nc, "belfry"); !errors.Is(err, backup.ErrRunning) {
		t.Errorf("got %v, want %v", err, backup.ErrRunning)
	}
}

func TestAFinishedBackupDelaysNoErasure(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	putFile(t, s.createFiles("belfry"), 1)
	sender := s.sender()
	sender.SetFilesReserved(time.Hour)

	must[backup.Written](t)(backup.Write(wait.Context(t), backup.Config{Source: sender.Save, Prefix: "belfry"}, io.Discard, t.TempDir()))

	wait.Until(t, "no backup runs", func() bool { return backup.CheckIdle(wait.Context(t), s.nc, "belfry") == nil })
	if notes := sender.Notes(); notes != nil {
		t.Errorf("got the notes %q, want none", notes)
	}
}

func TestABackupWithoutFilesIsNotedUntilAnyNodeSendsThem(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	putFile(t, s.createFiles("belfry"), 1)
	sender := s.sender()
	sender.SetFilesReserved(time.Millisecond)

	must[api.SavedStream](t)(sender.Save(wait.Context(t), api.BackupEvents, io.Discard))
	wait.Until(t, "the note appears", func() bool { return len(sender.Notes()) == 1 })

	must[api.SavedStream](t)(s.sender().Save(wait.Context(t), api.BackupFiles, io.Discard))
	wait.Until(t, "the note goes", func() bool { return sender.Notes() == nil })
}

// atFirstWrite discards what it gets, and calls a function once.
type atFirstWrite struct {
	call   func() error
	called bool
}

func (w *atFirstWrite) Write(p []byte) (int, error) {
	if w.called {
		return len(p), nil
	}
	w.called = true
	return len(p), w.call()
}

func TestAFileThatMovesDuringABackupIsRestoredWhole(t *testing.T) {
	s := newStreams(t, "belfry", 3)
	files := s.createFiles("belfry")
	chunks := putFile(t, files, 40)

	source := func(ctx context.Context, kind string, to io.Writer) (api.SavedStream, error) {
		if kind == api.BackupFiles {
			to = io.MultiWriter(to, &atFirstWrite{call: func() error { return files.Rewrite(ctx, 1) }})
		}
		return s.sender().Save(ctx, kind, to)
	}
	var content bytes.Buffer
	must[backup.Written](t)(backup.Write(wait.Context(t), backup.Config{Source: source, Prefix: "belfry"}, &content, t.TempDir()))

	file := must[*backup.File](t)(backup.Read(&content, "the file"))
	defer file.Close()
	to := newStreams(t, "drill", 0)
	restored := to.createFiles("drill")

	for range 2 { // as after an interruption
		if err := file.Fill(wait.Context(t), to.nc, "drill", api.BackupFiles, func(uint64, uint64) {}); err != nil {
			t.Fatal(err)
		}
	}

	for _, want := range chunks {
		got, err := restored.Get(wait.Context(t), want.File, want.Index)
		if err != nil || !bytes.Equal(got.Data, want.Data) || got.Work != want.Work {
			t.Fatalf("chunk %d differs: %v", want.Index, err)
		}
	}
}
