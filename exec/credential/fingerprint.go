package credential

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
)

// CertificateFile is the name of Belfry's own certificate in a node's data directory. It is no secret.
const CertificateFile = "certificate.pem"

const fingerprintPrefix = "sha256:"

// ErrFingerprint says that a node has shown another certificate than the one that Pin was given.
var ErrFingerprint = errors.New("the node's certificate has another fingerprint")

// Fingerprint names the public key of a certificate, as "sha256:" and 64 hexadecimal digits.
func Fingerprint(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.RawSubjectPublicKeyInfo)
	return fingerprintPrefix + hex.EncodeToString(sum[:])
}

// FingerprintOfPEM returns the Fingerprint for the content of a CertificateFile, or "" if that has no certificate.
func FingerprintOfPEM(raw []byte) string {
	block, _ := pem.Decode([]byte(textOf(raw)))
	if block == nil {
		return ""
	}

	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return ""
	}
	return Fingerprint(cert)
}

// Pin returns the settings of a client that accepts only a server with this Fingerprint, under any host name.
// The fingerprint may lack "sha256:", and may have capitals and colons.
func Pin(fingerprint string) (*tls.Config, error) {
	digits := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(fingerprint)), fingerprintPrefix)
	sum, err := hex.DecodeString(strings.ReplaceAll(digits, ":", ""))
	if err != nil || len(sum) != sha256.Size {
		return nil, errors.New("a fingerprint is sha256: and 64 hexadecimal digits: copy it from the log of the node's start")
	}
	want := fingerprintPrefix + hex.EncodeToString(sum)
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection checks the key, and the handshake proves that the server has it
		VerifyConnection: func(state tls.ConnectionState) error {
			if got := Fingerprint(state.PeerCertificates[0]); got != want {
				return fmt.Errorf("%w: it is %s, not %s", ErrFingerprint, got, want)
			}
			return nil
		},
	}, nil
}
