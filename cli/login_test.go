package cli

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	natsserver "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/wait"
)

// The tests must not use the login of the person who runs them.
func TestMain(m *testing.M) {
	_ = os.Unsetenv(connection.TokenVariable) // these names are valid, so the calls cannot fail
	_ = os.Unsetenv("BELFRY_FINGERPRINT")
	_ = os.Unsetenv("BELFRY_SERVER")
	_ = os.Setenv("BELFRY_LOGIN_FILE", filepath.Join(os.TempDir(), "belfry-no-login-"+rand.Text()))
	m.Run()
}

// ownLoginFile gives a test its own file for logins.
func ownLoginFile(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "belfry", "login.json")
	t.Setenv("BELFRY_LOGIN_FILE", path)
	return path
}

// typed runs a command with an input, and returns the exit status and all output. With person, the input is a terminal.
func typed(t *testing.T, person bool, input string, args ...string) (int, string) {
	t.Helper()
	var out bytes.Buffer
	term := &terminal.Terminal{In: byteByByte{strings.NewReader(input)}, Out: &out, Errs: &out, Now: time.Now, IsTerminal: func(any) bool { return person }}
	return cmdkit.Report(term, execute(wait.Context(t), term, append([]string{"belfry"}, args...))), out.String()
}

// byteByByte lets each question read only its own line, as a terminal does.
type byteByByte struct{ io.Reader }

func (r byteByByte) Read(p []byte) (int, error) { return r.Reader.Read(p[:1]) }

// doorman is a NATS server that admits everybody and answers each request with a status.
type doorman struct {
	url      string
	password atomic.Value // of the last connection
}

func (d *doorman) Check(c natsserver.ClientAuthentication) bool {
	d.password.Store(c.GetOpts().Password)
	return true
}

func startDoorman(t *testing.T, status string, secure *tls.Config) *doorman {
	t.Helper()
	d := &doorman{}
	s := natstest.Start(t, natsserver.Options{CustomClientAuthentication: d, TLSConfig: secure, TLSTimeout: wait.Timeout.Seconds()})
	nc, err := nats.Connect("", nats.InProcessServer(s), nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	if _, err := nc.Subscribe("*.api.>", func(m *nats.Msg) { _ = m.Respond([]byte(status)) }); err != nil {
		t.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	d.url = "nats://" + s.Addr().String()
	return d
}

func TestAKeptTokenGoesOnlyToItsAddress(t *testing.T) {
	path, token := ownLoginFile(t), api.NewToken("ada", rand.Text())
	own, other := startDoorman(t, "{}", nil), startDoorman(t, "{}", nil)
	if status, out := typed(t, false, token+"\r\n", "login", "--nats", own.url); status != cmdkit.ExitDone || strings.Contains(out, token) {
		t.Fatalf("login: got status %d and %q, want success without the token", status, out)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("the file is %v, %v, want mode 0600", info, err)
	}
	for _, test := range []struct {
		args     []string
		server   *doorman
		password string
	}{
		{nil, own, token},
		{[]string{"--nats", strings.TrimPrefix(own.url, "nats://")}, own, token},
		{[]string{"--nats", other.url}, other, ""},
		{[]string{"--nats", strings.Replace(own.url, "//", "//ann:hers@", 1), "--user", "ann"}, own, "hers"},
		{[]string{"--nats", own.url + "," + other.url}, nil, ""},
	} {
		own.password.Store("")
		other.password.Store("")
		if status, out := typed(t, false, "", append(test.args, "item", "count")...); status != cmdkit.ExitDone {
			t.Errorf("%v: %s", test.args, out)
		}
		for _, d := range []*doorman{own, other} {
			if got := d.password.Load(); d == test.server && got != test.password || d != test.server && got != "" {
				t.Errorf("%v: %s got the password %q", test.args, d.url, got)
			}
		}
	}
	t.Setenv(connection.TokenVariable, api.NewToken("bob", rand.Text()))
	if typed(t, false, "", "item", "count"); own.password.Load() != os.Getenv(connection.TokenVariable) {
		t.Errorf("the server got %q, want the token of the variable", own.password.Load())
	}
}

func TestLoginAsksAboutAnUnknownCertificate(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	web.Close()
	path, token, fingerprint := ownLoginFile(t), api.NewToken("ada", rand.Text()), credential.Fingerprint(web.Certificate())
	d := startDoorman(t, "{}", &tls.Config{Certificates: web.TLS.Certificates})
	login := []string{"login", "--nats", d.url}
	for name, try := range map[string]func() (int, string){
		"a script":              func() (int, string) { return typed(t, false, token+"\ny\n", login...) },
		"a person who declines": func() (int, string) { return typed(t, true, token+"\nn\n", login...) },
		"another fingerprint": func() (int, string) {
			return typed(t, true, token+"\ny\n", append(login, "--fingerprint", strings.Repeat("0", 64))...)
		},
	} {
		status, out := try()
		if _, err := os.Stat(path); status != cmdkit.ExitFailed || !strings.Contains(out, "fingerprint") || err == nil || d.password.Load() != "" {
			t.Fatalf("%s: got status %d and %q; want a failure, with no token sent or kept", name, status, out)
		}
	}
	if status, out := typed(t, true, token+"\ny\n", login...); status != cmdkit.ExitDone || !strings.Contains(out, fingerprint) {
		t.Fatalf("a person who agrees: got status %d and %q, want success and the fingerprint", status, out)
	}
	if status, out := typed(t, false, "", "item", "count"); status != cmdkit.ExitDone {
		t.Errorf("a later command: %s", out)
	}

	kept, _ := connection.ReadLogin()
	kept.Fingerprint = strings.Repeat("0", 64)
	if err := kept.Write(path); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"item", "count"}, login} {
		if status, out := typed(t, true, token+"\ny\n", args...); status != cmdkit.ExitFailed || !strings.Contains(out, "another fingerprint") {
			t.Errorf("%v with a changed certificate: got status %d and %q, want a refusal", args, status, out)
		}
	}
}

