package python_test

import (
	"fmt"
	"net"
	"testing"

	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestAColdStartHasItsTimeAndItsReason(t *testing.T) {
	t.Parallel()
	r := open(t, python.Config{RunsMax: 2})
	j := job(t, "import time\ntime.sleep(0.05)\n"+execute("time.sleep(0)"))

	if o, _ := run(t, r, j); coldReason(o) != wire.ColdFirst || o.ColdStart.LoadMS < 50 {
		t.Fatalf("got %+v, want a first start that includes the 50 ms of the top level", o.ColdStart)
	}
	wantRun(t, r, j, "null", "")
	wantRun(t, r, j, "null", wire.ColdRecycled)

	j.UserID = "bob"
	wantRun(t, r, j, "null", wire.ColdUser)

	j.Fresh = true
	wantRun(t, r, j, "null", wire.ColdFresh)
}

func TestIdleWorkersWithAConnectionHaveACap(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	database, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer database.Close()

	r := open(t, python.Config{IdleConnected: new(1)})
	j := job(t, "import os, socket\nkept = []\nasync "+execute(`if kwargs:
    with open('/dev/null'): kept.append(socket.create_connection(('127.0.0.1', kwargs['port'])))
return os.getpid()`))
	connect := fmt.Sprintf(`{"port":%d}`, database.Addr().(*net.TCPAddr).Port)
	worker := func(user, data string) int {
		j.UserID = user
		return pidOf(t, r, j.with(data))
	}

	unconnected := worker("ann", "{}")
	worker("bob", "{}")
	oldestEnds := watchExit(t, worker("bob", connect))
	newest := worker("cem", connect)

	if !oldestEnds() {
		t.Fatal("two idle workers keep a connection")
	}
	if worker("ann", "{}") != unconnected || worker("cem", "{}") != newest {
		t.Error("a worker within the cap was retired")
	}

	j.UserID = "bob"
	if o, _ := run(t, r, j); coldReason(o) != wire.ColdConnections {
		t.Errorf("got the cold start %q", coldReason(o))
	}
}
