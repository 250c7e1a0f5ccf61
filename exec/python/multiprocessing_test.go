package python_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Pools, queues, locks and shared memory work in the default sandbox, also in the second run of a worker.
func TestMultiprocessing(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	r := borrow(t)
	for name, body := range map[string]string{
		"a thread pool":              "from multiprocessing.pool import ThreadPool\nwith ThreadPool(2) as p: return p.map(double, [1, 2])",
		"a process pool":             "import multiprocessing as m\nwith m.Pool(2) as p: return p.map(double, [1, 2])",
		"futures":                    "from concurrent.futures import ProcessPoolExecutor\nwith ProcessPoolExecutor(2) as p: return list(p.map(double, [1, 2]))",
		"spawned processes":          "import multiprocessing as m\nwith m.get_context('spawn').Pool(1) as p: return p.map(double, [1, 2])",
		"processes of a fork server": "import multiprocessing as m\nwith m.get_context('forkserver').Pool(1) as p: return p.map(double, [1, 2])",
		"a queue":                    "import multiprocessing as m\nq = m.Queue()\np = m.Process(target=q.put, args=([2, 4],))\np.start()\nfound = q.get()\np.join()\nreturn found",
		"a lock and array":           "import multiprocessing as m\na = m.Array('i', [2, 4])\nwith a.get_lock(), m.Lock(), m.Semaphore(): return a[:]",
		"a manager":                  "import multiprocessing as m\nwith m.Manager() as manager: return list(manager.list([2, 4]))",
		"a listener":                 "from multiprocessing.connection import Listener\nwith Listener(): return [2, 4]",
		"shared memory":              "from multiprocessing.shared_memory import ShareableList\ns = ShareableList([2, 4])\nfound = list(s)\ns.shm.close()\ns.shm.unlink()\nreturn found",
	} {
		t.Run(name, func(t *testing.T) {
			j := job(t, "def double(n):\n    return 2 * n\n"+execute(body))
			for range 2 {
				var got []int
				if completed(t, r, j, &got); fmt.Sprint(got) != "[2 4]" {
					t.Errorf("got %v, want [2 4]", got)
				}
			}
		})
	}
}

// The shared memory and semaphores of a run are removed at its end, however it ends.
func TestNoSharedMemoryOutlivesItsRun(t *testing.T) {
	setting.Long(t)
	probe := borrow(t)
	for _, level := range []python.Level{python.LevelProcess, python.LevelRestricted, python.LevelIsolated} {
		if !offers(probe, level) {
			t.Logf("this machine has no level %s", level)
			continue
		}
		r := open(t, python.Config{Sandbox: level})
		for name, end := range map[string]string{
			"returns":      "return 1",
			"crashes":      "import os; os.abort()",
			"is killed":    "import os; os.kill(os.getpid(), 9)",
			"does not end": "while True:\n    try:\n        while True: pass\n    except BaseException: pass",
		} {
			t.Run(string(level)+"/"+name, func(t *testing.T) {
				mark := fmt.Sprintf("belfry-test-%d-%d", os.Getpid(), time.Now().UnixNano())
				j := job(t, execute(`from multiprocessing import resource_tracker, shared_memory
import _multiprocessing
kept = shared_memory.SharedMemory('`+mark+`', create=True, size=4096)
_multiprocessing.SemLock(1, 1, 1, '/`+mark+`', False)
resource_tracker.register('/`+mark+`', 'semaphore')
print('made')
`+end))
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				made := false
				outcome := r.Run(ctx, &j.RunSpec, logTo(func(l wire.LogLine) {
					made = made || l.Text == "made"
					if name == "does not end" {
						cancel()
					}
				}))
				if !made {
					t.Fatalf("got outcome %s without shared memory: %+v", outcome.Kind, outcome.Error)
				}
				waitUntilRemoved(t, mark)
			})
		}
	}
}

// Python's tracker process removes the shared memory of a killed run. It may not even have started when the run ends.
func TestSharedMemoryIsRemovedByATrackerThatStartsLate(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{Sandbox: python.LevelProcess})
	mark := fmt.Sprintf("belfry-test-%d-%d", os.Getpid(), time.Now().UnixNano())
	j := job(t, execute(`import _posixshmem, os, signal, sys, time
_posixshmem.shm_open('/`+mark+`', os.O_CREAT | os.O_RDWR, mode=0o600)
theirs, ours = os.pipe()
signal.pthread_sigmask(signal.SIG_BLOCK, (signal.SIGINT, signal.SIGTERM)) # as multiprocessing does
if os.fork() == 0:
    os.close(ours)
    os.set_inheritable(theirs, True)
    time.sleep(0.2)
    os.execv(sys.executable, [sys.executable, '-c', f'from multiprocessing.resource_tracker import main; main({theirs})'])
os.write(ours, b'REGISTER:/`+mark+`:shared_memory\n')
print('made')
os.kill(os.getpid(), signal.SIGKILL)`))
	if outcome, lines := run(t, r, j); len(lines) == 0 || lines[0].Text != "made" {
		t.Fatalf("got outcome %s without shared memory: %+v", outcome.Kind, outcome.Error)
	}
	waitUntilRemoved(t, mark)
}

// waitUntilRemoved waits until no shared memory has a name that ends with mark.
func waitUntilRemoved(t *testing.T, mark string) {
	t.Helper()
	wait.Until(t, "the shared memory of the ended run is removed", func() bool {
		left, err := filepath.Glob("/dev/shm/*" + mark)
		if err != nil {
			t.Fatal(err)
		}
		return len(left) == 0
	})
}

// System V shared memory, semaphores and message queues are removed, too. Only their user tells whose they are.
func TestNoSystemVObjectOutlivesItsRun(t *testing.T) {
	setting.Long(t)
	r := open(t, python.Config{})
	if os.Geteuid() != 0 || r.Level() != python.LevelRestricted {
		t.Skip("workers have no users of their own on this machine")
	}
	var uid int
	completed(t, r, job(t, execute("import ctypes, os\nlibc = ctypes.CDLL(None)\n"+
		"assert libc.shmget(0, 4096, 0o600) >= 0 and libc.semget(0, 1, 0o600) >= 0 and libc.msgget(0, 0o600) >= 0\nreturn os.getuid()")), &uid)
	if err := r.Close(); err != nil { // ends the warm worker
		t.Fatal(err)
	}
	for _, kind := range []string{"shm", "sem", "msg"} {
		text, err := os.ReadFile("/proc/sysvipc/" + kind)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		if found := fmt.Sprintf(" %d ", uid); strings.Contains(string(text), found) {
			t.Errorf("got objects of the run's user in %s, want none:\n%s", kind, text)
		}
	}
}

// Libraries can look up the name of the worker's user.
func TestTheUserHasAName(t *testing.T) {
	t.Parallel()
	r := borrow(t)
	var got []string
	completed(t, r, job(t, execute("import getpass, os, pathlib, pwd, subprocess, sys\nopen('mine', 'w').close()\n"+
		"return [getpass.getuser(), pwd.getpwuid(os.getuid()).pw_name, pathlib.Path('mine').owner(), "+
		"subprocess.check_output([sys.executable, '-c', 'import getpass; print(getpass.getuser())'], text=True).strip()]")), &got)
	if len(got) != 4 || got[0] == "" || got[1] != got[0] || got[2] != got[0] || got[3] != got[0] {
		t.Errorf("got the names %q, want four equal ones", got)
	}
}
