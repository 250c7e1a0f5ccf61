package credential_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/wait"
)

// server speaks just enough NATS to announce other servers.
type server struct {
	net.Listener
	t *testing.T
}

func listen(t *testing.T) server {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return server{Listener: l, t: t}
}

// accept serves one connection in the background.
func (s server) accept(announced ...server) <-chan net.Conn {
	accepted := make(chan net.Conn, 1)
	go func() {
		conn, err := s.Accept()
		if err != nil {
			return
		}
		defer conn.Close()

		accepted <- conn
		announce(conn, announced...)
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			if lines.Text() == "PING" {
				_, _ = fmt.Fprint(conn, "PONG\r\n")
			}
		}
	}()
	return accepted
}

func announce(conn net.Conn, servers ...server) {
	var urls []string
	for _, s := range servers {
		urls = append(urls, s.Addr().String())
	}
	list, _ := json.Marshal(urls) // strings cannot fail
	_, _ = fmt.Fprintf(conn, "INFO {\"connect_urls\":%s}\r\n", list)
}

// connect returns when KeepDiscovered has seen the first announcement.
func (s server) connect() *nats.Conn {
	s.t.Helper()
	learned := make(chan struct{})
	report := func(o *nats.Options) error {
		learn := o.ConnectedCB
		o.ConnectedCB = func(nc *nats.Conn) {
			learn(nc)
			close(learned)
		}
		return nil
	}

	nc, err := nats.Connect(s.Addr().String(), nats.Timeout(wait.Timeout), nats.MaxReconnects(-1), nats.ReconnectWait(time.Millisecond), credential.KeepDiscovered, report)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(nc.Close)

	<-learned
	return nc
}

func TestAConnectionLeavesAServerThatHasLostItsPeers(t *testing.T) {
	for name, then := range map[string]func(server){
		"the server takes it back": func(s server) { s.accept(s) },
		"the server dies":          func(s server) { _ = s.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			n1, n2, n3 := listen(t), listen(t), listen(t)
			accepted := n1.accept(n1, n2, n3)
			n2.accept(n2, n3)
			n3.accept(n2, n3)
			nc := n1.connect()
			conn := <-accepted

			announce(conn, n1)
			wait.Until(t, "nats.go forgets the others", func() bool { return len(nc.Servers()) == 1 })
			then(n1)
			_ = conn.Close()

			wait.Until(t, "the connection moves", func() bool {
				at := nc.ConnectedAddr()
				return at == n2.Addr().String() || at == n3.Addr().String()
			})
		})
	}
}

func TestOneServerThatIsGoneStaysForgotten(t *testing.T) {
	n1, n2, n3 := listen(t), listen(t), listen(t)
	accepted := n1.accept(n1, n2, n3)
	nc := n1.connect()

	announce(<-accepted, n1, n2)
	wait.Until(t, "nats.go forgets n3", func() bool { return len(nc.Servers()) == 2 })
	nc.ReconnectHandler()(nc)

	if got := nc.Servers(); len(got) != 2 {
		t.Errorf("the connection knows %v, want n1 and n2", got)
	}
}
