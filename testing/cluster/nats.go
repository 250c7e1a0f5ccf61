package cluster

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
)

// NATS is an external NATS: one or more processes of the original nats-server.
type NATS struct {
	t       testing.TB
	Servers []*Server
}

// Server is one of its processes.
type Server struct {
	t    testing.TB
	Name string
	URL  string
	Dir  string // of its configuration and its store
	cmd  *exec.Cmd
	// version is that of NewNATSOf.
	version string
	log     *logged.Log
}

// natsBinary is the nats-server of go.mod, built once.
func natsBinary(t testing.TB) string {
	t.Helper()
	return buildOnce(t, "nats-server", "github.com/nats-io/nats-server/v2")
}

// JetStream is the configuration of a NATS that can keep the log. DIR stands for the
// server's directory.
const JetStream = `jetstream { store_dir: "DIR", sync_interval: always }` + "\n"

// NewNATS starts servers s1, s2, … with a configuration, to which it adds names and
// addresses. Several servers form a cluster. The end of the test kills them.
func NewNATS(t testing.TB, servers int, config string) *NATS {
	t.Helper()
	return NewNATSOf(t, "", servers, config)
}

// NewNATSOf is NewNATS with a version of the server, such as v2.10.7. "" is the version of go.mod.
func NewNATSOf(t testing.TB, version string, servers int, config string) *NATS {
	t.Helper()
	n := &NATS{t: t}
	addrs := port.Free(t, 2*servers)
	var routes []string
	for k := range servers {
		routes = append(routes, "nats://"+addrs[servers+k])
	}
	for k := range servers {
		s := &Server{t: t, Name: fmt.Sprint("s", k+1), URL: "nats://" + addrs[k], Dir: t.TempDir(), version: version}
		text := fmt.Sprintf("server_name: %s\nlisten: %q\n%s", s.Name, addrs[k], strings.ReplaceAll(config, "DIR", s.Dir))
		if servers > 1 {
			text += fmt.Sprintf("cluster { name: theirs, listen: %q, routes: [%s] }\n", addrs[servers+k], strings.Join(routes, ", "))
		}
		if err := os.WriteFile(s.conf(), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		n.Servers = append(n.Servers, s)
	}
	for _, s := range n.Servers {
		s.Start()
	}
	return n
}

// URL returns the addresses of all servers.
func (n *NATS) URL() string {
	var urls []string
	for _, s := range n.Servers {
		urls = append(urls, s.URL)
	}
	return strings.Join(urls, ",")
}

// Server returns the server of a name.
func (n *NATS) Server(name string) *Server {
	n.t.Helper()
	for _, s := range n.Servers {
		if s.Name == name {
			return s
		}
	}
	n.t.Fatalf("there is no NATS server %q", name)
	return nil
}

func (s *Server) program() string {
	s.t.Helper()
	if s.version == "" {
		return natsBinary(s.t)
	}
	return natsRelease(s.t, s.version)
}

func (s *Server) conf() string { return filepath.Join(s.Dir, "nats.conf") }

// Start runs the server and returns when it accepts connections.
func (s *Server) Start() {
	s.t.Helper()
	s.log = &logged.Log{}
	s.cmd = exec.Command(s.program(), "-c", s.conf())
	s.cmd.Stdout, s.cmd.Stderr = s.log, s.log
	if err := s.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(s.Kill)
	until := time.Now().Add(startTimeout)
	for {
		conn, err := net.Dial("tcp", strings.TrimPrefix(s.URL, "nats://"))
		if err == nil {
			_ = conn.Close() // it only shows that the server listens
			return
		}
		if time.Now().After(until) {
			s.t.Fatalf("the NATS server %s accepts no connections after %v: %s", s.Name, startTimeout, s.log)
		}
		time.Sleep(20 * time.Millisecond) // a real process, real time
	}
}

// Kill ends the server with SIGKILL. It may be called again.
func (s *Server) Kill() {
	if s.cmd == nil {
		return
	}
	_ = s.cmd.Process.Kill() // it may have ended by itself
	_ = s.cmd.Wait()         // a killed process always returns an error
	s.cmd = nil
}
