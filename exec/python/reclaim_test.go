package python_test

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
)

// pythonWithOwnProc returns a Python that mounts a /proc of its own, so that the test leaves the machine's caches alone.
func pythonWithOwnProc(t *testing.T) string {
	t.Helper()
	if out, err := exec.Command("unshare", "--mount-proc", "true").CombinedOutput(); err != nil {
		t.Skipf("this user cannot mount /proc: %v: %s", err, out)
	}

	return launcher(t, "unshare --mount-proc")
}

// reclaimProc makes the kernel forget the unused entries of the /proc that a process sees, as it does when memory is short.
func reclaimProc(t *testing.T, pid int) {
	t.Helper()
	remount := exec.Command("nsenter", "--mount", "--target", strconv.Itoa(pid), "mount", "-o", "remount", "/proc")
	if out, err := remount.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", remount, err, out)
	}
}

func TestAWorkerReadsProcAfterTheKernelHasReclaimedMemory(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{Python: pythonWithOwnProc(t), Read: []string{"/proc/partitions"}})

	read := execute(`import os, subprocess
for name in ("self/status", "cpuinfo", "meminfo", "sys/kernel/pid_max", "partitions"):
    open("/proc/" + name).close()
subprocess.run(["cat", "/proc/cpuinfo"], check=True, capture_output=True)
return int(os.readlink("/proc/self"))`)

	for _, level := range []python.Level{python.LevelRestricted, python.LevelIsolated} {
		t.Run(string(level), func(t *testing.T) {
			if !offers(r, level) {
				t.Skipf("this machine offers only %v", r.Offers())
			}

			j := job(t, read)
			j.Sandbox = string(level)
			worker := pidOf(t, r, j)

			reclaimProc(t, worker)

			if next := pidOf(t, r, j); next != worker {
				t.Errorf("the second run has the worker %d, want %d", next, worker)
			}

			other := job(t, execute(fmt.Sprintf("open('/proc/%d/cmdline')", worker)))
			other.Sandbox = string(level)
			if message := failed(t, r, other, "PermissionError").Message; !strings.Contains(message, "cmdline") {
				t.Errorf("got the error %q, want another worker to stay hidden", message)
			}
		})
	}
}
