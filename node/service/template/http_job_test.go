package template_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/testing/port"
	"github.com/belfryhq/belfry/testing/setting"
)

// invoices is a service that checks each request.
func invoices(t *testing.T) http.HandlerFunc {
	t.Helper()
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		checkRequest(t, r.Header, body)
		if r.Method != http.MethodPost || !strings.HasSuffix(r.RequestURI, secretPath) || r.TLS != nil && r.Header.Get("Proxy-Authorization") != "" {
			t.Errorf("the service has got %s %s with %v", r.Method, r.RequestURI, r.Header)
		}
		_, _ = io.WriteString(w, `{"invoice": 8}`)
	}
}

const invoiced = `^\{"invoice": ?8\}$`

func TestTheResponseOfAnHTTPServiceDecidesHowItsRunContinues(t *testing.T) {
	t.Parallel()
	const ok, chunked = "HTTP/1.1 200 OK\r\n", "Transfer-Encoding: chunked\r\n\r\n"
	var response atomic.Value
	f := install(t, "http", python.Config{Env: map[string]string{"INVOICE_URL": serveRaw(t, &response) + secretPath, "INVOICE_SECRET": signingSecret}})

	for _, c := range []struct{ response, sequel, message string }{
		{ok + "\r\n[1]", ends, `^\[1\]$`},
		{ok + "content-length: 2\r\n\r\n42 and more", ends, `^42$`},
		{ok + chunked + "2;a=b\r\n[1\r\n1\r\n]\r\n0\r\n\r\n", ends, `^\[1\]$`},
		{"HTTP/1.1 103 Early Hints\r\n\r\n" + ok + "\r\ndone", ends, `^"done"$`},
		{ok + "\r\nNaN", ends, `^"NaN"$`},
		{ok + "\r\n" + `{"ok":false}`, ends, `false`},
		{"HTTP/1.1 204 No Content\r\n\r\n", ends, `^null$`},
		{ok + "\r\n" + strings.Repeat("x", 300<<10), failsInDoubt, ""},
		{ok + "Content-Length: 9999999999\r\n\r\n" + strings.Repeat("x", 1<<20+1), failsInDoubt, "too large"},
		{ok + "Content-Length: 3\r\n\r\n42", retriesInDoubt, "no whole response .the connection was closed., so it may have done the job"},
		{ok + chunked + "2\r\n42\r\n", retriesInDoubt, "no whole response"},
		{"", retriesInDoubt, "no whole response"},
		{"POST URI HTTP/1.1\r\n\r\n", retriesInDoubt, "not HTTP"},
		{"HTTP/1.1 307 Moved\r\nLocation: /elsewhere\r\n\r\n", fails, "^the service at INVOICE_URL answered 307: fix"},
		{"HTTP/1.1 404 No\r\n\r\nCannot POST URI", fails, `answered 404: Cannot POST /`},
		{"HTTP/1.1 422 No\r\nContent-Length: 99\r\n\r\n", fails, "answered 422"},
		{"HTTP/1.1 408 Slow\r\n\r\n", retries, "answered 408"},
		{"HTTP/1.1 409 Conflict\r\n\r\n", retries, "answered 409"},
		{"HTTP/1.1 500 Oops\r\n\r\n" + strings.Repeat("x", 1<<20+1), retries, "answered 500: x{200}$"},
		{"HTTP/1.1 429 Busy\r\n\r\n", snoozes, "answered 429"},
	} {
		response.Store(c.response)
		f.checkJob(t, jobCase{what: c.response, sequel: c.sequel, message: c.message})
	}

	response.Store("HTTP/1.1 429 Busy\r\nRetry-After: 7\r\n\r\n")
	if waits := f.attempt(t, 1).RetryAfterMS; waits != 7000 {
		t.Errorf("the run snoozes for %d ms, but the service has asked for 7 seconds", waits)
	}
}

func TestTheAddressAndTheSecretOfAnHTTPService(t *testing.T) {
	t.Parallel()
	url := serve(t, invoices(t)) + secretPath
	secure, authority := serveTLS(t, invoices(t))
	const noKey = `^CASE\d+_SECRET is not a key of at least 24 bytes in base64: set`

	checkJobs(t, "http", map[string]string{"SSL_CERT_FILE": authority}, []jobCase{
		{what: "HTTP", url: url, sequel: ends, message: invoiced},
		{what: "HTTPS", url: secure.URL + secretPath, sequel: ends, message: invoiced},
		{what: "a certificate for another name", url: strings.Replace(secure.URL, "127.0.0.1", "localhost", 1), sequel: retries, message: "^cannot trust"},
		{what: "no server", url: "http://" + port.Free(t, 1)[0] + secretPath, sequel: retries, message: "^cannot reach the service at CASE3_URL: "},
		{what: "no scheme", url: strings.TrimPrefix(url, "http://"), sequel: fails, message: "_URL is not an address"},
		{what: "a key without prefix and padding", url: url, secret: strings.Trim(signingSecret[6:], "="), sequel: ends, message: invoiced},
		{what: "a password for a key", url: url, secret: "my long password is " + secretPart + "!!!!!!!!", sequel: fails, message: noKey},
		{what: "a short key", url: url, secret: "whsec_c2hvcnQ=", sequel: fails, message: noKey},
	})

	f := install(t, "http", python.Config{Env: map[string]string{"INVOICE_URL": url}})
	f.Env = []string{"INVOICE_URL"}
	f.checkJob(t, jobCase{what: "an env without the secret", sequel: fails, message: "does not get INVOICE_SECRET: add that name to its env"})
}

func TestAnHTTPServiceBehindAProxy(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	secure, authority := serveTLS(t, invoices(t))
	var tunnels atomic.Int64
	proxy := serveProxy(t, secure.Listener.Addr().String(), &tunnels)
	plainProxy := strings.Replace(serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Host != "service.invalid" || r.Header.Get("Proxy-Authorization") != "Basic YW5uOnBAc3M=" {
			t.Errorf("the proxy has got %s with %v", r.RequestURI, r.Header)
		}
		invoices(t)(w, r)
	}), "//", "//ann:p%40ss@", 1)

	byName := strings.Replace(secure.URL, "127.0.0.1", "localhost", 1)
	checkJobs(t, "http", map[string]string{"SSL_CERT_FILE": authority, "HTTPS_PROXY": proxy, "HTTP_PROXY": plainProxy}, []jobCase{
		{what: "a tunnel", url: secure.URL + secretPath, sequel: ends, message: invoiced},
		{what: "a refused tunnel", url: byName + secretPath, sequel: retries, message: "the proxy answered 407: check HTTPS_PROXY"},
		{what: "HTTP", url: "http://service.invalid" + secretPath, sequel: ends, message: invoiced},
	})
	checkJobs(t, "http", map[string]string{"HTTPS_PROXY": strings.Replace(proxy, "http", "socks5", 1), "NO_PROXY": "localhost"}, []jobCase{
		{what: "SOCKS", url: secure.URL, sequel: fails, message: "^HTTPS_PROXY is not an address such as http://"},
		{what: "past the proxy, to an unknown certificate", url: byName, sequel: retries, message: "^cannot trust .* add SSL_CERT_FILE to env"},
	})

	if tunnels.Load() != 1 {
		t.Errorf("the proxy has made %d tunnels, want 1", tunnels.Load())
	}
}
