package cluster_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestIdleWorkersHoldAsManyConnectionsAsTheFlagsAllow(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t, "--slots", "1"))
	start(p.Executor("x1", "--pool", "none", "--slots", "1", "--idle-workers", "0"))
	c := p.Client(api.Admin)

	for pool, kept := range map[string]int32{"default": 2, "none": 0} {
		var closed atomic.Int32
		server := httptest.NewUnstartedServer(nil)
		server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
			if state == http.StateClosed {
				closed.Add(1)
			}
		}
		server.Start()
		defer server.Close()

		const functions = 4
		code := fmt.Sprintf("import socket\nheld = socket.create_connection(%q.split(':'))\ndef execute(current_user, **kwargs):\n    held.fileno()\n", server.Listener.Addr())
		for n := range functions {
			f := must[api.Function](t)(c.Functions().Create(wait.Context(t), api.FunctionInput{Name: new(fmt.Sprint(pool, n)), Pool: &pool, Code: &code}))
			must[api.Run](t)(c.RunFunction(wait.Context(t), api.Call{ID: f.ID, Wait: "1m"}))
		}
		wait.Until(t, fmt.Sprintf("pool %s holds %d connections", pool, kept), func() bool { return closed.Load() == functions-kept })
	}

	if message := cluster.New(t, "--idle-workers", "-1").StartError(2); !strings.Contains(message, "use 0 or more") {
		t.Errorf("a negative number is refused with %q", message)
	}
}
