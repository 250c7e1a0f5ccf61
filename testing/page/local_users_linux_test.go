package page_test

import (
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// proxyOfNobody returns the address of a reverse proxy whose connections to a node belong to the user nobody.
func proxyOfNobody(t *testing.T, p *cluster.Process) string {
	const nobody = 65534
	dialer := net.Dialer{Control: func(_, _ string, socket syscall.RawConn) error {
		var changed error
		err := socket.Control(func(fd uintptr) { changed = syscall.Fchown(int(fd), nobody, nobody) })
		return errors.Join(err, changed)
	}}

	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: p.HTTP})
	proxy.Transport = &http.Transport{DialContext: dialer.DialContext}
	proxy.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // the browser cancels requests

	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestAnotherSystemUserSeesTheRemediesAndLogsIn(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	if os.Geteuid() != 0 {
		cluster.Missing(t, errors.New("acting as another user needs root"))
	}
	node := startWithToken(t, cluster.New(t, "--no-exec"))

	u := visit(t, &cluster.Process{HTTP: proxyOfNobody(t, node.Process)}, "/users")
	u.sees("log in with a token", "--allow-local-users")

	u.logIn(api.Admin, node.token)
	u.sees("Authentication is off")

	u.logOut()
	u.sees("--allow-local-users")
}
