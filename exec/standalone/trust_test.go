package standalone

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// A node with a certificate for its HTTP port has no TLS on a NATS port on loopback.
func TestOnlyANodeOnLoopbackMayLackTLS(t *testing.T) {
	plain := natstest.Start(t, server.Options{}).Addr().String()

	for _, test := range []struct {
		name, url string
		connects  bool
	}{
		{"a loopback address", "nats://" + plain, true},
		{"another name for it", "nats://" + strings.Replace(plain, "127.0.0.1", "0.0.0.0", 1), false},
		{"a URL that asks for TLS", "tls://" + plain, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			cfg := Config{URL: test.url, External: true, Fingerprint: credential.Fingerprint(new(x509.Certificate)), Logger: slog.New(slog.DiscardHandler)}
			options, err := login(cfg)
			if err != nil {
				t.Fatal(err)
			}

			nc, err := connect(t.Context(), cfg, options)
			if err == nil {
				nc.Close()
			}
			if (err == nil) != test.connects {
				t.Errorf("got error %v, want a connection: %t", err, test.connects)
			}
		})
	}
}

// A node gains or loses TLS when it restarts with another --nats-addr.
func TestAnExecutorOnLoopbackReconnectsAfterAChangeOfTLS(t *testing.T) {
	secure, fingerprint := selfSigned(t)

	for _, test := range []struct {
		name          string
		before, after *tls.Config
	}{
		{"the node gains TLS", nil, secure},
		{"the node loses TLS", secure, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			node := natstest.Start(t, server.Options{TLSConfig: test.before, TLSTimeout: wait.Timeout.Seconds()})
			port := node.Addr().(*net.TCPAddr).Port

			cfg := Config{URL: "nats://" + node.Addr().String(), External: true, Fingerprint: fingerprint, Logger: slog.New(slog.DiscardHandler)}
			options, err := login(cfg)
			if err != nil {
				t.Fatal(err)
			}

			nc, err := connect(t.Context(), cfg, options)
			if err != nil {
				t.Fatal(err)
			}
			defer nc.Close()

			reconnected := make(chan struct{}, 1)
			nc.SetReconnectHandler(func(*nats.Conn) { reconnected <- struct{}{} })

			natstest.Stop(node)
			natstest.Start(t, server.Options{Host: "127.0.0.1", Port: port, TLSConfig: test.after, TLSTimeout: wait.Timeout.Seconds()})

			select {
			case <-reconnected:
			case <-time.After(wait.Timeout):
				t.Fatalf("the executor has not reconnected: %v", nc.LastError())
			}
		})
	}
}

func TestAnExecutorOnLoopbackRefusesAnotherCertificate(t *testing.T) {
	secure, _ := selfSigned(t)
	_, other := selfSigned(t)
	node := natstest.Start(t, server.Options{TLSConfig: secure, TLSTimeout: wait.Timeout.Seconds()})

	cfg := Config{URL: "nats://" + node.Addr().String(), External: true, Fingerprint: other, Logger: slog.New(slog.DiscardHandler)}
	options, err := login(cfg)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := connect(t.Context(), cfg, options); !errors.Is(err, credential.ErrFingerprint) {
		t.Errorf("got error %v, want %v", err, credential.ErrFingerprint)
	}
}

// selfSigned returns the settings of a server with a new certificate, and the fingerprint of that certificate.
func selfSigned(t *testing.T) (*tls.Config, string) {
	t.Helper()

	public, private, _ := ed25519.GenerateKey(nil)
	raw, err := x509.CreateCertificate(rand.Reader, new(x509.Certificate), new(x509.Certificate), public, private)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(raw)
	if err != nil {
		t.Fatal(err)
	}

	certificate := tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: private}
	return &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{certificate}}, credential.Fingerprint(leaf)
}
