package web_test

import (
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/belfryhq/belfry/exec/sys/logging"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/testing/logged"
)

// startBehind starts a server without an API that trusts these networks. Its log folds repetitions, as that of a node does.
func startBehind(t *testing.T, closed bool, networks ...string) (*testServer, *login.Gate, *logged.Log) {
	t.Helper()
	log := new(logged.Log)
	handler, _ := logging.New(log, "text", slog.LevelInfo)
	t.Cleanup(handler.Flush)

	cfg := web.Config{Addr: "127.0.0.1:0", Logger: slog.New(handler), Metrics: prometheus.NewRegistry()}
	cfg.Logins = login.New(login.Config{Closed: closed, Count: func(api.Code) {}, Logger: cfg.Logger})
	for _, network := range networks {
		cfg.TrustedProxies = append(cfg.TrustedProxies, netip.MustParsePrefix(network))
	}

	server, err := web.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Stop)
	return &testServer{Server: server, t: t}, cfg.Logins, log
}

func TestOnlyATrustedProxyNamesTheCaller(t *testing.T) {
	const local = "127.0.0.1/32"
	for name, test := range map[string]struct{ trusted, header, want string }{
		"the proxy is not trusted":         {"", "192.0.2.1", "127.0.0.1"},
		"only another proxy is trusted":    {"10.0.0.0/8", "192.0.2.1", "127.0.0.1"},
		"one proxy":                        {local, "192.0.2.1", "192.0.2.1"},
		"the caller claims an address":     {local, "10.9.9.9, 192.0.2.1", "192.0.2.1"},
		"two proxies":                      {local + " 10.0.0.0/8", "192.0.2.9,192.0.2.1, 10.0.0.2", "192.0.2.1"},
		"an address with a port":           {local, "[2001:db8::1]:443", "2001:db8::1"},
		"a zone is dropped":                {local, "fe80::1%user=admin", "fe80::1"},
		"the proxy sends no address":       {local, "192.0.2.1, unknown", "127.0.0.1"},
		"the proxy sends an empty address": {local, "", "127.0.0.1"},
	} {
		p, logins, _ := startBehind(t, false, strings.Fields(test.trusted)...)

		p.request(http.MethodGet, "/metrics", "", "X-Forwarded-For", test.header)

		if got := logins.Tokenless(); len(got) != 1 || got[0].Host != test.want {
			t.Errorf("%s: got the callers %+v, want %s", name, got, test.want)
		}
	}
}

func TestAForwardedAddressGrantsNothing(t *testing.T) {
	p, _, log := startBehind(t, true, "127.0.0.0/8")

	for _, claimed := range []string{"192.0.2.1", "192.0.2.2", "192.0.2.3", "127.0.0.1", "::1"} {
		if got := p.request(http.MethodGet, "/metrics", "", "X-Forwarded-For", claimed); got.StatusCode != http.StatusUnauthorized {
			t.Errorf("from %s: got the status %d, want 401", claimed, got.StatusCode)
		}
	}
	if got := p.request(http.MethodGet, "/healthz", "", "Host", "other.example", "X-Forwarded-Host", "localhost"); got.StatusCode != http.StatusForbidden {
		t.Errorf("with an unknown host: got the status %d, want 403", got.StatusCode)
	}

	if !strings.Contains(log.String(), "from=192.0.2.1 via=127.0.0.1:") || strings.Contains(log.String(), "192.0.2.2") {
		t.Errorf("got the log %s, want the first caller, and the others folded", log)
	}
}
