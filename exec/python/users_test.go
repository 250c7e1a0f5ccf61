package python_test

import (
	"os"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/setting"
)

// Executors of one machine may have network namespaces of their own, and see each other's processes. The end of a run
// kills all processes of its user, so no two executors may give workers the same users.
func TestExecutorsInOtherNetworksKeepTheirWorkers(t *testing.T) {
	setting.Long(t)
	if os.Geteuid() != 0 {
		t.Skip("workers have no users of their own")
	}
	here, j := open(t, python.Config{}), job(t, getpid)
	before := pidOf(t, here, j)

	elsewhere := make(chan *python.Runtime)
	go func() {
		defer close(elsewhere)
		runtime.LockOSThread() // without an end: the thread keeps its namespace, and ends with the goroutine
		if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
			t.Log(err)
			return
		}
		r, err := python.New(python.Config{})
		if err != nil {
			t.Error(err)
			return
		}
		elsewhere <- r
	}()
	r := <-elsewhere
	if r == nil {
		t.Skip("this machine makes no network namespace")
	}
	pidOf(t, r, job(t, getpid))
	if err := r.Close(); err != nil { // kills its workers
		t.Error(err)
	}
	if after := pidOf(t, here, j); after != before {
		t.Errorf("the worker was %d and is %d after an executor in another network has ended, want the same", before, after)
	}
}
