package web

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
)

const (
	// freeHeaderBytes of each request need no budget. That covers a TLS handshake, usual headers, and one record of the body.
	freeHeaderBytes = 24 << 10
	// hugeHeaderBytes is more than any browser or proxy sends. Larger headers are read one request at a time.
	hugeHeaderBytes = 64 << 10
	// headerReadMax keeps TLS from reading far into the body, in bytes.
	headerReadMax = 4 << 10
	// costPerHeaderByte is the memory for a byte of the shortest lines. Below TLS, the lines cannot be counted.
	costPerHeaderByte = 20
	// costPerHeaderLine is the memory of a parsed line besides its text, in bytes.
	costPerHeaderLine = 100
)

// meteredListener gives each connection a headerMeter. It lies below TLS, because net/http needs a *tls.Conn.
type meteredListener struct {
	net.Listener
	budget *budget.Budget
}

func (l meteredListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &headerMeter{Conn: conn, budget: l.budget}, nil
}

// headerMeter charges headers to the budget while they arrive: net/http reads up to 1 MiB of them before it calls a handler.
type headerMeter struct {
	net.Conn
	budget *budget.Budget

	mu      sync.Mutex
	parsed  bool // the headers of the current request have ended
	bytes   int  // of those headers
	lease   *budget.Lease
	huge    *budget.Lease
	refusal error // once set, every Read fails
}

// meterKey is the key of a connection's headerMeter in the context of its requests.
type meterKey struct{}

func meterOf(conn net.Conn) *headerMeter {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	return conn.(*headerMeter)
}

func (m *headerMeter) Read(p []byte) (int, error) {
	inHeaders, err := m.charge()
	if err != nil {
		return 0, &net.OpError{Op: "read", Err: err} // to other errors, net/http responds with 400
	}
	if !inHeaders {
		return m.Conn.Read(p)
	}

	n, err := m.Conn.Read(p[:min(len(p), headerReadMax)])

	m.mu.Lock()
	defer m.mu.Unlock()
	m.bytes += n
	return n, err
}

// charge takes memory ahead of the headers, in two steps. With many small steps, concurrent requests would all stop halfway.
func (m *headerMeter) charge() (inHeaders bool, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	switch {
	case m.parsed, m.refusal != nil:
	case m.bytes > freeHeaderBytes && m.lease == nil:
		m.lease, m.refusal = m.take(m.budget.Headers, hugeHeaderBytes)
	case m.bytes > hugeHeaderBytes && m.huge == nil:
		m.huge, m.refusal = m.take(m.budget.HugeHeaders, http.DefaultMaxHeaderBytes)
	}
	return !m.parsed, m.refusal
}

// take waits for the memory of headers of some size. The wait does not count against the client's headerTimeout.
func (m *headerMeter) take(pool *budget.Pool, size int) (*budget.Lease, error) {
	lease, err := pool.Take(context.Background(), size*costPerHeaderByte, budget.Wait)
	_ = m.SetReadDeadline(time.Now().Add(headerTimeout)) // the next read reports a closed connection
	return lease, err
}

// note is http.Server.ConnState. A connection becomes active when its headers have ended or failed.
func (m *headerMeter) note(conn net.Conn, state http.ConnState) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.parsed = state == http.StateActive
	if !m.parsed || m.refusal != nil {
		m.lease.Release()
		m.huge.Release()
		m.lease = nil
		m.huge = nil
		m.bytes = 0
	}
	if m.parsed && m.refusal != nil {
		m.refuse(conn)
	}
}

// refuse responds in place of a handler. conn is the connection above TLS.
func (m *headerMeter) refuse(conn net.Conn) {
	body := api.JSON(api.ErrorBody{Error: api.AsError(m.refusal)})
	response := http.Response{
		StatusCode: http.StatusServiceUnavailable, ProtoMajor: 1, ProtoMinor: 1, Close: true,
		Header:        http.Header{"Content-Type": {"application/json"}, "Retry-After": {retryAfter}},
		ContentLength: int64(len(body)), Body: io.NopCloser(bytes.NewReader(body)),
	}

	// An error here means that the client is gone.
	_ = conn.SetDeadline(time.Now().Add(headerTimeout))
	_ = response.Write(conn)
	_, _ = io.Copy(io.Discard, m.Conn) // unread bytes would reset the connection, and lose the response
	_ = m.Close()
}

// settle lowers the charge to what the parsed headers take. An event stream keeps them for hours.
func (m *headerMeter) settle(header http.Header) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.lease == nil {
		return
	}

	cost := m.bytes
	for _, values := range header {
		cost += len(values) * costPerHeaderLine
	}

	fits := m.lease.Resize(cost)
	if fits {
		m.huge.Release()
	}
}

func settlingHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Context().Value(meterKey{}).(*headerMeter).settle(r.Header)
		next.ServeHTTP(w, r)
	})
}
