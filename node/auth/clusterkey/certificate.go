package clusterkey

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"strings"
	"time"
)

const (
	// nodeName is in the certificate of every node, since nodes may change their addresses.
	nodeName = "node.belfry.invalid"
	// serialBytes is below the 20 bytes that a serial number may have.
	serialBytes = 16
)

// NodeTLS returns the settings for both ends of a connection between nodes. Each end accepts only a node with the same key.
func (k Key) NodeTLS() (*tls.Config, error) {
	private := ed25519.NewKeyFromSeed(k.derive("nodes"))
	node := template("Belfry node", []string{nodeName})
	node.ExtKeyUsage = append(node.ExtKeyUsage, x509.ExtKeyUsageClientAuth)
	cert, err := sign(node, node, private)
	if err != nil {
		return nil, err
	}
	trusted := x509.NewCertPool()
	trusted.AddCert(cert.Leaf)
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, SessionTicketsDisabled: true,
		ServerName: nodeName, RootCAs: trusted,
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: trusted,
	}, nil
}

// Certificate returns what a node shows to callers who reach it under one of hosts. Its public key is the same on all nodes,
// and is not that of NodeTLS. Programs that verify host names trust authority, a PEM text that is the same on all nodes, too.
func (k Key) Certificate(hosts []string) (cert tls.Certificate, authority []byte, err error) {
	private, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), k.derive("callers")) // browsers refuse Ed25519
	if err != nil {
		return cert, nil, fmt.Errorf("no certificate follows from this cluster key (%w): make another key", err) // one key in 2³²
	}
	issuer := template("Belfry "+k.ID(), nil)
	issuer.IsCA, issuer.MaxPathLenZero, issuer.KeyUsage = true, true, x509.KeyUsageCertSign
	root, err := sign(issuer, issuer, private)
	if err != nil {
		return cert, nil, err
	}
	cert, err = sign(template("Belfry", hosts), root.Leaf, private)
	return cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Leaf.Raw}), err
}

// template describes a server's certificate that never expires, and is valid on a machine with a wrong clock.
func template(name string, hosts []string) *x509.Certificate {
	serial := sha256.Sum256([]byte(name + strings.Join(hosts, " "))) // Firefox refuses two certificates with one serial number
	cert := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, SerialNumber: new(big.Int).SetBytes(serial[:serialBytes]),
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, BasicConstraintsValid: true,
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			cert.IPAddresses = append(cert.IPAddresses, ip)
		} else {
			cert.DNSNames = append(cert.DNSNames, host)
		}
	}
	return cert
}

// sign uses no random numbers, so each start has the same certificate, and a browser's exception for it holds.
func sign(cert, issuer *x509.Certificate, private crypto.Signer) (tls.Certificate, error) {
	raw, err := x509.CreateCertificate(nil, cert, issuer, private.Public(), private)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("make the certificate %q: %w", cert.Subject.CommonName, err)
	}
	leaf, err := x509.ParseCertificate(raw)
	return tls.Certificate{Certificate: [][]byte{raw}, PrivateKey: private, Leaf: leaf}, err
}
