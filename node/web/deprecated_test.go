package web_test

import (
	"log/slog"
	"net/http"
	"testing"

	"github.com/belfryhq/belfry/node/web"
)

func TestHostIsOneOfTheHosts(t *testing.T) {
	server, err := web.Start(web.Config{
		Addr: "127.0.0.1:0", Host: "old.example", Hosts: []string{"new.example"}, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Stop()

	p := &testServer{Server: server, t: t}
	for host, want := range map[string]int{"old.example": http.StatusOK, "new.example": http.StatusOK, "other.example": http.StatusForbidden} {
		if got := p.request("GET", "/healthz", "", "Host", host).StatusCode; got != want {
			t.Errorf("%s: status %d, want %d", host, got, want)
		}
	}
}
