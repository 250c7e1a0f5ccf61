package cluster

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/testing/wait"
)

// Disk is a small ext4 file system on a loop device. It can be filled, and its power can be
// cut. It needs Linux and root.
type Disk struct {
	image string
	Dir   string // where it is mounted
}

// NewDisk makes a disk, which is removed when the test ends. It returns an error if this machine cannot mount one.
func NewDisk(t testing.TB, megabytes int64) (*Disk, error) {
	t.Helper()
	if os.Getuid() != 0 {
		return nil, fmt.Errorf("mounting a file system needs root")
	}
	d := &Disk{image: filepath.Join(t.TempDir(), "disk"), Dir: t.TempDir()}
	image, err := os.Create(d.image)
	if err != nil {
		return nil, err
	}
	err = image.Truncate(megabytes << 20)
	if closed := image.Close(); err == nil {
		err = closed
	}
	if err != nil {
		return nil, err
	}
	if out, err := exec.Command("mkfs.ext4", "-q", "-F", "-m", "0", d.image).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("mkfs.ext4: %w: %s", err, out)
	}
	if err := d.mount(); err != nil {
		return nil, err
	}
	d.cleanUp(t)
	return d, nil
}

// cleanUp removes the disk when the test ends. It also handles signals, after which the
// cleanups of tests do not run and the mount would stay.
func (d *Disk) cleanUp(t testing.TB) {
	t.Helper()
	signals, over := make(chan os.Signal, 1), make(chan struct{})
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM)
	go func() {
		select {
		case s := <-signals:
			for _, pid := range Children(os.Getpid()) {
				_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
			}
			d.unmount()
			fmt.Fprintf(os.Stderr, "ended by a signal (%s), %s is unmounted\n", s, d.Dir)
			os.Exit(1)
		case <-over:
		}
	}()
	t.Cleanup(func() {
		signal.Stop(signals)
		close(over)
		d.unmount()
	})
}

// unmount works while processes still use the disk. The system frees the loop device later.
func (d *Disk) unmount() { _ = exec.Command("umount", "--lazy", d.Dir).Run() }

// mount mounts the disk with a loop device of its own. A Python process of another test may have been started while the
// disk was mounted before, and still has it in its mount namespace. Then "mount -o loop" would use the old device, without power.
func (d *Disk) mount() error {
	device, err := exec.Command("losetup", "--find", "--show", d.image).Output()
	if err != nil {
		return fmt.Errorf("losetup: %w", err)
	}
	loop := strings.TrimSpace(string(device))
	defer func() { _ = exec.Command("losetup", "--detach", loop).Run() }() // once it is unmounted
	if out, err := exec.Command("mount", loop, d.Dir).CombinedOutput(); err != nil {
		return fmt.Errorf("mount: %w: %s", err, out)
	}
	return nil
}

// EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: nothing more reaches the disk, not even
// the journal in memory.
const (
	shutdown    = 0x8004587d
	shutdownNow = 2
)

// Cut cuts the power of processes and their disk, and mounts the disk again. It pauses the
// processes first, so that they send nothing after their last write.
func (d *Disk) Cut(all ...*Process) error {
	for _, p := range all {
		if err := syscall.Kill(p.Pid(), syscall.SIGSTOP); err != nil {
			return err
		}
	}
	for _, p := range all {
		if err := waitStopped(p.Pid()); err != nil {
			return err
		}
	}
	dir, err := os.Open(d.Dir)
	if err != nil {
		return err
	}
	err = unix.IoctlSetPointerInt(int(dir.Fd()), shutdown, shutdownNow)
	if closed := dir.Close(); err == nil {
		err = closed
	}
	for _, p := range all {
		p.Kill()
	}
	if err != nil {
		return err
	}
	return d.remount()
}

// waitStopped returns when all threads of a process are stopped.
func waitStopped(pid int) error {
	for end := time.Now().Add(wait.Timeout); time.Now().Before(end); {
		tasks, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		if err != nil || len(tasks) == 0 {
			return fmt.Errorf("threads of %d: %v, %w", pid, tasks, err)
		}
		if !slices.ContainsFunc(tasks, isRunning) {
			return nil
		}
		time.Sleep(time.Millisecond)
	}
	return fmt.Errorf("process %d still runs %s after SIGSTOP", pid, wait.Timeout)
}

// isRunning reports whether a thread is not stopped. A thread inside the kernel counts as stopped: it stops before it
// returns.
func isRunning(stat string) bool {
	raw, err := os.ReadFile(stat)
	_, rest, _ := strings.Cut(string(raw), ") ")
	return err == nil && !strings.HasPrefix(rest, "T") && !strings.HasPrefix(rest, "D")
}

// remount unmounts and mounts the disk, which drops everything that was only in memory.
func (d *Disk) remount() error {
	var out []byte
	var err error
	for range 100 { // processes that were killed may take a moment to be gone
		if out, err = exec.Command("umount", d.Dir).CombinedOutput(); err == nil {
			return d.mount()
		}
		time.Sleep(100 * time.Millisecond)
	}
	return fmt.Errorf("umount: %w: %s", err, out)
}

// Ballast is the path of the file that fills the disk.
func (d *Disk) Ballast() string { return filepath.Join(d.Dir, "ballast") }

// Fill fills the disk. It may be repeated.
func (d *Disk) Fill() error {
	f, err := os.OpenFile(d.Ballast(), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // nothing was written
	end, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	var fs syscall.Statfs_t
	if err := syscall.Statfs(d.Dir, &fs); err != nil {
		return err
	}
	// Others write at the same time, and the file system needs space itself: if a size does
	// not fit, half of it may.
	for size := int64(fs.Bfree) * fs.Bsize; size >= fs.Bsize; {
		switch err := syscall.Fallocate(int(f.Fd()), 0, end, size); err {
		case nil:
			end += size
		case syscall.ENOSPC:
			size /= 2
		default:
			return err
		}
	}
	return nil
}

// Free removes the ballast.
func (d *Disk) Free() error { return os.Remove(d.Ballast()) }
