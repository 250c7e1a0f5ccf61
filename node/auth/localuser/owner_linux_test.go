package localuser

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/belfryhq/belfry/node/api"
)

func listen(t *testing.T, addr string) *net.TCPListener {
	t.Helper()
	listener, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(netip.MustParseAddrPort(addr)))
	if err != nil {
		t.Skipf("this machine cannot listen on %s: %v", addr, err)
	}

	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

// connect returns a client's socket of an address family, and the server's end of its connection.
func connect(t *testing.T, addr string, family int) (*os.File, net.Conn) {
	t.Helper()
	listener := listen(t, addr)
	server := endpoint(listener.Addr())

	var target unix.Sockaddr = &unix.SockaddrInet6{Addr: server.Addr().As16(), Port: int(server.Port())}
	if family == unix.AF_INET {
		target = &unix.SockaddrInet4{Addr: server.Addr().As4(), Port: int(server.Port())}
	}

	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Skipf("this machine has no address family %d: %v", family, err)
	}
	client := os.NewFile(uintptr(fd), "client")
	t.Cleanup(func() { _ = client.Close() })

	err = unix.Connect(fd, target)
	if err != nil && !errors.Is(err, unix.EINTR) {
		t.Fatal(err)
	}

	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = accepted.Close() })
	return client, accepted
}

func lookups() map[string]func(connection) (socket, error) {
	return map[string]func(connection) (socket, error){"sock_diag": askKernel, "/proc": searchProc}
}

func TestBothLookupsFindTheSocketOfTheClient(t *testing.T) {
	for name, c := range map[string]struct {
		addr   string
		family int
	}{
		"IPv4":                     {"127.0.0.1:0", unix.AF_INET},
		"another loopback address": {"127.0.0.2:0", unix.AF_INET},
		"IPv6":                     {"[::1]:0", unix.AF_INET6},
		"a mapped address":         {"127.0.0.1:0", unix.AF_INET6},
	} {
		t.Run(name, func(t *testing.T) {
			client, accepted := connect(t, c.addr, c.family)

			var stat unix.Stat_t
			if err := unix.Fstat(int(client.Fd()), &stat); err != nil {
				t.Fatal(err)
			}
			want := socket{uid: os.Geteuid(), inode: stat.Ino}

			for way, lookup := range lookups() {
				got, err := lookup(connection{client: endpoint(accepted.RemoteAddr()), server: endpoint(accepted.LocalAddr())})
				if got != want || err != nil {
					t.Errorf("%s finds %+v (%v), want %+v", way, got, err, want)
				}
			}
		})
	}
}

func TestAClosedSocketDoesNotCountAsThatOfRoot(t *testing.T) {
	guard := Guard{IsWorker: func(int) bool { return false }}
	client, accepted := connect(t, "127.0.0.1:0", unix.AF_INET)
	if err := guard.Admit(accepted.LocalAddr(), accepted.RemoteAddr()); err != nil {
		t.Fatalf("an open socket is refused: %v", err)
	}

	_ = client.Close()

	if err := guard.Admit(accepted.LocalAddr(), accepted.RemoteAddr()); !api.Is(err, api.Unavailable) {
		t.Errorf("got %v, want unavailable", err)
	}
}

func TestAListenerOnThePortOfAMissingClientDoesNotCount(t *testing.T) {
	server := listen(t, "127.0.0.1:0")
	other := listen(t, "127.0.0.1:0")

	err := Guard{}.Admit(server.Addr(), other.Addr())

	if !api.Is(err, api.Unauthorized) {
		t.Errorf("got %v, want unauthorized", err)
	}
}
