package localuser

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// Supported reports whether this system tells its users apart on loopback. WSL does not: programs of Windows, such as the
// browser, connect through a relay of root or without a socket in Linux.
func Supported() bool {
	var system unix.Utsname
	_ = unix.Uname(&system) // it fails only for a bad pointer

	release := unix.ByteSliceToString(system.Release[:])
	return !strings.Contains(strings.ToLower(release), "microsoft")
}

// socket is what the kernel reports of the client's end of a connection.
type socket struct {
	uid   int
	inode uint64
}

// owner returns the user who has made the client's socket.
func owner(c connection) (uid int, _ error) {
	found, err := askKernel(c)
	if err != nil {
		// gVisor and systemd's RestrictAddressFamilies have no sock_diag. A kernel without tcp_diag reports each socket as missing.
		found, err = searchProc(c)
	}

	switch {
	case err != nil:
		return 0, err
	case found.inode == 0: // the kernel reports a closed socket as that of root
		return 0, errClosed
	}
	return found.uid, nil
}

// searchProc reads all TCP sockets of the network namespace, which takes milliseconds.
func searchProc(c connection) (socket, error) {
	proc, err := procfs.NewDefaultFS()
	if err != nil {
		return socket{}, err
	}

	sockets, err := proc.NetTCP() //nolint:staticcheck // its replacement is sock_diag, which has just failed
	if err != nil {
		return socket{}, fmt.Errorf("neither sock_diag nor /proc/net is available: %w", err)
	}

	// A client may reach an IPv4 address through an IPv6 socket.
	sockets6, err := proc.NetTCP6() //nolint:staticcheck // likewise
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return socket{}, err
	}

	for _, s := range append(sockets, sockets6...) {
		client := &net.TCPAddr{IP: s.LocalAddr, Port: int(s.LocalPort)}
		server := &net.TCPAddr{IP: s.RemAddr, Port: int(s.RemPort)}
		if endpoint(client) == c.client && endpoint(server) == c.server {
			return socket{uid: int(s.UID), inode: s.Inode}, nil
		}
	}
	return socket{}, errNotFound
}

// isTemporary recognizes a shortage. It must not look like a refusal, because clients give up after that.
func isTemporary(err error) bool {
	return errors.Is(err, unix.EMFILE) || errors.Is(err, unix.ENFILE) || errors.Is(err, unix.ENOMEM)
}
