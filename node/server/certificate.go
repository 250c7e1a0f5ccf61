package server

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/service"
)

// certificate is what the ports for callers show. It is safe for concurrent use.
type certificate struct {
	certFile, keyFile string // "" for Belfry's own
	log               *slog.Logger

	mu      sync.Mutex
	current *tls.Certificate
	changed [2]time.Time // of the two files, when they were last read
	// authorities are those of current, and formerAuthorities those that it had until renewed.
	authorities, formerAuthorities []string
	renewed                        time.Time
}

// openCertificate prepares TLS for the ports of callers that need it. It keeps credential.CertificateFile in the data
// directory only while the node shows Belfry's own certificate, because executors pin that file.
func (n *Node) openCertificate() error {
	needed := n.secures(n.cfg.HTTPAddr) || n.securesNATS()
	if n.cfg.TLSCert != "" && !needed {
		return &LastingError{Err: errors.New("--tls-cert has no effect, because Belfry uses TLS only with authentication on, and only on addresses that others can reach: give such an --http-addr or --nats-addr without --insecure, or leave --tls-cert out")}
	}
	if err := n.clearCertificateFile(); err != nil {
		return err
	}
	if !needed {
		return nil
	}
	n.cert = &certificate{certFile: n.cfg.TLSCert, keyFile: n.cfg.TLSKey, log: n.cfg.Logger}
	if n.cfg.TLSCert != "" {
		if err := n.cert.reload(); err != nil {
			return &LastingError{Err: err}
		}
		if n.cert.problem() != "" {
			n.cfg.Logger.Warn("the certificate of --tls-cert has expired, so callers refuse this node: renew it")
		}
		return nil
	}
	own, authority, err := n.key.Certificate(n.cfg.certifiedHosts())
	if err != nil {
		return err
	}
	n.cert.current = &own
	n.cfg.Logger.Info("callers get Belfry's own certificate", "fingerprint", n.cert.fingerprint(), "file", n.dir.Join(credential.CertificateFile))
	return n.dir.Replace(credential.CertificateFile, authority)
}

// secures tells whether the port for callers at addr speaks TLS.
func (n *Node) secures(addr string) bool { return n.closed() && !n.cfg.DontListen && isRemote(addr) }

// securesNATS also counts the address that a member tells its callers.
func (n *Node) securesNATS() bool {
	return n.cfg.external() == nil && (n.secures(n.cfg.NATSAddr) || n.secures(n.cfg.advertised(n.cfg.NATSAddr)))
}

// config returns the settings of a port. They allow TLS 1.2, because some senders of webhooks know nothing newer.
func (c *certificate) config() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.get(), nil }}
}

func (c *certificate) fingerprint() string { return credential.Fingerprint(c.get().Leaf) }

// get returns the newest certificate that could be read. A renewal writes two files, so they do not match for a moment.
func (c *certificate) get() *tls.Certificate {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.certFile != "" && c.changed != c.modified() {
		if err := c.reload(); err != nil {
			c.log.Warn("the certificate's files have changed and cannot be used: callers get the former certificate", "error", err)
		}
	}
	return c.current
}

func (c *certificate) reload() error {
	c.changed = c.modified()
	pair, err := tls.LoadX509KeyPair(c.certFile, c.keyFile)
	if err != nil {
		return fmt.Errorf("--tls-cert %s and --tls-key %s cannot be used (%w): name the PEM files of a certificate and of its private key", c.certFile, c.keyFile, err)
	}
	c.current = &pair
	if authorities := service.Authorities(pair.Certificate, nil); !slices.Equal(authorities, c.authorities) {
		c.formerAuthorities = c.authorities
		c.authorities = authorities
		c.renewed = time.Now()
	}

	c.log.Info("callers get the certificate of --tls-cert", "fingerprint", credential.Fingerprint(pair.Leaf), "expires", pair.Leaf.NotAfter)
	return nil
}

// problem says that the operator's certificate has expired, or returns "". c may be nil.
func (c *certificate) problem() string {
	if c == nil || time.Now().Before(c.get().Leaf.NotAfter) {
		return ""
	}
	return fmt.Sprintf("the certificate %s has expired, so callers refuse this node: renew it", c.certFile)
}

func (c *certificate) modified() (times [2]time.Time) {
	for i, file := range []string{c.certFile, c.keyFile} {
		if info, err := os.Stat(file); err == nil {
			times[i] = info.ModTime()
		}
	}
	return times
}
