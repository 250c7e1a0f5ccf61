package jetstream

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"testing"
	"testing/iotest"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestASavedStreamIsCheckedRemovedAndRestored(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	ctx := t.Context()
	l := create(t, startFast(t, t.TempDir()), quick())
	body := make([]byte, 2*chunkBytes)
	rand.Read(body)
	if err := l.Append(ctx, "n1", 0, "first", body); err != nil {
		t.Fatal(err)
	}

	var file bytes.Buffer
	saved, err := SaveWithChecksum(ctx, l.nc, l.stream, &file)
	backup := func() io.Reader { return bytes.NewReader(file.Bytes()) }
	if err := errors.Join(err, saved.Check(backup())); err != nil {
		t.Fatal(err)
	}

	damaged := bytes.Clone(file.Bytes())
	damaged[len(damaged)/2] ^= 1
	if err := saved.Check(bytes.NewReader(damaged)); !errors.Is(err, ErrNotAsSaved) {
		t.Errorf("a flipped bit: got %v, want ErrNotAsSaved", err)
	}
	if err := Restore(ctx, l.nc, saved, backup()); err == nil {
		t.Error("Restore replaced a stream, want an error")
	}

	for range 2 {
		if err := Remove(ctx, l.nc, l.stream); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := SaveWithChecksum(ctx, l.nc, l.stream, io.Discard); !errors.Is(err, ErrNoStream) {
		t.Errorf("the backup of a removed stream: got %v, want ErrNoStream", err)
	}

	if err := Restore(ctx, l.nc, saved.Marked("for a test"), backup()); err != nil {
		t.Fatal(err)
	}
	restored, err := Open(ctx, l.nc, l.cfg)
	if err != nil {
		t.Fatal(err)
	}
	if m, err := restored.Get(ctx, 1); err != nil || !bytes.Equal(m.Body, body) {
		t.Errorf("the restored message differs: %v", err)
	}
	if again, err := SaveWithChecksum(ctx, l.nc, l.stream, io.Discard); again.Config.Metadata[identityKey] != "for a test" {
		t.Errorf("the restored stream has the metadata %v, %v, want the mark", again.Config.Metadata, err)
	}

	for name, from := range map[string]io.Reader{"short": io.LimitReader(backup(), 1000), "unreadable": iotest.ErrReader(io.ErrClosedPipe)} {
		if err := Restore(ctx, connect(t, startFast(t, t.TempDir())), saved, from); err == nil {
			t.Errorf("Restore accepted the %s backup", name)
		}
	}
}
