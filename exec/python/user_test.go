package python_test

import (
	"bytes"
	"net"
	"os"
	osexec "os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// inOwnMounts calls f in a mount namespace of its own. It skips the test if this process may not make one.
func inOwnMounts(t *testing.T, f func()) {
	t.Helper()
	made := make(chan bool)
	go func() {
		defer close(made)
		runtime.LockOSThread() // without an end: the thread keeps its namespace, and ends with the goroutine
		if unix.Unshare(unix.CLONE_NEWNS) != nil || unix.Mount("none", "/", "", unix.MS_REC|unix.MS_PRIVATE, "") != nil {
			return
		}
		f()
		made <- true
	}()
	if !<-made {
		t.Skip("this process makes no mount namespace, so users of workers have no names")
	}
}

// whoAmI asks a program that Belfry does not know for the user of the run.
const whoAmI = `import subprocess, sys
code = "import grp, os, pwd; u = pwd.getpwuid(os.getuid()); print(u.pw_name, grp.getgrgid(os.getgid()).gr_name, u.pw_dir == os.environ['HOME'], pwd.getpwnam('root').pw_uid)"
return subprocess.run([sys.executable, "-c", code], check=True, capture_output=True, text=True).stdout`

// Programs such as ssh look up the user of a run, and end if it does not exist. The machine's own files do not change.
func TestProgramsKnowTheUserOfARun(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() != 0 {
		t.Skip("workers have no users of their own")
	}
	inOwnMounts(t, func() {})
	read := func() []byte {
		users, err := os.ReadFile("/etc/passwd")
		if err != nil {
			t.Fatal(err)
		}
		mounts, err := os.ReadFile("/proc/self/mountinfo")
		if err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(mounts, []byte(" /etc/passwd ")) {
			t.Error("the machine's /etc/passwd is covered")
		}
		return users
	}
	before := read()
	r := open(t, python.Config{})
	for _, level := range []python.Level{python.LevelRestricted, python.LevelIsolated} {
		if !offers(r, level) {
			continue
		}
		j := job(t, execute(whoAmI))
		j.Sandbox = string(level)
		var got string
		if completed(t, r, j, &got); got != "belfry belfry True 0\n" {
			t.Errorf("%s: got user, group, whether its home is the run's, and root's id: %q, want belfry", level, got)
		}
		if !bytes.Equal(read(), before) {
			t.Errorf("%s: the machine's /etc/passwd has changed", level)
		}
	}
}

// When somebody adds a user to the machine, warm workers lose the file that names theirs. So the next run gets another
// worker.
func TestTheUserOfARunOutlivesChangesOfTheMachinesUsers(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() != 0 {
		t.Skip("workers have no users of their own")
	}
	etc := t.TempDir()
	for _, name := range []string{"passwd", "group", "ld.so.cache"} {
		text, err := os.ReadFile("/etc/" + name)
		if err != nil && name != "ld.so.cache" {
			t.Skip(err)
		}
		if err := os.WriteFile(filepath.Join(etc, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	inOwnMounts(t, func() {
		if err := unix.Mount(etc, "/etc", "", unix.MS_BIND, ""); err != nil {
			t.Error(err)
			return
		}
		r, err := python.New(python.Config{Sandbox: python.LevelRestricted})
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = r.Close() }()
		for range 2 {
			if o := r.Run(t.Context(), &job(t, execute(whoAmI)).RunSpec, discardOutput); o.Kind != wire.Completed || string(o.Result) != `"belfry belfry True 0\n"` {
				t.Errorf("got outcome %s with %s, want user belfry: %+v", o.Kind, o.Result, o.Error)
			}
			// As useradd does it.
			if out, err := osexec.Command("sh", "-c", "cp /etc/passwd /etc/passwd+ && echo new:x:4242:4242::/:/bin/sh >> /etc/passwd+ && mv /etc/passwd+ /etc/passwd").CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
		}
	})
}

// Sockets of services have paths, which a network namespace does not cover. Isolated runs do not find them, but keep
// what the operator has opened.
func TestIsolatedRunsFindNoSockets(t *testing.T) {
	dir, err := os.MkdirTemp("", "sockets")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	given, link := filepath.Join(dir, "given"), filepath.Join(dir, "link")
	if err := os.Mkdir(given, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(given, "prices"), []byte("12"), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(given, link); err != nil {
		t.Fatal(err)
	}
	service, err := net.Listen("unix", filepath.Join(dir, "service"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = service.Close() })
	for path, mode := range map[string]os.FileMode{dir: 0o755, filepath.Join(dir, "service"): 0o777} {
		if err := os.Chmod(path, mode); err != nil {
			t.Fatal(err)
		}
	}
	r := open(t, python.Config{Read: []string{link}})
	j := job(t, execute(`import os, socket
os.chdir(kwargs["dir"])
with socket.socket(socket.AF_UNIX) as s:
    return [open("link/prices").read(), open("given/prices").read(), s.connect_ex("service")]`))
	j.Data = []byte(`{"dir":"` + dir + `"}`)
	for level, want := range map[python.Level]int{python.LevelRestricted: 0, python.LevelIsolated: int(unix.ENOENT)} {
		if !offers(r, level) {
			continue
		}
		j.Sandbox = string(level)
		var got [3]any
		if completed(t, r, j, &got); got != [3]any{"12", "12", float64(want)} {
			t.Errorf("%s: got %v, want both files and error %d from the socket", level, got, want)
		}
	}
}
