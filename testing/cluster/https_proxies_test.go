package cluster_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// distantHost is this machine, but Go and Belfry take it for another one. They use no proxy for "localhost".
const distantHost = "LOCALHOST"

// nginxMain only moves the files of nginx. All limits and timeouts keep their defaults.
const nginxMain = `daemon off; master_process off; pid nginx.pid; events {}
http {
	access_log off;
	client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
	%s
}`

// nginxVariants are further paths to the node, with settings that others may have.
const nginxVariants = `
	location /belfry/ { proxy_pass http://127.0.0.1:8420/; }
	location /small/ { proxy_pass http://127.0.0.1:8420/; client_max_body_size 10; }
	location /hasty/ { proxy_pass http://127.0.0.1:8420/; }
	location /hasty/api/function/ { proxy_pass http://127.0.0.1:8420/api/function/; proxy_read_timeout 300ms; }
	location /moved/ { rewrite ^/moved/(.*) /belfry/$1 permanent; }
`

// reverseProxy is a running nginx.
type reverseProxy struct{ url, certFile, fingerprint string }

// startNginx puts nginx before a node, with the configuration of the guide.
func startNginx(t *testing.T, node *cluster.Process) reverseProxy {
	guide, err := os.ReadFile("../../node/manual/https.md")
	if err != nil {
		t.Fatal(err)
	}
	_, site, _ := strings.Cut(string(guide), "```nginx\n")
	site, _, _ = strings.Cut(site, "```")
	site = strings.Replace(site, "location / ", nginxVariants+"location / ", 1)

	dir := t.TempDir()
	addr := port.Free(t, 1)[0]
	site = strings.NewReplacer("443", addr, "127.0.0.1:8420", node.HTTP, "/etc/ssl/private", dir, "/etc/ssl", dir).Replace(site)
	os.WriteFile(filepath.Join(dir, "nginx.conf"), fmt.Appendf(nil, nginxMain, site), 0o600)
	fingerprint := writeSelfSigned(t, dir)

	startListener(t, addr, "nginx", "-p", dir, "-c", "nginx.conf", "-e", "stderr")
	return reverseProxy{"https://" + asDistant(addr), filepath.Join(dir, "belfry.pem"), fingerprint}
}

func asDistant(addr string) string {
	_, number, _ := net.SplitHostPort(addr)
	return net.JoinHostPort(distantHost, number)
}

// startTinyproxy returns the address of an outgoing proxy for the user ann with the password sesame.
func startTinyproxy(t *testing.T) string {
	addr := port.Free(t, 1)[0]
	host, number, _ := net.SplitHostPort(addr)
	config := filepath.Join(t.TempDir(), "tinyproxy.conf")
	os.WriteFile(config, fmt.Appendf(nil, "Listen %s\nPort %s\nBasicAuth ann sesame\nLogLevel Critical\n", host, number), 0o600)

	startListener(t, addr, "tinyproxy", "-d", "-c", config)
	return addr
}

// startListener runs a program until the test ends, and returns when it listens.
func startListener(t *testing.T, addr, program string, args ...string) {
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		cluster.Missing(t, err)
	}
	t.Cleanup(func() { cmd.Wait() })

	wait.Until(t, program+" listens", func() bool {
		conn, err := net.Dial("tcp", addr)
		return err == nil && conn.Close() == nil
	})
}

// writeSelfSigned writes belfry.pem and belfry.key.
func writeSelfSigned(t *testing.T, dir string) (fingerprint string) {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	template := &x509.Certificate{DNSNames: []string{"localhost"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour)}
	template.Subject.CommonName = "localhost"
	public, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}

	private, _ := x509.MarshalPKCS8PrivateKey(key)
	os.WriteFile(filepath.Join(dir, "belfry.pem"), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: public}), 0o600)
	os.WriteFile(filepath.Join(dir, "belfry.key"), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600)

	certificate, _ := x509.ParseCertificate(public)
	return credential.Fingerprint(certificate)
}
