package cli

import (
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/testing/wait"
)

// startBelfryOverHTTP puts the real web server before a fake Belfry. The commands of the test know only its URL.
func startBelfryOverHTTP(t *testing.T) *fakeBelfry {
	t.Helper()
	b := startBelfry(t)
	callers, err := nats.Connect(b.url, nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(callers.Close)

	quiet := slog.New(slog.DiscardHandler)
	logins := login.New(login.Config{Count: func(api.Code) {}, Logger: quiet})
	server, err := web.Start(web.Config{Addr: "127.0.0.1:0", Logins: logins, Metrics: prometheus.NewRegistry(), Logger: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	server.Open(web.API{Callers: callers})

	b.url = server.URL()
	os.Unsetenv("BELFRY_NATS") // startBelfry restores it
	t.Setenv(connection.HTTPVariable, b.url)
	return b
}

func TestTheOrderOfAddresses(t *testing.T) {
	overNATS := startBelfry(t)
	overHTTP := startBelfryOverHTTP(t)
	variable := startBelfryOverHTTP(t)

	for name, test := range map[string]struct {
		login string
		flags []string
		want  *fakeBelfry
	}{
		"--nats comes before the variable":           {flags: []string{"--nats", overNATS.url}, want: overNATS},
		"--nats takes an HTTP URL":                   {flags: []string{"--nats", overHTTP.url}, want: overHTTP},
		"an empty --nats comes after the variable":   {flags: []string{"--nats", ""}, want: variable},
		"a login over NATS comes after the variable": {login: overNATS.url, want: variable},
		"a login over HTTP comes after the variable": {login: overHTTP.url, want: variable},
	} {
		connection.KeptLogin{URL: test.login}.Write(ownLoginFile(t))

		_, _, errs := run(t, append(test.flags, "cluster", "status")...)

		if len(test.want.takeRequests()) != 1 {
			t.Errorf("%s: another server got the request: %q", name, errs)
		}
	}

	t.Setenv(connection.HTTPVariable, strings.TrimPrefix(variable.url, "http://"))
	ownLoginFile(t)
	if _, _, errs := run(t, "item", "list"); !strings.Contains(errs, "is not an HTTP URL") {
		t.Errorf("without a scheme: got %q", errs)
	}
}

func TestAnExecutorRefusesAnHTTPAddress(t *testing.T) {
	_, _, errs := run(t, "exec", "--data", t.TempDir(), "--nats", startBelfryOverHTTP(t).url)

	if !strings.Contains(errs, "cannot connect over HTTP") {
		t.Errorf("got %q, want that an executor needs NATS", errs)
	}
}