func TestStatusOverHTTPSendsAKeptTokenOnlyToKnownNodes(t *testing.T) {
	ownLoginFile(t)
	token, sent := api.NewToken("ada", rand.Text()), make(chan string, 1)
	node := func() string {
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			sent <- r.Header.Get("Authorization")
			_, _ = io.WriteString(w, "{}")
		}))
		t.Cleanup(web.Close)
		return web.Listener.Addr().String()
	}
	known, unknown := node(), node()
	if status, out := typed(t, false, token, "login", "--nats", startDoorman(t, `{"nodes":[{"http":"`+known+`"}]}`, nil).url); status != cmdkit.ExitDone {
		t.Fatal(out)
	}
	for addr, want := range map[string]string{known: "Bearer " + token, unknown: ""} {
		if status, out := typed(t, false, "", "cluster", "status", "--http", addr); status != cmdkit.ExitDone {
			t.Fatal(out)
		}
		if got := <-sent; got != want {
			t.Errorf("%s got the authorization %q, want %q", addr, got, want)
		}
	}
}

func TestHTTPChecksTheFingerprint(t *testing.T) {
	var asked atomic.Int32
	web := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		_, _ = io.WriteString(w, "{}")
	}))
	web.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // refused handshakes
	web.StartTLS()
	defer web.Close()
	t.Setenv(connection.TokenVariable, api.NewToken("ada", rand.Text()))
	for fingerprint, want := range map[string]int32{credential.Fingerprint(web.Certificate()): 1, strings.Repeat("0", 64): 0, "": 0} {
		dir := t.TempDir()
		local := `{"url":"` + web.URL + `","secret":"s","fingerprint":"` + fingerprint + `"}`
		if err := os.WriteFile(filepath.Join(dir, api.LocalAccessFile), []byte(local), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, args := range [][]string{
			{"cluster", "status", "--http", web.Listener.Addr().String(), "--fingerprint", fingerprint},
			{"user", "link", "ada", "--data", dir},
		} {
			status, out := typed(t, false, "", args...)
			if got := asked.Swap(0); got != want || (status == cmdkit.ExitDone) != (want == 1) {
				t.Errorf("%v with the fingerprint %q: the node got %d requests, want %d; the output is %q", args, fingerprint, got, want, out)
			}
		}
	}
}

