package standalone

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/logging"
)

const (
	// reconnectMin and reconnectMax are the first and the longest pause between two attempts to
	// connect. The longest is much shorter than wire.LostAfter, after which a restarted node
	// considers silent executors lost.
	reconnectMin = 50 * time.Millisecond
	reconnectMax = time.Second
	// dialMax bounds one attempt to connect.
	dialMax = 5 * time.Second
	// The executor pings the node every pingEvery. After pingsMax pings without an answer, it
	// closes the connection: the node's machine may be down.
	pingEvery = 2 * time.Second
	pingsMax  = 2
	// bufferBytesMax bounds the messages that are buffered while there is no connection. Output
	// beyond it is lost. Reports are repeated anyway.
	bufferBytesMax = 32 << 20
)

// backoff returns the pause after the nth failed attempt to connect. The pause doubles each time. Up to
// half of it is random, so that executors do not all connect at the same moment.
func backoff(n int) time.Duration {
	pause := reconnectMax
	if n < 6 { // from 6 on, the doubled pause exceeds reconnectMax
		pause = min(reconnectMin<<max(0, n-1), reconnectMax)
	}
	return pause - rand.N(pause/2)
}

// login returns the options for the login. At a node, the process uses the key that it derives from the
// node's secret and its own name. At an external NATS, it uses the credentials of its Config.
func login(cfg Config) ([]nats.Option, error) {
	trusted, err := trust(cfg)
	if err != nil {
		return nil, err
	}
	options := []nats.Option{trusted}
	if cfg.External {
		if cfg.Creds != "" {
			if _, err := os.Stat(cfg.Creds); err != nil {
				return nil, fmt.Errorf("--nats-creds: %w: name a file with credentials", err)
			}
			options = append(options, nats.UserCredentials(cfg.Creds))
		}
		return options, nil
	}
	credential.Protect(cfg.Credentials, cfg.Logger)
	secret, err := credential.Read(cfg.Credentials)
	if err != nil {
		return nil, err
	}
	key, err := secret.Key(cfg.Executor.Name)
	if err != nil {
		return nil, err
	}
	public, err := key.PublicKey()
	if err != nil {
		return nil, fmt.Errorf("public key: %w", err)
	}
	return append(options, nats.Nkey(public, key.Sign)), nil
}

// connect connects to the node. It retries until ctx ends. Later, the connection reconnects by itself.
// If the node rejects the credentials, connect returns an error. When that happens on a reconnect, it
// is only logged, because somebody may be restoring the node.
func connect(ctx context.Context, cfg Config, login []nats.Option) (*nats.Conn, error) {
	log := cfg.Logger.With("executor", cfg.Executor.Name)
	options := append([]nats.Option{
		nats.Name(cfg.Executor.Name), // so that the server knows whose key to expect
		nats.CustomInboxPrefix("_INBOX_" + cfg.Executor.Name),
		nats.Timeout(dialMax),
		nats.PingInterval(pingEvery),
		nats.MaxPingsOutstanding(pingsMax),
		nats.MaxReconnects(-1),
		nats.CustomReconnectDelay(backoff),
		nats.IgnoreAuthErrorAbort(),
		nats.ReconnectBufSize(bufferBytesMax),
		nats.DisconnectErrHandler(func(nc *nats.Conn, err error) {
			if !nc.IsClosed() && err != nil {
				log.WarnContext(logging.Alarm("node"), "the node does not answer: runs go on, and the connection is tried again", "addr", credential.ShownAddresses(cfg.URL), "error", err)
			}
		}),
		nats.ReconnectHandler(func(nc *nats.Conn) {
			log.InfoContext(logging.State("node"), "the node answers again", "addr", credential.ShownAddresses(nc.ConnectedUrl()))
		}),
		nats.ErrorHandler(func(_ *nats.Conn, sub *nats.Subscription, err error) {
			if errors.Is(err, nats.ErrAuthorization) {
				err = unauthorized(cfg)
			}
			subject := ""
			if sub != nil {
				subject = sub.Subject
			}
			log.Warn("the node reports an error to this executor: see the node's log", "error", err, "subject", subject)
		}),
	}, login...)
	if !cfg.External {
		options = append(options, credential.KeepDiscovered)
	}

	for n := 1; ; n++ {
		nc, err := nats.Connect(cfg.URL, options...)
		switch {
		case err == nil:
			if n > 1 {
				log.InfoContext(logging.State("node"), "the node answers", "addr", credential.ShownAddresses(nc.ConnectedUrl()))
			}
			return nc, nil
		case errors.Is(err, nats.ErrAuthorization):
			return nil, unauthorized(cfg)
		case untrusted(err) && !cfg.External:
			return nil, fmt.Errorf("the node at %s cannot be verified (%w): copy its %s beside %s; if it has --tls-cert, delete that copy, use a name in its certificate, and name a private certificate authority in SSL_CERT_FILE", credential.ShownAddresses(cfg.URL), err, credential.CertificateFile, cfg.Credentials)
		case !unreachable(err):
			return nil, fmt.Errorf("cannot connect to %s: %w: check --nats", credential.ShownAddresses(cfg.URL), credential.ConnectError(err))
		case n == 1:
			log.WarnContext(logging.Alarm("node"), "no node answers yet, and the connection is tried again: start a node, or name another with --nats", "addr", credential.ShownAddresses(cfg.URL), "error", err)
		}
		select {
		case <-time.After(backoff(n)):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func unauthorized(cfg Config) error {
	if cfg.External {
		return fmt.Errorf("NATS at %s refuses executor %s: give other credentials in the URL of --nats or with --nats-creds", credential.ShownAddresses(cfg.URL), cfg.Executor.Name)
	}
	return fmt.Errorf("the node at %s refuses executor %s: give the %s of its data directory with --credentials, and a --name that is not the node's own",
		credential.ShownAddresses(cfg.URL), cfg.Executor.Name, credential.File)
}

// unreachable says whether a retry may help. That includes a server that accepts the connection but
// does not answer: it may be stopping, or be a proxy without a node behind it.
func unreachable(err error) bool {
	var network *net.OpError
	return errors.Is(err, nats.ErrNoServers) || errors.Is(err, nats.ErrTimeout) || errors.Is(err, io.EOF) || errors.As(err, &network)
}
