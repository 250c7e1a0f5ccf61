package membership

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"syscall"
	"time"
)

const (
	// A connection begins with raftByte if it carries Raft's messages, or with requestByte if it
	// carries one request. Raft itself uses neither as its first byte, so the port refuses a node
	// that speaks Raft without a greeting.
	raftByte, requestByte = 'R', 'B'
	// greetingBytesMax bounds the line with which a connection of Raft begins.
	greetingBytesMax = 1024
	// pendingMax is the number of connections that carry a request, or have not said yet what
	// they carry. The port closes further ones. Each ends after requestTimeout.
	pendingMax = 256
	// acceptPause is the pause after the port failed to accept a connection.
	acceptPause = 50 * time.Millisecond
)

// port is the TCP port of a member. The first byte of a connection says what it carries:
// Raft's messages, or one request.
type port struct {
	listener net.Listener
	addr     string // at which the other members reach it
	logger   *slog.Logger
	tls      *tls.Config // nil in an open Belfry

	admitPeer func(local, remote net.Addr) error // Config.AdmitPeer

	raft     chan net.Conn // connections for Raft
	pending  chan struct{} // holds one for each pending connection
	closed   chan struct{}
	handlers sync.WaitGroup

	mu    sync.Mutex
	conns map[net.Conn]struct{} // all that came in; nil when the port is closed
}

func listen(cfg Config) (*port, error) {
	listener := cfg.listener
	host, _, err := net.SplitHostPort(cfg.Addr)
	if err == nil && listener == nil {
		listener, err = net.Listen("tcp", cfg.Addr)
	}
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("raft address %s is taken: stop the other program or choose another with --raft-addr", cfg.Addr)
	case err != nil:
		return nil, fmt.Errorf("cannot listen on raft address %s: %w; choose another with --raft-addr", cfg.Addr, err)
	}
	if host == "localhost" {
		host = "127.0.0.1"
	}
	number := listener.Addr().(*net.TCPAddr).Port
	return newPort(listener, net.JoinHostPort(cmp.Or(cfg.Advertise, host), strconv.Itoa(number)), cfg), nil
}

func newPort(listener net.Listener, addr string, cfg Config) *port {
	return &port{
		listener: listener, addr: addr, tls: cfg.TLS, logger: cfg.Logger, admitPeer: cfg.AdmitPeer,
		raft: make(chan net.Conn), pending: make(chan struct{}, pendingMax), closed: make(chan struct{}), conns: make(map[net.Conn]struct{}),
	}
}

// serve accepts connections until the port is closed. admit returns an error if a connection is not
// meant for this node's Raft. answer answers a request.
func (p *port) serve(admit func(greeting) error, answer func(request) response) {
	p.handlers.Go(func() {
		for {
			conn, err := p.listener.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err != nil {
				p.logger.Warn("the Raft port cannot accept connections at the moment: raise the limit of open files if that goes on", "addr", p.addr, "error", err)
				time.Sleep(acceptPause)
				continue
			}
			select {
			case p.pending <- struct{}{}:
				p.handlers.Go(func() {
					defer func() { <-p.pending }()
					p.handle(conn, admit, answer)
				})
			default:
				_ = conn.Close()
			}
		}
	})
}

func (p *port) handle(conn net.Conn, admit func(greeting) error, answer func(request) response) {
	in := &incoming{conn, p}
	if !p.track(in) {
		_ = conn.Close()
		return
	}
	kept, err := p.receive(in, admit, answer)
	if err != nil {
		p.logger.Debug("raft port refuses a connection", "from", conn.RemoteAddr().String(), "error", err)
	}
	if !kept {
		_ = in.Close()
	}
}

// receive answers a request, or passes the connection on to Raft. kept says that Raft has it now,
// so that the caller does not close it.
func (p *port) receive(conn net.Conn, admit func(greeting) error, answer func(request) response) (kept bool, err error) {
	if err := conn.SetDeadline(time.Now().Add(requestTimeout)); err != nil {
		return false, err
	}
	if conn, err = p.secure(conn); err != nil {
		return false, err
	}
	first := make([]byte, 1)
	if _, err := conn.Read(first); err != nil {
		return false, err
	}
	if err := p.checkPeer(conn); err != nil { // after the first byte, which a health check never sends
		return false, err
	}
	switch first[0] {
	case requestByte:
		var q request
		if err := json.NewDecoder(io.LimitReader(conn, requestBytesMax)).Decode(&q); err != nil {
			return false, fmt.Errorf("not a request: %w", err)
		}
		return false, json.NewEncoder(conn).Encode(answer(q))
	case tlsByte:
		return false, p.refuse(conn, errNeedsKey)
	case raftByte:
		g, err := readGreeting(conn)
		if err != nil {
			return false, fmt.Errorf("not a greeting: %w", err)
		}
		if err := errors.Join(admit(g), conn.SetDeadline(time.Time{})); err != nil {
			return false, err
		}
		select {
		case p.raft <- conn:
			return true, nil
		case <-p.closed:
		case <-time.After(requestTimeout): // Raft is down, or about to start
		}
		return false, errors.New("raft takes no connections")
	}
	return false, fmt.Errorf("it begins with byte %d", first[0])
}

// readGreeting reads one line and not a byte more, because Raft reads what follows.
func readGreeting(from io.Reader) (g greeting, err error) {
	line := make([]byte, 0, greetingBytesMax)
	for len(line) < greetingBytesMax {
		next := line[len(line) : len(line)+1]
		if _, err := io.ReadFull(from, next); err != nil {
			return g, err
		}
		if next[0] == '\n' {
			return g, json.Unmarshal(line, &g)
		}
		line = line[:len(line)+1]
	}
	return g, fmt.Errorf("it is longer than %d bytes", greetingBytesMax)
}

// close closes the port and its connections, and returns when no request is being answered. A node that does not listen
// has the port nil.
func (p *port) close() {
	if p == nil {
		return
	}
	p.mu.Lock()
	conns := p.conns
	p.conns = nil
	p.mu.Unlock()
	if conns == nil {
		return
	}
	close(p.closed)
	_ = p.listener.Close()
	for conn := range conns {
		_ = conn.Close()
	}
	p.handlers.Wait()
}

func (p *port) track(conn net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conns == nil {
		return false
	}
	p.conns[conn] = struct{}{}
	return true
}

// incoming is a connection that ends when the port is closed.
type incoming struct {
	net.Conn
	port *port
}

// Close implements net.Conn.
func (in *incoming) Close() error {
	in.port.mu.Lock()
	delete(in.port.conns, in)
	in.port.mu.Unlock()
	return in.Conn.Close()
}
