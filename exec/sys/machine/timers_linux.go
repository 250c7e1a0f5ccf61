package machine

import (
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// The slack is by how much the kernel may delay a timer.
const (
	// relaxedSlack delays no run measurably. With 1 ms, a node saves another twentieth, but due runs start 0.3 ms later.
	relaxedSlack = 400 * time.Microsecond
	// usualSlack is the default of Linux.
	usualSlack = 50 * time.Microsecond
)

// RelaxTimers lets the kernel delay the timers of all threads. Go's monitor thread otherwise wakes every 20 µs while any
// goroutine runs, which is half of a node's wake-ups. It does nothing in a program that is built with cgo.
func RelaxTimers() {
	_, _, _ = syscall.AllThreadsSyscall(syscall.SYS_PRCTL, unix.PR_SET_TIMERSLACK, uintptr(relaxedSlack), 0)
}

// StartExact starts a process that does not inherit RelaxTimers, so that its short sleeps keep their length.
func StartExact(cmd *exec.Cmd) error {
	runtime.LockOSThread() // the slack belongs to the thread
	defer runtime.UnlockOSThread()

	slack, _ := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if time.Duration(slack) == relaxedSlack {
		setSlack(usualSlack)
		defer setSlack(relaxedSlack)
	}
	return cmd.Start()
}

func setSlack(slack time.Duration) {
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(slack), 0, 0, 0) // RelaxTimers has made the same call
}
