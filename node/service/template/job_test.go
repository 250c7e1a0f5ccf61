package template_test

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/webhook"
	"github.com/belfryhq/belfry/projection/work"
)

const (
	signingSecret = "whsec_ZXhhbXBsZS1zaWduaW5nLXNlY3JldC0wMTIzNA=="
	workID        = "0b9f6c1e-5d0a-8c57-9a41-7f3e2d1c0b9a"
	traceParent   = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	order         = `{"order":12345678901234567890,"text":"Gr\u00fc\u00dfe"}`
)

// These two are failures after which Belfry knows that the service may have done the job.
const (
	retriesInDoubt = retries + ", in doubt"
	failsInDoubt   = fails + ", in doubt"
)

// jobCase is an attempt of a function from the template http or nats.
type jobCase struct {
	what    string
	url     string
	secret  string // default: signingSecret
	sequel  string
	message string // a pattern for the result or the error
}

// checkJobs gives each case a function with its own secrets. They all get the variables of env, and share a worker.
func checkJobs(t *testing.T, template string, env map[string]string, cases []jobCase) {
	t.Helper()
	for n, c := range cases {
		env[fmt.Sprintf("CASE%d_URL", n)] = c.url
		env[fmt.Sprintf("CASE%d_SECRET", n)] = signingSecret
		if c.secret != "" {
			env[fmt.Sprintf("CASE%d_SECRET", n)] = c.secret
		}
	}

	f := install(t, template, python.Config{Env: env, Sandbox: "none"})
	f.Env = f.Env[2:] // no case has the name of the installed function
	for n, c := range cases {
		f.Code = named(template, fmt.Sprint("case", n)).Code
		f.version++
		f.checkJob(t, c)
	}
}

func (f ready) checkJob(t *testing.T, c jobCase) {
	t.Helper()
	outcome, output := f.attemptOf(t, wire.RunSpec{Attempt: 2, Data: []byte(order), WorkID: workID, Trace: wire.Trace{Parent: traceParent}})
	sequel, message := sequelOf(outcome)

	shown := message + output
	if e := outcome.Error; e != nil {
		shown += e.Traceback
		if work.DoubtfulType(&eventlog.Error{Type: e.Type, Traceback: e.Traceback}) != "" {
			sequel += ", in doubt"
		}
	}
	if sequel != c.sequel || !regexp.MustCompile(c.message).MatchString(message) || strings.Contains(shown, secretPart) {
		t.Errorf("%.100s: %s with %.2000q, want %s with %q and no secret", c.what, sequel, shown, c.sequel, c.message)
	}
}

// checkRequest checks what a service has got from checkJob. Belfry's own webhooks verify the signature.
func checkRequest(t *testing.T, header http.Header, body []byte) {
	t.Helper()
	for name, want := range map[string]string{
		"Webhook-Id": workID, "Idempotency-Key": workID, "Belfry-Run": "run_1", "Belfry-Attempt": "2", "traceparent": traceParent, "Content-Type": "application/json",
	} {
		if got := header.Get(name); got != want {
			t.Errorf("the header %s is %q, want %q", name, got, want)
		}
	}

	key := webhook.Key(eventlog.SignatureStandard, signingSecret)
	if err := webhook.Verify(eventlog.SignatureStandard, key, api.HookPost{Header: header, Body: body}, time.Now()); err != nil || string(body) != order {
		t.Errorf("the service has got %s, and the signature's error is %v", body, err)
	}
}

// serveTLS also returns the file that makes the server's certificate trusted.
func serveTLS(t *testing.T, handle http.HandlerFunc) (server *httptest.Server, authority string) {
	t.Helper()
	server = httptest.NewTLSServer(handle)
	t.Cleanup(server.Close)

	authority = filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	return server, authority
}
