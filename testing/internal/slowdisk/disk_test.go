package slowdisk_test

import (
	"errors"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/internal/slowdisk"
	"github.com/belfryhq/belfry/testing/wait"
)

// start runs a command on the disk, and returns a channel for its end.
func start(t *testing.T, disk *slowdisk.Disk, command ...string) <-chan error {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)

	err := disk.Start(cmd)
	if errors.Is(err, errors.ErrUnsupported) && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}

	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	return ended
}

func TestAllKindsOfSyncTakeTheDelay(t *testing.T) {
	const delay = 100 * time.Millisecond
	var disk slowdisk.Disk
	disk.SetDelay(delay)

	begun := time.Now()
	err := <-start(t, &disk, "sh", "-c", `sync "$0" && sync --data "$0" && dd of="$0/file" oflag=sync`, t.TempDir())

	if took := time.Since(begun); err != nil || took < 3*delay || disk.Syncs() != 3 {
		t.Errorf("the program ends with %v after %v and %d syncs, want success after at least %v and 3", err, took, disk.Syncs(), 3*delay)
	}
}

func TestAShorterDelayReleasesAWaitingSync(t *testing.T) {
	var disk slowdisk.Disk
	disk.SetDelay(time.Hour)
	ended := start(t, &disk, "sync", t.TempDir())
	wait.Until(t, "the fsync waits", func() bool { return disk.Syncs() == 1 })

	if err := exec.Command("sync", t.TempDir()).Run(); err != nil || disk.Syncs() != 1 {
		t.Errorf("a program on another disk ends with %v, and the slow disk has %d syncs, want success and 1", err, disk.Syncs())
	}

	disk.SetDelay(0)
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestTheRealSyncHappens(t *testing.T) {
	if err := <-start(t, new(slowdisk.Disk), "sync", "/dev/null"); err == nil {
		t.Error("the fsync of /dev/null succeeds, want the kernel's refusal")
	}
}
