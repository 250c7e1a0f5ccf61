package python_test

import (
	_ "embed" // for old_landlock.py
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

//go:embed testdata/old_landlock.py
var oldLandlock []byte

// installation returns a directory with the files of Belfry and of an application, and a Config for it on a kernel with
// this version of Landlock.
func installation(t *testing.T, version int) (root string, cfg python.Config) {
	t.Helper()
	newest, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if version > 0 && (errno != 0 || int(newest) < version) {
		t.Skipf("this kernel has no Landlock %d", version)
	}

	root, err := os.MkdirTemp("", "") // short enough for workers to have their directories in it
	if err != nil {
		t.Fatal(err)
	}
	chmodParents := func(mode os.FileMode) error {
		return errors.Join(os.Chmod(root, mode), os.Chmod(root+"/keys", mode), os.Chmod(root+"/keys/current", mode))
	}
	t.Cleanup(func() {
		_ = chmodParents(0o700)
		os.RemoveAll(root)
	})

	for _, name := range []string{"data/belfry.json", "data/secrets.key", "keys/current/executors.key", "reports/old"} {
		path := filepath.Join(root, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600))
	}
	err = errors.Join(err, os.Symlink("current/executors.key", root+"/keys/executors.key"), os.Symlink("data", root+"/link"))

	program := fmt.Sprintf("%s/python-%d", root, version)
	syscall.ForkLock.RLock() // else the child of another test may have the file open when it is executed
	err = errors.Join(err, os.WriteFile(program, oldLandlock, 0o755))
	syscall.ForkLock.RUnlock()

	err = errors.Join(err, chmodParents(0o500)) // like /var/lib
	if err != nil {
		t.Fatal(err)
	}

	return root, python.Config{
		Python: program, Dir: root + "/data/python", Protected: []string{root + "/data", root + "/keys/executors.key", ""},
		Logger: slog.New(slog.DiscardHandler),
	}
}

const probeCode = `import os, socket, subprocess, sys, tempfile

def works(action):
    try:
        action()
    except OSError:
        return False
    return True

def execute(current_user, root, executor, **kwargs):
    subprocess.run([sys.executable, "-c", "open('own', 'w')"], check=True)
    open(sys.modules["valstorm"].__file__).close()

    key = root + "/data/secrets.key"
    probes = {
        "keys": [
            lambda: open(key), lambda: open(root + "/link/secrets.key"), lambda: open(root + "/keys/executors.key"),
            lambda: open(root + "/data/new", "w"), lambda: os.link(key, root + "/reports/key"), lambda: os.remove(key),
            lambda: os.rename(root + "/data", root + "/moved"),
        ],
        "read": [lambda: (open(root + "/reports/old"), os.listdir(root))],
        "write": [lambda: open(root + "/reports/new", "w")],
        "move": [lambda: os.rename("own", tempfile.mkdtemp() + "/own")],
        "export": [lambda: os.rename(tempfile.mkstemp()[1], root + "/reports/exported")],
        "truncate": [lambda: os.truncate(key, 0)],
        "signal": [lambda: os.kill(executor, 0)],
        "socket": [lambda: socket.socket(socket.AF_UNIX).connect("\0" + root)],
    }
    return " ".join(name for name, actions in probes.items() if any(map(works, actions)))
`

// probe returns the names of the probes that a function gets through.
func probe(t *testing.T, r *python.Runtime, root string) (allowed string) {
	t.Helper()
	listener, err := net.Listen("unix", "@"+root)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	completed(t, r, job(t, probeCode).with(fmt.Sprintf(`{"root":%q,"executor":%d}`, root, os.Getpid())), &allowed)
	return allowed
}

func TestWithoutRootEachLandlockVersionGivesWhatItCan(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() == 0 {
		rerunWithoutRoot(t)
		return
	}

	const (
		all        = "keys read write move export truncate signal socket"
		allButKeys = "read write move export signal socket"
	)
	for version, want := range []struct{ fresh, existing string }{
		0: {all, all},
		1: {"truncate signal socket", all},
		2: {"move truncate signal socket", "read write move export truncate signal socket"},
		3: {"move signal socket", allButKeys},
		4: {"move signal socket", allButKeys},
		5: {"move signal socket", allButKeys},
		6: {"move", "move"},
		7: {"move", "move"},
	} {
		for isNew, want := range map[bool]string{true: want.fresh, false: want.existing} {
			t.Run(fmt.Sprintf("version %d, new %t", version, isNew), func(t *testing.T) {
				t.Parallel()
				root, cfg := installation(t, version)
				cfg.NewInstallation = isNew
				r := open(t, cfg)

				if got := probe(t, r, root); got != want {
					t.Errorf("a function is allowed %q, want %q", got, want)
				}

				can := func(name string) bool { return strings.Contains(want, name) }
				for text, isDue := range map[string]bool{
					"including its data and keys": can("keys"),
					"all files":                   can("write"),
					"add --sandbox restricted":    can("write") && version > 0,
					"no Landlock":                 version == 0,
					"cannot rename":               version == 1,
					"truncate":                    can("truncate") && !can("keys"),
					"signal":                      can("signal"),
					"abstract":                    can("socket") && !can("write"),
				} {
					if strings.Contains(r.SandboxGaps(), text) != isDue {
						t.Errorf("the gaps are %q, want %q in them: %t", r.SandboxGaps(), text, isDue)
					}
				}
			})
		}
	}
}

