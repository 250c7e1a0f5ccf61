package packages

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// endsWithUs keeps uv from outliving a killed executor, and from getting the Ctrl-C of its terminal.
func endsWithUs() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// flush writes the file system of a file to its disk.
func flush(f *os.File) error { return unix.Syncfs(int(f.Fd())) }