// plainHTTP stands for a node on another machine that has no TLS. It opens no connection.
type plainHTTP struct{ unencrypted int }

func (p *plainHTTP) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Scheme == "https" {
		return nil, http.ErrSchemeMismatch
	}
	p.unencrypted++
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader("{}"))}, nil
}

func TestStatusSendsATokenToAnotherMachineOnlyEncrypted(t *testing.T) {
	web, before := new(plainHTTP), http.DefaultTransport
	http.DefaultTransport = web
	t.Cleanup(func() { http.DefaultTransport = before })
	t.Setenv(connection.TokenVariable, api.NewToken("ada", rand.Text()))
	if _, _, errs := run(t, "cluster", "status", "--http", "belfry.test:8420"); web.unencrypted > 0 || !strings.Contains(errs, "--allow-unencrypted") {
		t.Errorf("got %d unencrypted requests and %q, want 0 and advice", web.unencrypted, errs)
	}
	if status, _, errs := run(t, "cluster", "status", "--http", "belfry.test:8420", "--allow-unencrypted"); status != cmdkit.ExitDone {
		t.Error(errs)
	}
}

func TestBadLoginsSayWhatToDo(t *testing.T) {
	path, token, d := ownLoginFile(t), api.NewToken("ada", rand.Text()), startDoorman(t, "{}", nil)
	t.Setenv("BELFRY_NATS", d.url)
	local := func(content string) string {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, api.LocalAccessFile), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	for _, test := range []struct{ line, input, says string }{
		{"login " + token, "", "takes no argument"},
		{"login " + d.url + " " + token, "", "takes no argument"},
		{"login " + d.url + " --data x", "", "keep one"},
		{"login " + strings.Replace(d.url, "nats://", "https://ada:"+token+"@", 1), token, "without user, password"},
		{"login", "", "got no token"},
		{"login", token[:20], "copy all of it"},
		{"login --user bob", token, `belongs to "ada"`},
		{"login --nats-creds file", token, "needs no login"},
		{"user link --data " + t.TempDir(), "", "needs the id of a user"},
		{"user link ada --data " + t.TempDir(), "", "no node runs in"},
		{"user link ada --data " + local("{"), "", "is damaged"},
		{"user link ada --data " + filepath.Join(local("{"), api.LocalAccessFile), "", "the account that runs the node"},
		{"user token create ada --data " + local(`{"url":"http://`+port.Free(t, 1)[0]+`","secret":"`+token+`"}`), "", "does not respond"},
	} {
		status, out := typed(t, false, test.input, strings.Fields(test.line)...)
		if _, err := os.Stat(path); status == cmdkit.ExitDone || !strings.Contains(out, test.says) || strings.Count(out, "\n") != 1 || strings.Contains(out, token[:20]) || err == nil {
			t.Errorf("%s: got status %d and %q; want one line with %q, without the token, and no login", test.line, status, out, test.says)
		}
	}
}

func TestLogoutRemovesADamagedLogin(t *testing.T) {
	path := filepath.Join(t.TempDir(), "login.json")
	t.Setenv("BELFRY_LOGIN_FILE", path)
	startBelfry(t)
	if err := os.WriteFile(path, []byte(`{"token": secret`), 0o600); err != nil {
		t.Fatal(err)
	}
	if status, _, errs := run(t, "item", "list"); status != cmdkit.ExitFailed || !strings.Contains(errs, "belfry logout") || strings.Contains(errs, "secret") {
		t.Errorf("got status %d and %q, want advice without the file's content", status, errs)
	}
	for _, line := range []string{"logout", "logout", "item list"} {
		if status, _, errs := run(t, strings.Fields(line)...); status != cmdkit.ExitDone {
			t.Errorf("%s: %s", line, errs)
		}
	}
}
