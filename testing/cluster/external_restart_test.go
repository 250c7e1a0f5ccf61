package cluster_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nkeys"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// If the only external NATS server is killed under load, the nodes wait for its restart and go on. They lose no
// acknowledged event.
func TestRestartOfASingleExternalNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, cluster.JetStream)
	m := cluster.NewMembersOn(t, external.URL(), 3)
	m.Start()
	waitSettled(t, m, 3)
	c, err := client.Connect(wait.Context(t), client.Config{URL: m.URL(), Timeout: attemptMax})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	l := startTrickle(t, c)
	time.Sleep(2 * time.Second) // real processes, real time
	external.Servers[0].Kill()
	time.Sleep(4 * time.Second)
	external.Servers[0].Start()
	begun := time.Now()
	wait.Until(t, "the cluster answers again", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := c.ClusterStatus(ctx)
		return err == nil
	})
	t.Logf("the cluster answers again %v after the restart of the server", time.Since(begun))
	waitSettled(t, m, 3)
	time.Sleep(2 * time.Second)
	v := l.judge(t, m)
	t.Logf("%d items, by final status %v", l.made, v.Counts())
	for _, p := range m.Nodes {
		if !p.Runs() {
			t.Errorf("%s has ended, want it to run on: %s", p.Name, p.Stderr())
		}
	}
}

// On an external NATS, a cluster grows from one node to three, and shrinks to one node that still has all data.
func TestGrowAndShrinkOnAnExternalNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, cluster.JetStream)
	m := cluster.NewMembersOn(t, external.URL(), 1, "--no-exec")
	first := m.Nodes[0]
	first.Start()
	if out := mustRun(t, first, "cluster", "join"); !strings.Contains(out, "--join "+first.Raft+" --nats "+external.URL()) {
		t.Errorf("cluster join prints %s, want the flags --join and --nats of this cluster", out)
	}
	m.AddTo("--no-exec").Start()
	waitSettled(t, m, 2)
	m.AddTo("--no-exec").Start()
	waitSettled(t, m, 3)
	c := m.Client(api.Admin)
	if _, err := c.Users().Create(wait.Context(t), api.UserInput{ID: "ada", Name: new("Ada")}); err != nil {
		t.Fatal(err)
	}
	for left := 2; left > 0; left-- {
		leaving := m.Nodes[2-left]
		if _, err := c.RemoveNode(wait.Context(t), leaving.Name); err != nil {
			t.Fatal(err)
		}
		if err := leaving.Wait(wait.Timeout); err == nil || err.Error() != "exit status 1" || !strings.Contains(leaving.Stderr(), "removed from") {
			t.Errorf("%s ends with %v, want exit status 1 and a line about its removal: %s", leaving.Name, err, leaving.Stderr())
		}
		waitRemoved(t, c, leaving)
		waitSettled(t, m, left)
	}
	if u, err := c.Users().Get(wait.Context(t), "ada"); err != nil || u.Name != "Ada" {
		t.Errorf("the last node returns the user %+v, want Ada: %v", u, err)
	}
	v := cluster.Judge(t, m.Conn())
	v.Owned("n3")
	cluster.Report(t, v)
}

// credentials creates an operator with one account that has JetStream. It returns the server's
// configuration and a file with a user's credentials.
func credentials(t *testing.T) (config, file string) {
	t.Helper()
	key := func(make func() (nkeys.KeyPair, error)) (nkeys.KeyPair, string) {
		pair, err := make()
		if err != nil {
			t.Fatal(err)
		}
		public, err := pair.PublicKey()
		if err != nil {
			t.Fatal(err)
		}
		return pair, public
	}
	signed := func(claims interface {
		Encode(nkeys.KeyPair) (string, error)
	}, by nkeys.KeyPair) string {
		text, err := claims.Encode(by)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	operator, operatorID := key(nkeys.CreateOperator)
	account, accountID := key(nkeys.CreateAccount)
	_, systemID := key(nkeys.CreateAccount)
	user, userID := key(nkeys.CreateUser)
	claims := jwt.NewAccountClaims(accountID)
	claims.Limits.JetStreamLimits = jwt.JetStreamLimits{DiskStorage: 1 << 30, MemoryStorage: 1 << 26, Streams: -1, Consumer: -1}
	o := jwt.NewOperatorClaims(operatorID)
	o.SystemAccount = systemID
	config = fmt.Sprintf("operator: %s\nsystem_account: %s\nresolver: MEMORY\nresolver_preload: { %s: %s, %s: %s }\n",
		signed(o, operator), systemID, accountID, signed(claims, operator), systemID, signed(jwt.NewAccountClaims(systemID), operator))
	seed, err := user.Seed()
	if err != nil {
		t.Fatal(err)
	}
	text, err := jwt.FormatUserConfig(signed(jwt.NewUserClaims(userID), account), seed)
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "belfry.creds")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return config, file
}

// Nodes, executors and clients can log in to NATS with a credentials file.
func TestCredentialsInAFile(t *testing.T) {
	setting.Long(t)
	config, file := credentials(t)
	external := cluster.NewNATS(t, 1, cluster.JetStream+config)
	p := cluster.NewMembersOn(t, external.URL(), 1, "--no-exec", "--nats-creds", file).Nodes[0]
	p.Start()
	start(p.ExecutorAt(external.URL(), "e1", "--nats-creds", file))
	if _, errs, status := p.Belfry("cluster", "status"); status != 1 || !strings.Contains(errs, "--nats-creds") {
		t.Errorf("without credentials the command ends with %d: %s; want 1 and advice to give --nats-creds", status, errs)
	}
	t.Setenv("BELFRY_NATS_CREDS", file)
	code := tempFile(t, "f.py", "def execute(current_user, **kwargs):\n    return 'done'\n")
	mustRun(t, p, "function", "create", "--name", "f", "--file", code)
	if out := mustRun(t, p, "item", "create", "--name", "one", "--in", "0s", "--function", "f", "--wait"); !strings.Contains(out, "done") {
		t.Errorf("item create --wait prints %s, want the result done", out)
	}
}
