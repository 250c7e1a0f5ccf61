package python_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// A function may read all files in /etc that each user of the machine may read. Programs and libraries need their
// settings there.
func TestSettingsOfTheMachineAreReadable(t *testing.T) {
	r := open(t, python.Config{})
	paths := []string{"/proc/stat", "/proc/sys/kernel/pid_max", "/sys/devices/system/cpu/online"}
	err := filepath.WalkDir("/etc", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return fs.SkipDir
		}
		info, err := entry.Info()
		switch {
		case errors.Is(err, fs.ErrNotExist): // it was removed meanwhile
		case err != nil:
			return err
		case entry.IsDir() && info.Mode().Perm()&0o005 != 0o005:
			return fs.SkipDir
		case info.Mode().IsRegular() && info.Mode().Perm()&0o004 != 0:
			paths = append(paths, path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	j := job(t, execute("refused = []\nfor path in kwargs['paths']:\n    try: open(path, 'rb').close()\n"+
		"    except PermissionError: refused.append(path)\n    except FileNotFoundError: pass\nreturn refused"))
	if j.Data, err = json.Marshal(map[string]any{"paths": paths}); err != nil {
		t.Fatal(err)
	}
	var refused []string
	if completed(t, r, j, &refused); len(refused) > 0 {
		t.Errorf("of %d files, the function cannot read %q", len(paths), refused)
	}
}

// Each run begins in an empty directory, and finds no temporary files of earlier runs.
func TestEachRunBeginsInAnEmptyDirectory(t *testing.T) {
	setting.Long(t)
	for _, level := range []python.Level{python.LevelNone, python.LevelProcess, ""} {
		r := open(t, python.Config{Sandbox: level})
		j := job(t, execute("import os, tempfile\nfound = os.listdir() + os.listdir(tempfile.gettempdir())\n"+
			"open('a', 'w').close()\nos.makedirs('b/c')\nreturn [os.getpid(), found]"))
		first, _ := run(t, r, j)
		second, _ := run(t, r, j)
		if !strings.HasSuffix(string(first.Result), ",[]]") || string(first.Result) != string(second.Result) {
			t.Errorf("%s: got %s and %s from two runs, want the same worker and no files", r.Level(), first.Result, second.Result)
		}
	}
}

// Each run finds the directories and files that the module has made, without those of earlier runs.
func TestEachRunFindsTheFilesOfItsModule(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	j := job(t, "import os\nos.makedirs('out/today')\nopen('out/head', 'w').close()\n"+
		execute("found = os.listdir('out') + os.listdir('out/today')\nopen('out/today/report', 'w').close()\nopen('out/x', 'w').close()\nreturn sorted(found)"))
	for range 3 {
		if outcome, _ := run(t, r, j); string(outcome.Result) != `["head","today"]` {
			t.Errorf("got files %s, want head and today: %+v", outcome.Result, outcome.Error)
		}
	}
}

// Functions reach the directories that the operator names. For others, the error says how to allow them.
func TestReadAndWriteOpenDirectories(t *testing.T) {
	setting.Long(t)
	dir, err := os.MkdirTemp("", "belfry-reach-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	in, out, other := filepath.Join(dir, "in"), filepath.Join(dir, "out"), filepath.Join(dir, "other")
	for _, path := range []string{in, out, other} {
		if err := os.Mkdir(path, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(path, "a"), []byte("1"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cfg := python.Config{Read: []string{in}, Write: []string{out}}
	if os.Geteuid() == 0 { // functions run as another user
		if r, err := python.New(cfg); err == nil && r.Level() == python.LevelRestricted {
			t.Error("New accepted a directory that no function can write to")
		} else if err != nil && !strings.Contains(err.Error(), "chgrp -R 1879048192 "+out) {
			t.Error(err)
		}
		if err := os.Chown(out, 0, 1879048192); err != nil {
			t.Fatal(err)
		}
		if err := os.Chmod(out, 0o770); err != nil {
			t.Fatal(err)
		}
	}
	r := open(t, cfg)
	if r.Level() != python.LevelRestricted {
		t.Skip("this machine has no sandbox that limits access to files")
	}
	try := func(body string) trial { return trial{t, r, body} }
	try("return open('" + in + "/a').read()").completes()
	try("open('" + out + "/report', 'w').write('1')").completes()
	try("open('" + out + "/report', 'w').write('2')").completes() // by another worker
	try("open('" + in + "/a', 'w')").fails("--write " + in)
	try("open('" + other + "/a')").fails("--read " + other)
}

// The kernel can let a process read root's files everywhere, not in one directory. So a directory that only root may
// read opens the private files in all others, and the log says so. One that belongs to the group of functions does not.
func TestPrivateFilesStayPrivateBesideADirectoryOfTheGroup(t *testing.T) {
	setting.Long(t)
	const system = "/usr/bin/python3" // the one in PATH may itself be root's
	if _, err := os.Stat(system); err != nil || os.Geteuid() != 0 {
		t.Skip("functions run as the user of this test, or there is no Python that all users may read")
	}
	dir, err := os.MkdirTemp("", "belfry-private-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	shared, other := filepath.Join(dir, "shared"), filepath.Join(dir, "other")
	err = errors.Join(os.Chmod(dir, 0o755), os.Mkdir(shared, 0o755), os.Mkdir(other, 0o700), os.WriteFile(filepath.Join(shared, "private"), nil, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	for group, private := range map[int]bool{0: true, 1879048192: false} {
		if err := errors.Join(os.Chown(other, 0, group), os.Chmod(other, 0o750)); err != nil {
			t.Fatal(err)
		}
		var log bytes.Buffer
		r := open(t, python.Config{Python: system, Read: []string{shared, other}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		if r.Level() != python.LevelRestricted {
			t.Skip("this machine has no sandbox that limits access to files")
		}
		outcome, _ := run(t, r, job(t, execute("import os\nos.listdir('"+other+"')\nopen('"+shared+"/private').close()")))
		if read, logged := outcome.Kind == wire.Completed, strings.Contains(log.String(), "path="+other); read != private || logged != private {
			t.Errorf("beside a directory of group %d, the function reads the private file: %t, and the log says so: %t; want %t: %+v\n%s", group, read, logged, private, outcome.Error, &log)
		}
	}
}

// Dumps and archives are often larger than 1 GiB.
func TestFilesHaveNoSizeLimitUnlessTheFunctionSetsOne(t *testing.T) {
	r := open(t, python.Config{})
	j := job(t, execute("with open('dump', 'wb') as f:\n    f.truncate(5 << 30)\n    f.seek(0, 2)\n    return f.write(b'x')"))
	completed(t, r, j, new(any))
	j.FileSizeLimit = 1 << 30
	if err := failed(t, r, j, "OSError"); !strings.Contains(err.Message, "file_size_limit") {
		t.Errorf("got error %q, want it to name the limit", err.Message)
	}
}

// trial is a function body that tries to open a file.
type trial struct {
	t    *testing.T
	r    *python.Runtime
	body string
}

func (e trial) completes() {
	e.t.Helper()
	if outcome, _ := run(e.t, e.r, job(e.t, execute(e.body))); outcome.Kind != wire.Completed {
		e.t.Errorf("%s: got error %+v, want success", e.body, outcome.Error)
	}
}

func (e trial) fails(hint string) {
	e.t.Helper()
	if err := failed(e.t, e.r, job(e.t, execute(e.body)), "PermissionError"); !strings.Contains(err.Message, hint) {
		e.t.Errorf("%s: got error %q, want the hint %q", e.body, err.Message, hint)
	}
}

// If the sandbox hides a module, the error of its import says how to allow it.
func TestAHiddenModuleIsExplained(t *testing.T) {
	setting.Long(t)
	dir, err := os.MkdirTemp("", "belfry-modules-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	if err := os.WriteFile(filepath.Join(dir, "prices.py"), []byte("price = 1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := open(t, python.Config{})
	if r.Level() != python.LevelRestricted {
		t.Skip("this machine has no sandbox that limits access to files")
	}
	j := job(t, "import sys\nsys.path.insert(0, '"+dir+"')\nimport prices\n"+execute("return prices.price"))
	if err := failed(t, r, j, "ModuleNotFoundError"); !strings.Contains(err.Message, "--read "+dir) {
		t.Errorf("got error %q, want the hint --read %s", err.Message, dir)
	}
	j = job(t, execute("import glob\nglob.glob('"+dir+"/*')"))
	if err := failed(t, r, j, "DirectoryHidden"); strings.Count(err.Message, "--read "+dir) != 1 {
		t.Errorf("got error %q for a search in its directory, want the hint --read %s", err.Message, dir)
	}
	j = job(t, execute("import no_such_module"))
	if err := failed(t, r, j, "ModuleNotFoundError"); strings.Contains(err.Message, "sandbox") || !strings.Contains(err.Message, "dependency block") {
		t.Errorf("got error %q for a module that does not exist, want no hint", err.Message)
	}
	var price int
	if completed(t, open(t, python.Config{Read: []string{dir}}), job(t, "import sys\nsys.path.insert(0, '"+dir+"')\nimport prices\n"+execute("return prices.price")), &price); price != 1 {
		t.Errorf("got %d from the module, want 1", price)
	}
}
