package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// nginxMain is what a distribution puts around a site: both logs are on, and limits and timeouts keep their defaults.
const nginxMain = `daemon off; pid nginx.pid; user root; error_log stderr notice; events {}
http {
	access_log access.log;
	client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
	%s
}`

// Nginx is a real nginx with a configuration of node/manual/https.md.
type Nginx struct {
	// URL is https://localhost:PORT.
	URL string
	// CertFile and Fingerprint verify nginx: see SSL_CERT_FILE and client.Config.
	CertFile, Fingerprint string
	// Client trusts CertFile. It does not retry a POST.
	Client *http.Client

	t       testing.TB
	dir     string
	addr    string
	members *Members // nil in front of a single node
	cmd     *exec.Cmd
	stderr  *logged.Log
}

// GuideBlock returns the first block of code after a heading of node/manual/https.md that is in this language.
func GuideBlock(t testing.TB, heading, language string) string {
	t.Helper()
	guide, err := os.ReadFile("../../node/manual/https.md")
	if err != nil {
		t.Fatal(err)
	}

	_, section, _ := strings.Cut(string(guide), "# "+heading+"\n")
	_, block, _ := strings.Cut(section, "```"+language+"\n")
	block, _, found := strings.Cut(block, "```")
	if !found {
		t.Fatalf("the guide has no block of %s below %q", language, heading)
	}
	return block
}

// NewNginx prepares nginx with a site of the guide, on a free port and with a certificate of its own.
func NewNginx(t testing.TB, site string) *Nginx {
	t.Helper()
	n := &Nginx{t: t, dir: t.TempDir(), addr: port.Free(t, 1)[0], stderr: new(logged.Log)}
	n.URL = "https://" + strings.Replace(n.addr, "127.0.0.1", "localhost", 1)
	n.CertFile = filepath.Join(n.dir, "belfry.pem")

	certificate := WriteSelfSigned(t, n.dir)
	n.Fingerprint = credential.Fingerprint(certificate)
	roots := x509.NewCertPool()
	roots.AddCert(certificate)
	n.Client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}, Timeout: wait.Timeout}
	t.Cleanup(n.Client.CloseIdleConnections)

	site = strings.NewReplacer("listen 443", "listen "+n.addr, "/etc/ssl/private", n.dir, "/etc/ssl", n.dir, "/etc/nginx", n.dir).Replace(site)
	writeFile(t, filepath.Join(n.dir, "nginx.conf"), fmt.Appendf(nil, nginxMain, site))
	return n
}

// BehindNginx gives three members a cluster key and the flags of the guide, and prepares nginx with the guide's configuration
// for a cluster. Start the members next, and then nginx. Their HTTP ports speak TLS, and their NATS ports do not.
func (m *Members) BehindNginx() *Nginx {
	m.t.Helper()
	m.WriteNewKey()

	site := GuideBlock(m.t, "A cluster", "nginx")
	for k, p := range m.Nodes {
		site = strings.Replace(site, fmt.Sprintf("10.0.0.%d:8420", k+1), p.HTTP, 1)
		p.line = append(without(p.line, "--http-addr"), "--http-addr", Distant(p.HTTP), "--url", "https://belfry.example.com", "--trusted-proxy", "127.0.0.1")
	}

	n := NewNginx(m.t, site)
	n.members = m
	return n
}

// Distant respells an address of this machine, so that Go and Belfry take it for another one: a port there speaks TLS.
func Distant(addr string) string {
	_, number, _ := net.SplitHostPort(addr)
	return net.JoinHostPort("LOCALHOST", number)
}

// WriteNewKey makes a cluster key, and puts it into the data directory of each member in place of the old one.
func (m *Members) WriteNewKey() {
	m.t.Helper()
	key, err := exec.Command(Binary(m.t), "cluster", "key").Output()
	if err != nil {
		m.t.Fatal(err)
	}

	for _, p := range m.Nodes {
		writeFile(m.t, filepath.Join(p.Dir, clusterkey.File), key)
	}
}

// Start runs nginx until the test ends, and returns when it listens.
func (n *Nginx) Start() {
	n.t.Helper()
	if n.members != nil {
		n.copyCertificate()
	}

	n.cmd = exec.Command("nginx", "-p", n.dir, "-c", "nginx.conf", "-e", "stderr")
	n.cmd.Stderr = n.stderr
	if err := n.cmd.Start(); err != nil {
		Missing(n.t, err)
	}
	n.t.Cleanup(func() {
		_ = n.cmd.Process.Signal(syscall.SIGTERM) // SIGKILL would leave its worker behind
		_ = n.cmd.Wait()
		if n.t.Failed() {
			n.t.Logf("nginx logged:\n%s", n.stderr)
		}
	})

	wait.Until(n.t, "nginx listens", func() bool {
		if failures := n.stderr.With("[emerg]"); len(failures) > 0 {
			n.t.Fatal(failures)
		}
		return len(n.stderr.With("start worker process ")) > 0
	})
}

// RenewCertificate copies certificate.pem from the first member and reloads nginx, as the steps of a key renewal say.
// It returns when the former worker of nginx takes no more requests.
func (n *Nginx) RenewCertificate() {
	n.t.Helper()
	const retired = "gracefully shutting down"
	before := len(n.stderr.With(retired))

	n.copyCertificate()
	if out, err := exec.Command("nginx", "-p", n.dir, "-c", "nginx.conf", "-e", "stderr", "-s", "reload").CombinedOutput(); err != nil {
		n.t.Fatalf("nginx -s reload: %v: %s", err, out)
	}

	wait.Until(n.t, "nginx has reloaded", func() bool { return len(n.stderr.With(retired)) > before })
	n.Client.CloseIdleConnections()
}

func (n *Nginx) copyCertificate() {
	n.t.Helper()
	authority, err := os.ReadFile(filepath.Join(n.members.Nodes[0].Dir, credential.CertificateFile))
	if err != nil {
		n.t.Fatal(err)
	}

	writeFile(n.t, filepath.Join(n.dir, credential.CertificateFile), authority)
}

// Logs returns the error log and the access log.
func (n *Nginx) Logs() string {
	access, _ := os.ReadFile(filepath.Join(n.dir, "access.log")) // nginx may not have made it
	return n.stderr.String() + string(access)
}

// writeFile writes a private file, and makes its directory if that is missing.
func writeFile(t testing.TB, path string, content []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}
