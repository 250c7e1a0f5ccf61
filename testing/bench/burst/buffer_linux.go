package main

import (
	"net"
	"syscall"
)

// setReadBuffer sets the size of a socket's buffer. Only root gets more than net.core.rmem_max.
func setReadBuffer(conn *net.UDPConn, bytes int) error {
	if err := conn.SetReadBuffer(bytes); err != nil {
		return err
	}

	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	return raw.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUFFORCE, bytes) // fails for other users
	})
}
