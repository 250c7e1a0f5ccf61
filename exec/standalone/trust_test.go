package standalone

import (
	"crypto/x509"
	"log/slog"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/natstest"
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
