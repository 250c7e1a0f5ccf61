package cluster

import (
	"sync"
	"syscall"
	"testing"
)

// FreezeTrees pauses processes together with their workers, as the pause of a virtual machine does. The end of the test
// also thaws them.
func FreezeTrees(t testing.TB, pids ...int) (thaw func()) {
	t.Helper()

	var frozen []int
	for len(pids) > 0 {
		for _, pid := range pids {
			_ = syscall.Kill(pid, syscall.SIGSTOP) // it may have ended
		}
		frozen = append(frozen, pids...)

		var children []int
		for _, pid := range pids {
			children = append(children, Children(pid)...)
		}
		pids = children
	}

	thaw = sync.OnceFunc(func() {
		for _, pid := range frozen {
			_ = syscall.Kill(pid, syscall.SIGCONT) // likewise
		}
	})
	t.Cleanup(thaw)
	return thaw
}
