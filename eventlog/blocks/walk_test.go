package blocks

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// One damaged message costs Salvage only that one. Log refuses the stream.
func TestAMessageInTheMiddleIsDamaged(t *testing.T) {
	dir := createStream(t, jetstream.NoCompression)
	edit(t, filepath.Join(dir, "msgs", "1.blk"), flip(0.3))
	read, skipped := 0, 0
	err := Salvage(t.Context(), dir, func(m Stored) error {
		read, skipped = read+1, skipped+m.Skipped
		return nil
	})
	if err != nil || read != messages-1 || skipped < bodySize {
		t.Errorf("Salvage reads %d messages and skips %d bytes, want %d and one message: %v", read, skipped, messages-1, err)
	}
	if _, damaged := errors.AsType[*Fault](Log(t.Context(), dir, func(Stored) error { return nil })); !damaged {
		t.Error("Log reads a stream with a gap")
	}
}
