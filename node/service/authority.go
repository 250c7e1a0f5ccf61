package service

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"fmt"
)

// trustedBySystem is the authority of all certificates that callers accept without a setting of their own.
const trustedBySystem = "system"

// Authorities identifies what a caller may trust to accept a certificate. Two certificates that share an authority are
// interchangeable, so each node may have its own. chain is in DER, and begins with the node's certificate. With roots nil,
// those of the system count.
func Authorities(chain [][]byte, roots *x509.CertPool) (authorities []string) {
	var leaf *x509.Certificate
	intermediates := x509.NewCertPool()
	for _, raw := range chain {
		cert, err := x509.ParseCertificate(raw)
		if err != nil {
			continue // callers cannot use it either
		}
		if leaf == nil {
			leaf = cert
		}

		intermediates.AddCert(cert)
		authorities = append(authorities, issuerOf(cert))
	}
	if leaf == nil {
		return nil
	}

	// Public authorities take turns between several issuers. An expired certificate keeps its authority.
	_, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: intermediates, CurrentTime: leaf.NotBefore})
	if err == nil {
		authorities = append(authorities, trustedBySystem)
	}
	return authorities
}

// issuerOf identifies the issuer by name and key, because self-signed certificates often have the same name.
func issuerOf(cert *x509.Certificate) string {
	key := cert.AuthorityKeyId
	if len(key) == 0 && bytes.Equal(cert.RawIssuer, cert.RawSubject) {
		key = cert.SubjectKeyId
	}
	if len(key) == 0 && bytes.Equal(cert.RawIssuer, cert.RawSubject) {
		key = cert.RawSubjectPublicKeyInfo
	}

	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%x %x", cert.RawIssuer, key)))
}
