package web

import (
	"bufio"
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
)

// pipeServer reads requests from pipes, so that its time can be that of a bubble.
type pipeServer struct {
	net.Listener
	t      *testing.T
	budget *budget.Budget
	conns  chan net.Conn
	closed sync.Once
	tls    *tls.Config // of both sides; nil for plain HTTP
}

func (p *pipeServer) Accept() (net.Conn, error) {
	if conn, open := <-p.conns; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p *pipeServer) Close() error {
	p.closed.Do(func() { close(p.conns) })
	return nil
}

// withPipeServer runs a test without and with TLS.
func withPipeServer(t *testing.T, test func(*testing.T, *pipeServer)) {
	public, key, _ := ed25519.GenerateKey(nil)
	cert, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, key)
	if err != nil {
		t.Fatal(err)
	}
	secure := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert}, PrivateKey: key}}, InsecureSkipVerify: true}

	t.Run("plain", func(t *testing.T) { runPipeServer(t, nil, test) })
	t.Run("TLS", func(t *testing.T) { runPipeServer(t, secure, test) })
}

func runPipeServer(t *testing.T, secure *tls.Config, test func(*testing.T, *pipeServer)) {
	synctest.Test(t, func(t *testing.T) {
		p := &pipeServer{t: t, tls: secure, budget: budget.New(), conns: make(chan net.Conn)}
		s := &Server{cfg: Config{Budget: p.budget, Logger: slog.New(slog.DiscardHandler)}, connections: &busyConnections{busy: map[net.Conn]bool{}}}
		server := s.newHTTPServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, lease, err := s.readRequest(w, r, &session{})
			lease.Release()
			if err != nil {
				refuse(w, err)
			}
		}))
		defer server.Close()

		var listener net.Listener = meteredListener{Listener: p, budget: p.budget}
		if secure != nil {
			listener = tls.NewListener(listener, secure)
		}
		go server.Serve(listener)

		test(t, p)

		time.Sleep(time.Minute)
		if p.budget.Headers.TryTake(math.MaxInt) == nil || p.budget.Bodies.TryTake(math.MaxInt) == nil {
			t.Error("finished requests keep their memory")
		}
	})
}

// expect sends a request with a cookie and a body of these sizes. It pauses before the last byte.
func (p *pipeServer) expect(want string, cookie, body int, pause time.Duration) {
	p.t.Helper()
	p.expectUpload(want, cookie, body, func(w io.Writer) {
		io.WriteString(w, strings.Repeat(" ", body-1))
		time.Sleep(pause)
		io.WriteString(w, " ")
	})
}

// expectUpload is expect with a function that writes the body.
func (p *pipeServer) expectUpload(want string, cookie, body int, upload func(io.Writer)) {
	p.t.Helper()
	near, far := net.Pipe()
	p.t.Cleanup(func() { far.Close() })
	p.conns <- far
	if p.tls != nil {
		near = tls.Client(near, p.tls)
	}

	go func() {
		const format = "POST / HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: %d\r\nCookie: %s\r\n\r\n"
		fmt.Fprintf(near, format, body, strings.Repeat("x", cookie))
		upload(near)
	}()

	response, err := http.ReadResponse(bufio.NewReader(near), nil)
	if err != nil {
		p.t.Error(err)
		return
	}
	response.Body.Close()
	go io.Copy(io.Discard, near) // TLS writes when it closes, and a pipe has no buffer

	if got := fmt.Sprint(response.StatusCode, " ", cmp.Or(response.Header.Get("Retry-After"), "-")); got != want {
		p.t.Errorf("a cookie of %d and a body of %d bytes: status and Retry-After are %s, want %s", cookie, body, got, want)
	}
}

const (
	accepted = "200 -"
	busy     = "503 1"
)

func TestAQuietNodeTakesTheLargestRequestAtAnySpeed(t *testing.T) {
	withPipeServer(t, func(_ *testing.T, p *pipeServer) {
		p.expect(accepted, http.DefaultMaxHeaderBytes, api.RequestBytesMax, time.Hour)
		p.expect("413 -", 1, api.RequestBytesMax+1, 0)
	})
}

func TestBeyondTheBudgetOnlyLargeRequestsWaitAndAreRefused(t *testing.T) {
	withPipeServer(t, func(_ *testing.T, p *pipeServer) {
		headers := p.budget.Headers.TryTake(math.MaxInt)
		bodies := p.budget.Bodies.TryTake(math.MaxInt)

		p.expect(accepted, 16<<10, budget.LargeBody-1, 0)
		p.expect(busy, 100_000, 1, 0)
		p.expect(busy, 1, api.RequestBytesMax, 0)

		time.AfterFunc(time.Second, headers.Release)
		time.AfterFunc(2*time.Second, bodies.Release)
		p.expect(accepted, 100_000, api.RequestBytesMax, 0)
	})
}

func TestALongRequestKeepsOnlyTheMemoryOfItsParsedHeaders(t *testing.T) {
	withPipeServer(t, func(_ *testing.T, p *pipeServer) {
		go p.expect(accepted, 900_000, 1, 30*time.Second)
		synctest.Wait()

		p.expect(accepted, 100_000, 1, 0)
	})
}

func TestASteadyUploadFinishesWhileOthersWait(t *testing.T) {
	withPipeServer(t, func(_ *testing.T, p *pipeServer) {
		const seconds, bytesPerSecond = 50, 5000

		p.expectUpload(accepted, 1, seconds*bytesPerSecond, func(w io.Writer) {
			for range seconds {
				time.Sleep(time.Second)
				p.budget.Bodies.TryTake(math.MaxInt).Release()
				io.WriteString(w, strings.Repeat(" ", bytesPerSecond))
			}
		})
	})
}

func TestAStalledUploadGivesWayToOthers(t *testing.T) {
	withPipeServer(t, func(t *testing.T, p *pipeServer) {
		go p.expect(busy, 1, api.RequestBytesMax, 30*time.Second)
		synctest.Wait()

		all, err := p.budget.Bodies.Take(t.Context(), math.MaxInt, api.HookWait)
		if err != nil {
			t.Error(err)
		}
		all.Release()
	})
}
