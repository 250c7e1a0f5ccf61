package datadir

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/cluster/broker"
)

// If the stored output of runs is not readable, since another user has started Belfry, the start fails with the
// remedy and leaves the output in place.
func TestUnreadableOutputStaysInPlace(t *testing.T) {
	d := &Dir{Path: t.TempDir()}
	output := broker.StreamDir(d.Store(), wire.DefaultPrefix.LogsStream())
	settings := filepath.Join(output, "meta.inf")
	if err := os.MkdirAll(output, 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(settings, []byte("{}"), 0o000); err != nil {
		t.Fatal(err)
	}
	if os.Getuid() == 0 { // root may open every file, so this thread becomes another user for a moment
		for dir := output; strings.HasPrefix(dir, os.TempDir()+"/"); dir = filepath.Dir(dir) {
			if err := os.Chmod(dir, 0o777); err != nil {
				t.Fatal(err)
			}
		}
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		if _, err := unix.SetfsuidRetUid(65534); err != nil {
			t.Fatal(err)
		}
		defer unix.SetfsuidRetUid(0) // the old one is always allowed
	}
	err := d.CheckCopy(slog.New(slog.DiscardHandler))
	if err == nil || !strings.Contains(err.Error(), settings) || !strings.Contains(err.Error(), "chown -R") {
		t.Errorf("got error %v, want one that names %s and a chown", err, settings)
	}
	if _, err := os.Stat(settings); err != nil {
		t.Errorf("the output is no longer in its place: %v", err)
	}
}
