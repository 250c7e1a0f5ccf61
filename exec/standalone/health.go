package standalone

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"
)

// probeTimeout bounds each request to the health listener, and the idle time of its connection.
const probeTimeout = 10 * time.Second

// readiness says why the executor can take no runs. Any goroutine may ask it.
type readiness struct {
	check atomic.Pointer[func() error]
}

// follow lets a function decide from now on.
func (r *readiness) follow(check func() error) { r.check.Store(&check) }

// refuse gives the same reason from now on. All callers see it, so it must be a constant.
func (r *readiness) refuse(reason string) {
	r.follow(func() error { return errors.New(reason) })
}

// ServeHTTP answers /readyz.
func (r *readiness) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	check := *r.check.Load()
	if err := check(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_, _ = fmt.Fprintln(w, "ready") // the reader went away
}

// serveHealth answers probes on Config.HealthAddr until the end of Stop. Go closes the listener in each program that it
// starts, so no worker keeps the port.
func (p *Process) serveHealth(ctx context.Context) error {
	if p.cfg.HealthAddr == "" {
		return nil
	}

	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", p.cfg.HealthAddr)
	if err != nil {
		return fmt.Errorf("cannot serve health checks (%w): give another address with --health-addr", err)
	}

	// Liveness depends on nothing else. A restart would kill the runs in progress, and bring no node back.
	routes := http.NewServeMux()
	routes.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintln(w, "ok") })
	routes.Handle("GET /readyz", &p.readiness)

	server := &http.Server{
		Handler: routes, ReadHeaderTimeout: probeTimeout, ReadTimeout: probeTimeout, WriteTimeout: probeTimeout,
		ErrorLog: slog.NewLogLogger(p.cfg.Logger.Handler(), slog.LevelDebug),
	}
	go func() { _ = server.Serve(listener) }() // it ends only with Close

	p.onStop(func(context.Context) error {
		_ = listener.Close() // Serve may not have begun
		_ = server.Close()
		return nil
	})
	p.cfg.Logger.Info("this executor serves health checks", "addr", listener.Addr().String())
	return nil
}

// checkHealthAddr accepts "" and HOST:PORT.
func checkHealthAddr(addr string) error {
	if addr == "" {
		return nil
	}

	_, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = strconv.ParseUint(port, 10, 16)
	}
	if err != nil {
		return fmt.Errorf("--health-addr %q is not an address: write it like :8430 or 127.0.0.1:8430", addr)
	}
	return nil
}
