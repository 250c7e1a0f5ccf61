package standalone

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
)

// trust returns the option by which the executor verifies its node: with Config.Fingerprint, or else with the certificate
// beside the credentials. Without both, the system's authorities verify a node that speaks TLS.
func trust(cfg Config) (_ nats.Option, err error) {
	fingerprint := cfg.Fingerprint
	if fingerprint == "" && !cfg.External {
		if fingerprint, err = readFingerprint(filepath.Join(filepath.Dir(cfg.Credentials), credential.CertificateFile)); err != nil {
			return nil, err
		}
	}
	if fingerprint == "" {
		return func(*nats.Options) error { return nil }, nil
	}
	pinned, err := credential.Pin(fingerprint)
	if err != nil {
		return nil, err
	}
	verify := pinned.VerifyConnection
	pinned.VerifyConnection = func(state tls.ConnectionState) error { // nats.go does not report why a reconnect has failed
		err := verify(state)
		if err != nil {
			cfg.Logger.Warn("the node cannot be verified: if its cluster key or certificate is new, copy executors.key and certificate.pem again, and restart this executor", "error", err)
		}
		return err
	}

	// An impostor would just offer no TLS. Only a node's loopback address may lack it.
	if isLoopback(cfg.URL) {
		return nats.SetCustomDialer(optionalTLS{pinned}), nil
	}
	return nats.Secure(pinned), nil
}

// readFingerprint returns "" if the file is missing.
func readFingerprint(path string) (string, error) {
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("%w: let the user of this executor read the node's certificate", err)
	}
	if fingerprint := credential.FingerprintOfPEM(raw); fingerprint != "" {
		return fingerprint, nil
	}
	return "", fmt.Errorf("%s contains no certificate: copy it from the node's data directory again", path)
}

// isLoopback tells whether all addresses of a list are on this machine.
func isLoopback(addresses string) bool {
	for addr := range strings.SplitSeq(credential.ShownAddresses(addresses), ",") {
		u, err := url.Parse("nats://" + strings.TrimPrefix(addr, "nats://"))
		if err != nil || !credential.IsLoopback(u.Hostname()) {
			return false
		}
	}
	return true
}

// untrusted tells whether a connection has failed because the node is not the one that the executor expects.
func untrusted(err error) bool {
	return errors.Is(err, nats.ErrTLS) && !unreachable(err) || errors.Is(err, credential.ErrFingerprint) || errors.Is(err, nats.ErrSecureConnWanted)
}
