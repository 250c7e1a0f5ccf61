package cluster_test

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// A node that cannot start prints one line with the reason. It ends with status 2 if another start cannot help, so that
// systemd does not try again, and with 1 if it may.
func TestStartsThatAreRefused(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	running := cluster.New(t)
	running.Start()
	file := tempFile(t, "file", "not a directory")
	emptied := func(p *cluster.Process) {
		identity(t, p.Dir, `{"mode":"standalone","node":"local","format":1,"served":true}`) // it has had events
	}
	for name, c := range map[string]struct {
		prepare func(p *cluster.Process)
		status  int
		want    string // in the error
	}{
		"Python is missing":                {func(p *cluster.Process) { p.Args = []string{"--python", "/no/such/python"} }, 2, "Python"},
		"--python is another program":      {func(p *cluster.Process) { p.Args = []string{"--python", "/bin/true"} }, 2, "Python"},
		"the NATS port is taken":           {func(p *cluster.Process) { p.URL = "nats://" + taken.Addr().String() }, 1, "--nats-addr"},
		"the HTTP port is taken":           {func(p *cluster.Process) { p.HTTP = taken.Addr().String() }, 1, "--http-addr"},
		"the Raft port is taken":           {func(p *cluster.Process) { p.Raft = taken.Addr().String() }, 1, "--raft-addr"},
		"a certificate for an open Belfry": {func(p *cluster.Process) { p.Args = []string{"--tls-cert", "cert.pem", "--tls-key", "key.pem"} }, 2, "--tls-cert has no effect"},
		"an open Belfry on an address that others reach": {func(p *cluster.Process) {
			identity(t, p.Dir, `{"mode":"standalone","node":"local","format":1}`)
			p.HTTP = ":0"
		}, 2, "add --login"},
		"another node uses the directory":                 {func(p *cluster.Process) { p.Dir = running.Dir }, 1, "in use"},
		"the directory cannot be created":                 {func(p *cluster.Process) { p.Dir = filepath.Join(file, "data") }, 2, "--data"},
		"the directory has the files of another program":  {func(p *cluster.Process) { p.Dir = filepath.Dir(file) }, 2, "not Belfry's"},
		"the directory belongs to a member of a cluster":  {func(p *cluster.Process) { identity(t, p.Dir, `{"mode":"clustered","node":"n1","format":1}`) }, 2, "clustered"},
		"the directory has the format of a newer release": {func(p *cluster.Process) { identity(t, p.Dir, `{"mode":"standalone","node":"local","format":99}`) }, 2, "format 99"},
		"the event log is missing":                        {emptied, 2, "damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			p := cluster.New(t)
			c.prepare(p)
			if message := p.StartError(c.status); !strings.Contains(message, c.want) {
				t.Errorf("the node fails with %q, want %q in it", message, c.want)
			}
		})
	}
}

// identity writes the file that says to which node a data directory belongs.
func identity(t testing.TB, dir, content string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "belfry.json"), []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Clients without credentials can send requests and read the event stream, but cannot write to it or read the
// requests of others.
func TestAnonymousClients(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	nc := p.Conn()
	before := cluster.LastSeq(t, nc)
	for _, subject := range []string{
		"belfry.events.local", "$JS.API.STREAM.PURGE.BELFRY_EVENTS", "$JS.API.STREAM.DELETE.BELFRY_EVENTS",
		"$JS.API.STREAM.UPDATE.BELFRY_EVENTS", "$JS.API.STREAM.MSG.DELETE.BELFRY_EVENTS",
		"belfry.result.local.0", "belfry.announce.local", "belfry.run.default.local", "belfry.exec.local.cancel",
	} {
		if _, err := nc.Request(subject, []byte(`{}`), 300*time.Millisecond); err == nil {
			t.Errorf("%s answered an anonymous client", subject)
		}
	}
	// A client chooses the subject of the reply. This must not let it write events.
	for _, reply := range []string{"belfry.events.local", "belfry.result.local.0", "belfry.exec.local.stored"} {
		for _, subject := range []string{"$JS.API.STREAM.INFO.BELFRY_EVENTS", "belfry.api.admin.cluster.status", "$SRV.PING"} {
			if err := nc.PublishRequest(subject, reply, nil); err != nil {
				t.Error(err)
			}
		}
	}
	if sub, err := nc.SubscribeSync("belfry.api.>"); err == nil {
		if err := nc.Flush(); err != nil {
			t.Fatal(err)
		}
		if _, err := p.Client(api.Admin).ClusterStatus(t.Context()); err != nil {
			t.Error(err)
		}
		if m, err := sub.NextMsg(200 * time.Millisecond); err == nil {
			t.Errorf("an anonymous client received the request %s of another client", m.Subject)
		}
	}
	if after := cluster.LastSeq(t, nc); after != before {
		t.Errorf("the last sequence went from %d to %d, want no new message", before, after)
	}
	if _, err := nats.Connect(p.URL, nats.UserInfo("node", "guess")); err == nil {
		t.Error("wrong credentials were accepted")
	}
}
