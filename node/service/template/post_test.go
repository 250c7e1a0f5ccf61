package template_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

// posters are the ready functions that use HTTP, with the variables of their addresses.
func posters() map[string]string {
	return map[string]string{"slack": "SLACK_WEBHOOK_URL", "webhook": "WEBHOOK_URL"}
}

func serve(t *testing.T, handle http.HandlerFunc) (url string) {
	t.Helper()
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	return server.URL
}

// attempt runs one attempt of a message.
func (f ready) attempt(t *testing.T, number int) wire.Outcome {
	t.Helper()
	outcome, _ := f.attemptOf(t, wire.RunSpec{Attempt: number, Data: []byte(`{"text":"Hi"}`)})
	return outcome
}

func TestTheWaitAfterARefusal(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for name, variable := range posters() {
		var status atomic.Int64
		var header atomic.Value
		f := install(t, name, python.Config{Env: map[string]string{variable: serve(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", header.Load().(string))
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(int(status.Load()))
		})}})
		for _, c := range []struct {
			status      int64
			header      string
			attempt     int
			least, most int64 // in seconds; 0 leaves it to the function's retry
		}{
			{429, "7", 3, 7, 7},
			{429, "0", 1, 1, 1},
			{429, time.Now().Add(time.Hour).UTC().Format(http.TimeFormat), 1, 3000, 3600},
			{429, "", 7, 0, 0},
			{429, "soon", 1, 0, 0},
			{503, "1", 3, 40, 80},
			{503, "1", 7, 600, 1200},
			{503, "300", 1, 300, 310},
			{503, time.Now().Add(48 * time.Hour).UTC().Format(http.TimeFormat), 1, 47 * 3600, 48*3600 + 10},
			{503, "", 1, 0, 0},
			{302, "", 1, 0, 0},
		} {
			status.Store(c.status)
			header.Store(c.header)
			o := f.attempt(t, c.attempt)
			if o.Kind != wire.Failed || o.Final != (c.status == 302) || !strings.Contains(o.Error.Message, fmt.Sprint("answered ", c.status)) ||
				(o.Snooze == wire.SnoozeGroup) != (c.status == 429) || o.RetryAfterMS < c.least*1000 || o.RetryAfterMS > c.most*1000 {
				t.Errorf("%s, %+v: it waits %d ms after %+v", name, c, o.RetryAfterMS, o.Error)
			}
		}
	}
}

// serveProxy starts a proxy that wants a login, and makes tunnels to one server.
func serveProxy(t *testing.T, server string, tunnels *atomic.Int64) (url string) {
	t.Helper()
	return strings.Replace(serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect || r.Host != server || r.Header.Get("Proxy-Authorization") != "Basic YW5uOnBAc3M=" {
			w.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		to, err := net.Dial("tcp", server)
		if err != nil {
			t.Error(err)
			return
		}
		tunnels.Add(1)
		from, _, _ := http.NewResponseController(w).Hijack()
		_, _ = io.WriteString(from, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(to, from); _ = to.Close() }()
		_, _ = io.Copy(from, to)
		_ = from.Close()
	}), "//", "//ann:p%40ss@", 1)
}

func TestAProxyAndAFirewall(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	server, authority := serveTLS(t, func(w http.ResponseWriter, r *http.Request) {
		if r.UserAgent() != "Belfry" || r.URL.String() != "/hook?token=1" {
			w.WriteHeader(http.StatusForbidden)
		}
	})
	var tunnels atomic.Int64
	proxy := serveProxy(t, server.Listener.Addr().String(), &tunnels)
	for name, variable := range posters() {
		for _, c := range []struct {
			what, variable, value, want string
			tunnels                     int64
		}{
			{"through the proxy", "NO_PROXY", "example.com", `"sent"`, 1},
			{"past the proxy", "NO_PROXY", "127.0.0.1", `"sent"`, 0},
			{"a wrong password", "HTTPS_PROXY", strings.Replace(proxy, "ann", "bob", 1), "407 Proxy Authentication Required: check HTTPS_PROXY", 0},
			{"an unknown certificate", "SSL_CERT_FILE", os.DevNull, "CERTIFICATE_VERIFY_FAILED", 1},
		} {
			env := map[string]string{variable: server.URL + "/hook?token=1", "HTTPS_PROXY": proxy, "SSL_CERT_FILE": authority}
			env[c.variable] = c.value
			tunnels.Store(0)
			got, _ := install(t, name, python.Config{Env: env, Sandbox: "none"}).run(t, `{"belfry_test": true}`)
			if !strings.Contains(got, c.want) || tunnels.Load() != c.tunnels {
				t.Errorf("%s, %s: got %s with %d tunnels, want %s with %d", name, c.what, got, tunnels.Load(), c.want, c.tunnels)
			}
		}
	}
}
