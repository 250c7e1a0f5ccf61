//go:build !linux

package packages

import (
	"os"
	"syscall"
)

func endsWithUs() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func flush(*os.File) error { return syscall.Sync() }
