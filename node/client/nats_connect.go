package client

import (
	"context"
	"errors"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
)

// reconnectWait is the pause before the next attempt to connect. A node restarts within seconds, so
// the default of nats.go, 2 s, is too long.
const reconnectWait = 250 * time.Millisecond

// A node closes the connections of a token that has ended, and of a user whose role has changed. The first rounds of
// reconnects are quick, since nats.go gives up only after the second refusal.
const (
	quickReconnects    = 2
	quickReconnectWait = 40 * time.Millisecond
)

// reconnectDelay is the pause after a round of attempts to reconnect with a token.
func reconnectDelay(round int) time.Duration {
	if round <= quickReconnects {
		return spread(quickReconnectWait)
	}
	return spread(reconnectWait)
}

// startingMax is how long Connect without a deadline waits for a node that reads its log. Such a node does not know
// the tokens yet, and closes their connections. During a failover of up to 9 s, it does the same with a revoked token.
const startingMax = 10 * time.Second

// A frozen server does not close its connections. After pingsMax missing answers to pings, the client
// connects to the next server.
const (
	pingEvery = time.Second
	pingsMax  = 2
)

// Limits of the time that a server may take to accept a connection.
const (
	// dialTimeout is short, so that the client soon tries the next server.
	dialTimeout = nats.DefaultTimeout
	// slowDialTimeout is for a slow network. The connection keeps it for its reconnects.
	slowDialTimeout = 30 * time.Second
)

func connectNATS(ctx context.Context, cfg Config) (*Client, error) {
	how := cfg.login()
	secured, err := cfg.loginOptions(how)
	if err != nil {
		return nil, err
	}
	current := &attempts{pending: map[*attempt]struct{}{}}
	options := append([]nats.Option{
		nats.Name(cfg.Name),
		nats.MaxReconnects(-1),
		nats.ReconnectWait(reconnectWait),
		nats.PingInterval(pingEvery),
		nats.MaxPingsOutstanding(pingsMax),
		// Without a connection, a request fails at once and the client retries it. nats.go must not
		// send it after the client has given up.
		nats.ReconnectBufSize(-1),
		nats.DisconnectErrHandler(current.disconnected),
		nats.ErrorHandler(current.failed),
	}, cfg.Options...)
	options = append(options, secured...)

	nc, err := connect(ctx, cfg, append(options, credential.KeepDiscovered))
	if err != nil {
		return nil, err
	}
	return newOwner(cfg, &natsTransport{nc: nc, suffix: subjectSuffix(nc), login: how, attempts: current}), nil
}

// connect tries to connect until ctx ends, or once if ctx has no deadline.
func connect(ctx context.Context, cfg Config, options []nats.Option) (*nats.Conn, error) {
	deadline, patient := ctx.Deadline()
	timeout, pause, begun := dialTimeout, firstRetry, time.Now()
	for {
		started := time.Now()
		nc, err := dialAny(ctx, cfg, append([]nats.Option{nats.Timeout(timeout)}, options...))
		if err == nil {
			return nc, nil
		}
		failure := connectError(cfg, err)
		starting := cfg.Token != "" && closedByServer(err) && time.Since(begun) < startingMax
		_, unreadable := errors.AsType[*url.Error](err)
		if !patient && !starting || unreadable || temporary(failure) == nil || !sleep(ctx, pause) {
			if errors.Is(ctx.Err(), context.Canceled) {
				return nil, context.Cause(ctx)
			}
			return nil, failure
		}
		pause = min(2*pause, longestRetry)
		if time.Since(started) >= timeout { // a server accepts connections, but slowly
			share := time.Until(deadline) / time.Duration(1+strings.Count(cfg.URL, ","))
			timeout = min(max(timeout, share), slowDialTimeout)
		}
	}
}

// closedByServer reports whether a server has accepted a connection and closed it without a reason.
func closedByServer(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// dialAny is dial, and finds out why the servers refuse a login. nats.go reports only the last server that it has
// tried, so a node that is stopped, frozen or unreachable would hide the answer of the others.
func dialAny(ctx context.Context, cfg Config, options []nats.Option) (*nats.Conn, error) {
	nc, err := dial(ctx, cfg.URL, options)
	servers := strings.FieldsFunc(cfg.URL, func(r rune) bool { return r == ',' || r == ' ' })
	if err == nil || len(servers) < 2 || temporary(connectError(cfg, err)) == nil {
		return nc, err
	}

	probing, cancel := context.WithCancel(ctx)
	defer cancel()

	reasons := make(chan error, len(servers))
	for _, server := range servers {
		go func() { reasons <- probeNATS(probing, server, options) }()
	}

	for range servers {
		switch reason := <-reasons; {
		case reason == nil:
			return dial(ctx, cfg.URL, options)
		case temporary(connectError(cfg, reason)) == nil:
			return nil, reason
		case closedByServer(reason):
			err = reason
		}
	}
	return nil, err
}

// probeNATS returns why one server takes no connection, or nil if it takes one.
func probeNATS(ctx context.Context, server string, options []nats.Option) error {
	nc, err := dial(ctx, server, append(slices.Clip(options), nats.NoCallbacksAfterClientClose()))
	if err == nil {
		nc.Close()
	}
	return err
}

// dial tries each server once. It returns early if ctx ends.
func dial(ctx context.Context, addresses string, options []nats.Option) (*nats.Conn, error) {
	type result struct {
		nc  *nats.Conn
		err error
	}
	done := make(chan result)
	go func() {
		nc, err := nats.Connect(addresses, options...)
		select {
		case done <- result{nc, err}:
		case <-ctx.Done():
			if err == nil {
				nc.Close()
			}
		}
	}()
	select {
	case r := <-done:
		return r.nc, r.err
	case <-ctx.Done():
		return nil, nats.ErrNoServers
	}
}

func connectError(cfg Config, err error) error {
	addresses := cfg.URL
	if refused := cfg.login().refusal(credential.ShownAddresses(addresses), err); refused != nil {
		return refused
	}
	if untrusted := encryptionError(cfg, err); untrusted != nil {
		return untrusted
	}
	var unreachable *net.OpError
	switch {
	case cfg.Token != "" && closedByServer(err):
		return api.Errorf(api.Unavailable, "", "%s closes the connection, as a node does while it starts: try again, or check the address", credential.ShownAddresses(addresses))
	case errors.Is(err, nats.ErrNoServers), errors.As(err, &unreachable):
		return notRunning(credential.ShownAddresses(addresses))
	}
	return api.Errorf(api.Unavailable, "", "cannot connect to %s: %v: check the address", credential.ShownAddresses(addresses), credential.ConnectError(err))
}
