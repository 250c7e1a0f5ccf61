package packages

import "syscall"

// endsWithUs keeps uv from outliving a killed executor, and from getting the Ctrl-C of its terminal.
func endsWithUs() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
