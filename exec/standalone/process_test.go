package standalone

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	executor "github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestAnExecutorIsNamedAfterItsHost(t *testing.T) {
	for host, want := range map[string]string{
		"web":                   "web",
		"Web-01.example.com":    "web-01",
		"my_laptop":             "my-laptop",
		"-odd-":                 "odd",
		"...":                   "",
		"":                      "",
		"höst":                  "h-st",
		strings.Repeat("a", 40): strings.Repeat("a", 32),
		strings.Repeat("a", 31) + "-" + strings.Repeat("b", 9): strings.Repeat("a", 31),

		"belfry-exec-5d8f7c9b6d-x7k2p":          "belfry-exec-5d8f7c9b6d-x7k2p",
		"belfry-exec-invoices-5d8f7c9b6d-x7k2p": "belfry-exec-invoices-5d8f7-x7k2p",
		strings.Repeat("a", 58) + "x7k2p":       strings.Repeat("a", 26) + "-x7k2p",
	} {
		name := nameOf(host)
		if name != want {
			t.Errorf("host %q: got the name %q, want %q", host, name, want)
		}
		err := Config{Executor: executor.Config{Name: name}.WithDefaults(), URL: "nats://127.0.0.1:4222", Credentials: "f"}.Validate()
		if (err == nil) != (want != "") {
			t.Errorf("name %q: got error %v, want one only for an empty name", name, err)
		}
	}
}

// An executor tries several times to reconnect before a restarted node takes it for lost, after wire.LostAfter.
func TestBackoff(t *testing.T) {
	for n := range 100 {
		pause := backoff(n)
		if pause <= 0 || pause > wire.LostAfter/4 {
			t.Errorf("got a pause of %v before attempt %d, want at most %v", pause, n, wire.LostAfter/4)
		}
		if n <= 1 && pause > reconnectMin {
			t.Errorf("got a first pause of %v, want at most %v", pause, reconnectMin)
		}
	}
}

func TestStartWaitsForANode(t *testing.T) {
	setting.Long(t)
	t.Run("nothing listens at the address", func(t *testing.T) { wantRetries(t, "127.0.0.1:1") })
	t.Run("a proxy closes each connection", func(t *testing.T) {
		proxy, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer proxy.Close()
		go func() {
			for {
				conn, err := proxy.Accept()
				if err != nil {
					return
				}
				_ = conn.Close()
			}
		}()
		wantRetries(t, proxy.Addr().String())
	})
}

// wantRetries starts an executor without a node at its address. Start must go on trying until its context ends.
func wantRetries(t *testing.T, addr string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), credential.File)
	if _, err := credential.Make(file); err != nil {
		t.Fatal(err)
	}
	p, err := New(Config{URL: "nats://user:hidden@" + addr, Credentials: file, Executor: executor.Config{Name: "one"}, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	cause := errors.New("the test ends the start")
	ctx, cancel := context.WithTimeoutCause(t.Context(), time.Second, cause)
	defer cancel()
	if err := p.Start(ctx); !errors.Is(err, cause) {
		t.Errorf("got error %v, want the cause of the context", err)
	}
	if err := errors.Join(p.Stop(t.Context()), p.Stop(t.Context()), p.Err()); err != nil {
		t.Error(err)
	}
	if message := unauthorized(p.cfg).Error(); strings.Contains(message, "hidden") || strings.Contains(message, "\n") {
		t.Errorf("got error %q, want one line without the password", message)
	}
}

func TestCheckListsInstalledPackages(t *testing.T) {
	setting.Long(t)
	venv := filepath.Join(t.TempDir(), "venv")
	if out, err := exec.Command("python3", "-m", "venv", "--without-pip", venv).CombinedOutput(); err != nil {
		t.Skipf("this Python cannot make a virtual environment: %v %s", err, out)
	}
	site, err := filepath.Glob(filepath.Join(venv, "lib", "python3*", "site-packages"))
	if err != nil || len(site) != 1 {
		t.Fatal(site, err)
	}
	for dir, metadata := range map[string]string{
		"zeta-1.0.dist-info":   "Metadata-Version: 2.1\nName: zeta\nVersion: 1.0\n",
		"Alpha-2.1.dist-info":  "Metadata-Version: 2.1\nName: Alpha\nVersion: 2.1\n",
		"broken-3.0.dist-info": "",
	} {
		if err := os.Mkdir(filepath.Join(site[0], dir), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(site[0], dir, "METADATA"), []byte(metadata), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	program := filepath.Join(venv, "bin", "python")
	offer, err := Check(t.Context(), Config{Python: python.Config{Python: program}, Executor: executor.Config{Slots: 3}})
	if err != nil {
		t.Fatal(err)
	}
	want := []Package{{"Alpha", "2.1"}, {"zeta", "1.0"}}
	if offer.Slots != 3 || offer.Python.Path != program || !strings.HasPrefix(offer.Python.Version, "3.") || !slices.Equal(offer.Python.Packages, want) {
		t.Errorf("got %+v, want 3 slots, the given Python and the packages %v", offer, want)
	}
	if _, err := Check(t.Context(), Config{Python: python.Config{Python: "/no/such/python"}}); err == nil || !strings.Contains(err.Error(), "--python") {
		t.Errorf("without Python: got error %v, want a hint to use --python", err)
	}
}

func TestACertificateIsReadAsEditorsSaveIt(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	raw, err := x509.CreateCertificate(rand.Reader, new(x509.Certificate), new(x509.Certificate), public, private)
	if err != nil {
		t.Fatal(err)
	}
	text := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: raw}))

	for form, saved := range map[string]string{
		"a byte order mark": "\uFEFF" + text,
		"UTF-16":            "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
		"CRLF":              strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":                strings.ReplaceAll(text, "\n", "\r"),
	} {
		path := filepath.Join(t.TempDir(), "certificate.pem")
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := readFingerprint(path); err != nil {
			t.Errorf("with %s: %v", form, err)
		}
	}
}
