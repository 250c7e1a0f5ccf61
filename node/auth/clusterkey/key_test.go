package clusterkey_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
)

func TestAKeyIsReadAsPeopleSaveIt(t *testing.T) {
	key := clusterkey.New()
	line := strings.TrimSpace(key.Text())
	for name, c := range map[string]struct {
		content string
		valid   bool
	}{
		"without a line end":       {line, true},
		"from Notepad":             {"\ufeff" + line + " \r\n\r\n", true},
		"from PowerShell":          {"\xff\xfe" + strings.Join(strings.Split(line+"\r\n", ""), "\x00") + "\x00", true},
		"an empty file":            {"", false},
		"a key that was cut":       {line[:len(line)-2], false},
		"two keys":                 {key.Text() + key.Text(), false},
		"the secret of executors":  {string(credential.NewText()), false},
		"zeros, which mean no key": {clusterkey.Key{}.Text(), false},
	} {
		path := filepath.Join(t.TempDir(), clusterkey.File)
		if err := os.WriteFile(path, []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := clusterkey.Read(path)
		if (err == nil) != c.valid || (got == key) != c.valid || strings.Contains(fmt.Sprintf("%v %#v %v", got, got, err), line[30:50]) {
			t.Errorf("%s: got error %v, want valid=%t, and the key in no text", name, err, c.valid)
		}
	}
}

func TestOnlyAMissingFileMeansNoKey(t *testing.T) {
	path := filepath.Join(t.TempDir(), clusterkey.File)
	if key, err := clusterkey.Read(path); err != nil || !key.IsZero() {
		t.Errorf("got error %v for a missing file, want the zero key", err)
	}
	if err := os.Symlink("unmounted", path); err != nil {
		t.Fatal(err)
	}
	if _, err := clusterkey.Read(path); err == nil {
		t.Error("got no error for a link that leads nowhere")
	}
	if err := clusterkey.New().Create(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("got error %v, want that Create replaces nothing", err)
	}
}

// handshake returns the errors of both ends of a connection.
func handshake(t *testing.T, client, server *tls.Config) error {
	t.Helper()
	listener, err := tls.Listen("tcp", "127.0.0.1:0", server)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	served := make(chan error, 1)
	go func() {
		conn, err := listener.Accept()
		if err == nil {
			defer conn.Close()
			err = conn.(*tls.Conn).Handshake()
		}
		served <- err
	}()
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	return errors.Join(tls.Client(conn, client).Handshake(), <-served)
}

func TestNodesAcceptOnlyNodesWithTheirKey(t *testing.T) {
	key := clusterkey.New()
	own, err1 := key.NodeTLS()
	again, err2 := key.NodeTLS()
	other, err3 := clusterkey.New().NodeTLS()
	public, _, err4 := key.Certificate([]string{own.ServerName})
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	if err := handshake(t, again, own); err != nil {
		t.Errorf("two nodes with the same key: %v", err)
	}
	for name, certs := range map[string][]tls.Certificate{"another key": other.Certificates, "the certificate for callers": {public}, "no certificate": {{}}} {
		careless := &tls.Config{InsecureSkipVerify: true, GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &certs[0], nil }}
		if handshake(t, careless, own) == nil {
			t.Errorf("a node accepts a client with %s", name)
		}
		if certs[0].Leaf != nil && handshake(t, own, &tls.Config{Certificates: certs}) == nil {
			t.Errorf("a node accepts a server with %s", name)
		}
	}
}

func TestCallersVerifyAllNodesWithOneFingerprintOrOneFile(t *testing.T) {
	key := clusterkey.New()
	first, authority, err1 := key.Certificate([]string{"10.0.0.1"})
	restarted, _, err2 := key.Certificate([]string{"10.0.0.1"})
	second, sameAuthority, err3 := key.Certificate([]string{"n2.example"})
	foreign, _, err4 := clusterkey.New().Certificate([]string{"n2.example"})
	pinned, err5 := credential.Pin(strings.ToUpper(credential.Fingerprint(first.Leaf)))
	if err := errors.Join(err1, err2, err3, err4, err5); err != nil {
		t.Fatal(err)
	}
	if !first.Leaf.Equal(restarted.Leaf) || !bytes.Equal(authority, sameAuthority) {
		t.Error("the certificates differ from one start to the next")
	}
	byFile := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "n2.example"}
	byFile.RootCAs.AppendCertsFromPEM(authority)
	for name, client := range map[string]*tls.Config{"the fingerprint": pinned, "the file": byFile} {
		if err := handshake(t, client, &tls.Config{Certificates: []tls.Certificate{second}}); err != nil {
			t.Errorf("with %s of the first node, the second is refused: %v", name, err)
		}
		if handshake(t, client, &tls.Config{Certificates: []tls.Certificate{foreign}}) == nil {
			t.Errorf("with %s, a node of another Belfry is accepted", name)
		}
	}
}
