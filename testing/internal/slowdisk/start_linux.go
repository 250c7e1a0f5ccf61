package slowdisk

import (
	"errors"
	"fmt"
	"os/exec"
	"runtime"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Offsets in the kernel's struct seccomp_data, on a little-endian machine.
const (
	callOffset      = 0  // the number of the system call
	openFlagsOffset = 32 // its third argument
)

// notification is the kernel's struct seccomp_notif.
type notification struct {
	id uint64
	_  [72]byte // the caller and its arguments
}

// response is the kernel's struct seccomp_notif_resp.
type response struct {
	id    uint64
	_     [12]byte // a result in place of the call's own
	flags uint32
}

// Start is cmd.Start for a program on this disk. The error wraps errors.ErrUnsupported if the kernel refuses the filter.
func (d *Disk) Start(cmd *exec.Cmd) error {
	started := make(chan error)
	go func() {
		// The filter applies to one thread and to the processes that it starts. The thread stays locked, so Go
		// runs nothing else on it and ends it with this goroutine.
		runtime.LockOSThread()

		listener, err := filterThread()
		if err != nil {
			started <- fmt.Errorf("a slow disk needs seccomp of Linux 5.19: %w: %w", errors.ErrUnsupported, err)
			return
		}

		go d.serve(listener)
		started <- cmd.Start()
	}()
	return <-started
}

// filterThread makes the fsyncs of this thread wait for a response on the file descriptor that it returns.
func filterThread() (listener int, err error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}

	// Jt and Jf count the instructions to skip if the test is true or false.
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: callOffset},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jt: 5},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FDATASYNC, Jt: 4},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_OPENAT, Jf: 2},
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: openFlagsOffset},
		{Code: unix.BPF_JMP | unix.BPF_JSET, K: unix.O_DSYNC, Jt: 1}, // O_SYNC includes it
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}

	// Without WAIT_KILLABLE_RECV, each signal would restart the call and its delay. Go's scheduler sends many.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, errno
	}
	return int(fd), nil
}

// serve delays each fsync, until all processes with the filter have ended.
func (d *Disk) serve(listener int) {
	defer unix.Close(listener) //nolint:errcheck // nothing was written

	var calls sync.WaitGroup
	defer calls.Wait()

	for awaitCall(listener) {
		var call notification
		if ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&call)) != nil {
			continue // a signal has interrupted the call
		}

		calls.Go(func() {
			d.hold()

			resume := response{id: call.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
			_ = ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&resume)) // the caller may have been killed
		})
	}
}

// awaitCall waits for an fsync. It returns false if no process is left to call one.
func awaitCall(listener int) bool {
	for {
		polled := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		_, _ = unix.Poll(polled, -1) // an interrupted poll has no events, and is repeated

		switch events := polled[0].Revents; {
		case events&unix.POLLIN != 0:
			return true
		case events&unix.POLLHUP != 0:
			return false
		}
	}
}

// ioctl repeats a request that a signal interrupts, because a lost response would block an fsync forever.
func ioctl(fd int, request uintptr, argument unsafe.Pointer) error {
	for {
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(argument))
		if errno == 0 {
			return nil
		}
		if errno != unix.EINTR {
			return errno
		}
	}
}
