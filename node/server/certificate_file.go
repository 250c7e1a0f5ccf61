package server

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// clearCertificateFile frees the name credential.CertificateFile in the data directory. It deletes the file only if a node
// wrote it, since operators give their own certificates that name, too.
func (n *Node) clearCertificateFile() error {
	path := n.dir.Join(credential.CertificateFile)
	found, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	for _, given := range []string{n.cfg.TLSCert, n.cfg.TLSKey} {
		if info, err := os.Stat(given); err == nil && os.SameFile(found, info) {
			return &LastingError{Err: fmt.Errorf("%s is where Belfry keeps its own certificate: rename your file, and give the new name to --tls-cert or --tls-key", path)}
		}
	}

	if isOwnAuthority(path) {
		return os.Remove(path)
	}

	aside, err := datadir.MoveAside(path, path, "foreign")
	if err != nil {
		return err
	}
	n.cfg.Logger.Warn("a file had the name of Belfry's own certificate, so it was renamed", "from", path, "to", aside)
	return nil
}

// certificateExpiry returns when the certificate of --tls-cert expires, or the zero time without one.
func (n *Node) certificateExpiry() time.Time {
	if n.cert == nil || n.cert.certFile == "" {
		return time.Time{}
	}
	return n.cert.get().Leaf.NotAfter
}

// isOwnAuthority reports whether a file has only the authority of clusterkey.Key.Certificate, of any cluster key.
func isOwnAuthority(path string) bool {
	const neverExpires = 9999

	text, _ := os.ReadFile(path) // an unreadable file counts as foreign
	block, rest := pem.Decode(text)
	if block == nil || len(rest) > 0 {
		return false
	}

	cert, err := x509.ParseCertificate(block.Bytes)
	return err == nil && cert.IsCA && strings.HasPrefix(cert.Subject.CommonName, "Belfry ") && cert.NotAfter.Year() == neverExpires
}