func TestWithoutRootOnAnOlderLandlock(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() == 0 {
		rerunWithoutRoot(t)
		return
	}

	t.Run("the chosen level process stays open", func(t *testing.T) {
		root, cfg := installation(t, 4)
		cfg.Sandbox = python.LevelProcess
		r := open(t, cfg)

		if got := probe(t, r, root); !strings.HasPrefix(got, "keys read write") || r.SandboxGaps() != "" {
			t.Errorf("a function is allowed %q with the gaps %q, want everything and no gaps", got, r.SandboxGaps())
		}
	})

	t.Run("at restricted, a readable directory stays whole, and its keys are named", func(t *testing.T) {
		root, cfg := installation(t, 4)
		cfg.Sandbox = python.LevelRestricted
		cfg.Read = []string{root + "/keys"}
		r := open(t, cfg)

		completed(t, r, job(t, execute(fmt.Sprintf("import os\nreturn os.listdir(%q)", root+"/keys/current"))), new(any))
		if gaps := r.SandboxGaps(); !strings.Contains(gaps, `can read "`+root+`/keys/executors.key" (move`) {
			t.Errorf("the gaps are %q, want only the key named", gaps)
		}
	})

	t.Run("a worker is replaced if the entries beside a protected path change", func(t *testing.T) {
		root, cfg := installation(t, 4)
		r := open(t, cfg)
		read := job(t, execute("import os\nopen(kwargs['path']).close()\nreturn os.getpid()"))
		workerThatReads := func(name string) (pid int) {
			completed(t, r, read.with(fmt.Sprintf(`{"path":"%s/%s"}`, root, name)), &pid)
			return pid
		}
		replace := func(name string) {
			path := filepath.Join(root, name)
			err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path+".new", nil, 0o600), os.Rename(path+".new", path))
			if err != nil {
				t.Fatal(err)
			}
		}

		first := workerThatReads("reports/old")
		for _, name := range []string{"data/belfry.json", "data/snapshot.new", "data/nats/a", "reports/old"} {
			replace(name)
			if workerThatReads("reports/old") != first {
				t.Fatalf("writing %s has replaced the worker", name)
			}
		}

		if err := os.Chmod(root+"/keys", 0o700); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"data/.netrc", "data/.netrc", "keys/resolv.conf", "keys/resolv.conf", "keys/new/a"} {
			replace(name)
			workerThatReads(name)
		}
	})

	t.Run("a change during a run is explained, and ends its series", func(t *testing.T) {
		root, cfg := installation(t, 4)
		r := open(t, cfg)

		// A run signals through a pipe that it is under way, and waits until the file is replaced.
		pipe := root + "/reports/pipe"
		if err := unix.Mkfifo(pipe, 0o600); err != nil {
			t.Fatal(err)
		}
		replaceDuringRun := func(*queue) {
			go func() {
				waiting, err := os.OpenFile(pipe, os.O_WRONLY, 0)
				err = errors.Join(err, os.WriteFile(root+"/reports/new", nil, 0o600), os.Rename(root+"/reports/new", root+"/data/.netrc"))
				if err != nil {
					t.Error(err)
				}
				waiting.Close()
			}()
		}
		await := fmt.Sprintf("with open(%q) as f: f.read()\n", pipe)
		read := fmt.Sprintf("open(%q).close()", root+"/data/.netrc")

		q := inSeriesOf(t, r, 1, replaceDuringRun, "", await, read)
		if err := q.runs[2].outcome.Error; err != nil {
			t.Errorf("the run after the change fails with %+v", err)
		}

		replaceDuringRun(nil)
		if err := failed(t, r, job(t, execute(await+read)), "PermissionError"); !strings.Contains(err.Message, "during this run") {
			t.Errorf("got the error %q, want the reason in it", err.Message)
		}
	})

	t.Run("hints advise no flag that overlaps with a protected path", func(t *testing.T) {
		root, cfg := installation(t, 4)
		if err := os.WriteFile(root+"/data/app.db", nil, 0o600); err != nil {
			t.Fatal(err)
		}
		r := open(t, cfg)

		for _, c := range []struct{ level, code, kind string }{
			{"process", "import sqlite3\nsqlite3.connect('%s/data/app.db').execute('create table a (b)')", "OperationalError"},
			{"restricted", "open('%s/data/new', 'w')", "PermissionError"},
			{"restricted", "import os\nos.listdir('%s/keys')", "PermissionError"},
			{"restricted", "import sys\nsys.path.insert(0, '%s/data')\nimport shop", "ModuleNotFoundError"},
		} {
			j := job(t, execute(fmt.Sprintf(c.code, root)))
			j.Sandbox = c.level

			message := failed(t, r, j, c.kind).Message
			if !strings.Contains(message, "--sandbox process") || strings.Contains(message, "--write /") || strings.Contains(message, "--read /") {
				t.Errorf("%s: got the error %q, want only remedies that work", c.code, message)
			}
		}
	})

	t.Run("the command line and the environment name no key", func(t *testing.T) {
		_, cfg := installation(t, 4)

		var seen string
		completed(t, open(t, cfg), job(t, execute("return open('/proc/self/cmdline').read() + open('/proc/self/environ').read()")), &seen)
		if strings.Contains(seen, "executors.key") {
			t.Errorf("a function sees %q", seen)
		}
	})

	t.Run("data below a writable directory stays open, and is named", func(t *testing.T) {
		root, cfg := installation(t, 4)
		if err := os.Chmod(root, 0o700); err != nil {
			t.Fatal(err)
		}
		r := open(t, cfg)

		completed(t, r, job(t, execute(fmt.Sprintf("return open(%q, 'w').write('a')", root+"/a.csv"))), new(any))
		for _, want := range []string{`including "` + root + `/data"`, "/var/lib/belfry", "add --sandbox restricted"} {
			if !strings.Contains(r.SandboxGaps(), want) {
				t.Errorf("the gaps are %q, want %q in them", r.SandboxGaps(), want)
			}
		}
	})

	t.Run("data in a directory of Write is named", func(t *testing.T) {
		for _, level := range []python.Level{"", python.LevelRestricted} {
			root, cfg := installation(t, 4)
			cfg.Sandbox = level
			cfg.Write = []string{root + "/data"}

			if gaps := open(t, cfg).SandboxGaps(); !strings.Contains(gaps, root+"/data") || strings.Contains(gaps, "executors.key") {
				t.Errorf("level %q: the gaps are %q, want only the data directory named", level, gaps)
			}
		}
	})

	t.Run("only the files of others are usable in the data directory", func(t *testing.T) {
		root, cfg := installation(t, 4)
		usable := []string{".pgpass", ".ssh/id", "statements/a", ".config/gcloud/a"}
		closed := []string{
			"secrets.key.new", "before-cluster/backup.tar", "cluster-init/progress.json", "nats.damaged-1/a", "snapshot",
			"belfry-future", "tls.key", "disk/a", ".config/belfry/login",
		}
		create := func(names ...string) {
			for _, name := range names {
				path := filepath.Join(root, "data", name)
				if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600)); err != nil {
					t.Fatal(err)
				}
			}
		}
		create(usable...)
		create(closed...)
		if err := errors.Join(os.Symlink("disk", root+"/data/state"), os.Symlink(".", root+"/data/alias")); err != nil {
			t.Fatal(err)
		}

		cfg.Protected = append(cfg.Protected, root+"/data/tls.key")
		r := open(t, cfg)

		write := execute("return open(kwargs['path'], 'a+').write('a')")
		for _, name := range append(usable, ".ssh/known_hosts") {
			completed(t, r, job(t, write).with(fmt.Sprintf(`{"path":"%s/data/%s"}`, root, name)), new(any))
		}
		for _, name := range append(closed, "new", "alias/secrets.key") {
			err := failed(t, r, job(t, write).with(fmt.Sprintf(`{"path":"%s/data/%s"}`, root, name)), "PermissionError")
			if !strings.Contains(err.Message, "out of the data directory") {
				t.Errorf("%s: got the error %q, want the remedy in it", name, err.Message)
			}
		}
	})

	t.Run("a function can demand restricted, and is told how to move files", func(t *testing.T) {
		_, cfg := installation(t, 1)
		j := job(t, execute("import os, shutil, tempfile\nos.mkdir('done')\nshutil.move(tempfile.mkstemp()[1], 'done/a')\nos.rename('done/a', 'b')"))
		j.Sandbox = "restricted"

		err := failed(t, open(t, cfg), j, "OSError")
		if !strings.Contains(err.Message, "-> 'b'") || !strings.Contains(err.Message, "use shutil.move") {
			t.Errorf("got the error %q, want that of os.rename with the remedy", err.Message)
		}
	})
}

func TestUnderRootAnOlderLandlockKeepsTheLevelRestricted(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() != 0 {
		t.Skip("workers have no users of their own")
	}

	root, cfg := installation(t, 4)
	r := open(t, cfg)

	gaps := r.SandboxGaps()
	if got := probe(t, r, root); got != "move socket" || !strings.Contains(gaps, "abstract") || strings.Contains(gaps, "signal") {
		t.Errorf("a function is allowed %q with the gaps %q, want only abstract sockets", got, gaps)
	}
}
