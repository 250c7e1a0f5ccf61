package cluster_test

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Two Belfrys with different prefixes can share one NATS. Each handles only its own requests, although their nodes
// and executors have the same names.
func TestTwoBelfrysShareANATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, cluster.JetStream)
	prefixes := []string{"belfry", "night-shift"}
	var any *cluster.Process
	for _, prefix := range prefixes {
		m := cluster.NewMembersOn(t, external.URL(), 1, "--no-exec", "--prefix", prefix)
		m.Start()
		any = m.Nodes[0]
		start(any.ExecutorAt(external.URL(), "x1", "--external", "--prefix", prefix))
		waitLogged(t, any, "sync_interval", "a single server")
	}
	nc, err := nats.Connect(external.URL(), nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	for _, prefix := range prefixes {
		code := tempFile(t, prefix+".py", "def execute(current_user, **kwargs):\n    return kwargs['mark']\n")
		command := func(args ...string) string {
			t.Helper()
			out, errs, status := any.Belfry(append([]string{"--prefix", prefix}, args...)...)
			if status != 0 {
				t.Fatalf("belfry %v ended with %d: %s", args, status, errs)
			}
			return out
		}
		command("function", "create", "--name", "only-"+prefix, "--file", code)
		if out := command("item", "create", "--name", "one", "--in", "0s", "--function", "only-"+prefix, "--data", `{"mark": "`+prefix+`"}`, "--wait"); !strings.Contains(out, prefix) {
			t.Errorf("the item of %s returned %s, want %s", prefix, out, prefix)
		}
	}
	for k, prefix := range prefixes {
		other := prefixes[1-k]
		out, _, _ := any.Belfry("--prefix", prefix, "-o", "json", "function", "list")
		if !strings.Contains(out, "only-"+prefix) || strings.Contains(out, "only-"+other) {
			t.Errorf("the functions of %s are %s, want only-%s alone", prefix, out, prefix)
		}
		commits := cluster.CommitsOf(t, nc, strings.ToUpper(prefix)+"_EVENTS")
		v := check.Log(commits)
		v.AllEnded()
		v.Owned("n1")
		cluster.Report(t, v)
		if v.Counts()[string(api.Completed)] != 1 || len(v.Items) != 1 {
			t.Errorf("the log of %s has %d items, by final status %v; want one that is Completed", prefix, len(v.Items), v.Counts())
		}
		for _, c := range commits {
			if !strings.HasPrefix(c.Subject, prefix+".events.") || strings.Contains(string(c.Body), "only-"+other) {
				t.Errorf("the log of %s has a message of the other Belfry, on %s: %s", prefix, c.Subject, c.Body)
			}
		}
	}
	if _, errs, status := any.Belfry("--prefix", "third", "function", "list"); status != 1 || !strings.Contains(errs, "belfry") {
		t.Errorf("with an unused prefix the command ends with %d: %s; want 1 and the prefix belfry as a hint", status, errs)
	}
}

// A cluster on three external NATS servers loses nothing when the leader of the stream and then a node are killed
// under load.
func TestThreeNodesOnAnExternalNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 3, cluster.JetStream)
	m := cluster.NewMembersOn(t, external.URL(), 3)
	begun := time.Now()
	m.Start()
	waitSettled(t, m, 3)
	t.Logf("3 nodes are ready after %v", time.Since(begun))
	c := m.Client(api.Admin)
	caller, err := client.Connect(wait.Context(t), client.Config{URL: m.URL(), Timeout: attemptMax})
	if err != nil {
		t.Fatal(err)
	}
	defer caller.Close()
	var st api.ClusterStatus
	wait.Until(t, "the stream has a leader and 3 replicas", func() bool {
		st, err = c.ClusterStatus(t.Context())
		return err == nil && st.Stream.Leader != "" && st.Stream.Replicas == 3
	})
	l := startTrickle(t, caller)
	time.Sleep(3 * time.Second) // real processes, real time

	server := external.Server(st.Stream.Leader)
	begun = time.Now()
	server.Kill()
	wait.Until(t, "another server leads the stream", func() bool {
		st, err := c.ClusterStatus(t.Context())
		return err == nil && st.Stream.Leader != "" && st.Stream.Leader != server.Name
	})
	t.Logf("another NATS server leads after %v", time.Since(begun))
	server.Start()
	waitSettled(t, m, 3)

	node := raftLeader(t, m)
	begun = time.Now()
	node.Kill()
	wait.Until(t, "another node leads than "+node.Name, func() bool {
		st, err := c.ClusterStatus(t.Context())
		return err == nil && st.Leader != node.Name && settled(st)
	})
	t.Logf("another node leads than %s after %v", node.Name, time.Since(begun))
	node.Start()
	waitSettled(t, m, 3)
	time.Sleep(3 * time.Second)
	v := l.judge(t, m)
	t.Logf("%d items, %d events in %d commits, items by final status %v", l.made, v.Events, v.Commits, v.Counts())
	if err := v.Enough(check.Minimum{Events: 200, Ended: 50}); err != nil {
		t.Error(err)
	}
	for _, p := range m.Nodes {
		if err := p.Stop(); err != nil {
			t.Errorf("%s ends with %v, want exit status 0: %s", p.Name, err, p.Stderr())
		}
	}
}

// A node does not start on a NATS that cannot keep the log or that another program uses. It prints one line with the
// reason and what to do.
func TestNodeRefusesAnUnfitNATS(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	good := cluster.NewNATS(t, 1, cluster.JetStream)
	nc, err := nats.Connect(good.URL(), nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	withStream := func(name string, subjects string) string {
		t.Helper()
		if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{subjects}}); err != nil {
			t.Fatal(err)
		}
		return good.URL()
	}
	locked := cluster.NewNATS(t, 1, cluster.JetStream+`authorization { user: belfry, password: open-sesame }`).URL()
	withPassword := func(password string) string {
		u, err := url.Parse(locked)
		if err != nil {
			t.Fatal(err)
		}
		u.User = url.UserPassword("belfry", password)
		return u.String()
	}
	first := cluster.NewMembersOn(t, good.URL(), 1, "--no-exec", "--prefix", "mine")
	first.Start()

	for name, given := range map[string]struct {
		url  string
		args []string
		want []string // in the error
	}{
		"JetStream is off":                       {cluster.NewNATS(t, 1, "").URL(), nil, []string{"no JetStream", "enable it"}},
		"the credentials are missing":            {locked, nil, []string{"refuses these credentials", "--nats-creds"}},
		"the password is wrong":                  {withPassword("shut-sesame"), nil, []string{"refuses these credentials", "--nats-creds"}},
		"no server runs at the address":          {"nats://127.0.0.1:1", nil, []string{"no NATS answers at nats://127.0.0.1:1", "start it"}},
		"the server allows only small messages":  {cluster.NewNATS(t, 1, cluster.JetStream+"max_payload: 65536").URL(), nil, []string{"65536", "raise max_payload"}},
		"the stream has other settings":          {withStream("WRONG_EVENTS", "wrong.events.*"), []string{"--prefix", "wrong"}, []string{"WRONG_EVENTS", "deny_delete", "duplicate_window", "restore"}},
		"another stream has the subjects":        {withStream("ALL", "taken.>"), []string{"--prefix", "taken"}, []string{"taken.events.", "another stream", "choose another"}},
		"one server cannot hold three replicas":  {good.URL(), []string{"--nats-replicas", "3"}, []string{"not part of a cluster", "3 replicas", "--nats-replicas"}},
		"two servers cannot hold three replicas": {cluster.NewNATS(t, 2, cluster.JetStream).URL(), nil, []string{"too few servers", "--nats-replicas 1"}},
		"another Belfry uses the prefix":         {good.URL(), []string{"--prefix", "mine"}, []string{"MINE_EVENTS", "another Belfry's", "--prefix"}},
		"the credentials file is missing":        {good.URL(), []string{"--nats-creds", "/nowhere"}, []string{"/nowhere", "--nats-creds"}},
		"two replicas are asked for":             {good.URL(), []string{"--nats-replicas", "2"}, []string{"--nats-replicas 2", "1, 3 or 5"}},
		"the prefix has a dot":                   {good.URL(), []string{"--prefix", "a.b"}, []string{"a.b", "a-z"}},
		"the prefix is a wildcard":               {good.URL(), []string{"--prefix", "*"}, []string{"*", "a-z"}},
		"--nats-addr is set, too":                {good.URL(), []string{"--nats-addr", "127.0.0.1:4222"}, []string{"--nats-addr", "keep one"}},
	} {
		t.Run(name, func(t *testing.T) {
			status := 1
			if given.want[len(given.want)-1] == "a-z" || strings.HasPrefix(given.want[0], "--nats-") || name == "the credentials file is missing" {
				status = 2 // the value of a flag is wrong
			}
			message := cluster.NewMembersOn(t, given.url, 1, append([]string{"--no-exec"}, given.args...)...).Nodes[0].StartError(status)
			for _, want := range given.want {
				if !strings.Contains(message, want) {
					t.Errorf("the node fails with %q, want %q in it", message, want)
				}
			}
			if strings.Contains(message, "sesame") {
				t.Errorf("the error contains the password: %s", message)
			}
			t.Log(message)
		})
	}
	if _, err := first.Nodes[0].Client(api.Admin).WithPrefix("mine").ClusterStatus(t.Context()); err != nil {
		t.Errorf("the first Belfry on this NATS no longer answers: %v", err)
	}
	p := cluster.NewMembersOn(t, withPassword("open-sesame"), 1, "--no-exec").Nodes[0]
	p.Start()
	if strings.Contains(p.Stderr(), "sesame") {
		t.Errorf("the node logs the password: %s", p.Stderr())
	}
}

// On a NATS cluster of three servers, a node starts only if the streams have three replicas or --nats-replicas allows
// fewer.
func TestAClusterOfNATSHoldsThreeReplicas(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 3, cluster.JetStream)
	p := cluster.NewMembersOn(t, external.URL(), 1, "--no-exec", "--nats-replicas", "1").Nodes[0]
	p.Start()
	waitLogged(t, p, "the streams have one replica")
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	p.Args = []string{"--no-exec"}
	if message := p.StartError(1); !strings.Contains(message, "BELFRY_EVENTS has 1 replicas and should have 3") || !strings.Contains(message, "--nats-replicas 1") {
		t.Errorf("without the flag the node fails with %s, want the number of replicas and the flag --nats-replicas 1", message)
	}
	js, err := jetstream.New(p.Conn())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"BELFRY_EVENTS", "BELFRY_LOGS"} { // an operator adds the replicas
		stream, err := js.Stream(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		more := stream.CachedInfo().Config
		more.Replicas = 3
		if _, err := js.UpdateStream(t.Context(), more); err != nil {
			t.Fatal(err)
		}
	}
	p.Start()
	if st := wholeStatus(t, p.Client(api.Admin)); st.Stream.Replicas != 3 {
		t.Errorf("the stream is %+v, want 3 replicas", st.Stream)
	}
}

// guideConfig returns the nats.conf with accounts that node/manual/external-nats.md shows.
func guideConfig(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../node/manual/external-nats.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "# nats.conf\n")
	conf, _, found := strings.Cut(rest, "```")
	if !found {
		t.Fatal("node/manual/external-nats.md has no nats.conf")
	}
	conf = strings.Replace(conf, "listen: 127.0.0.1:4333\n", "", 1)
	return strings.Replace(conf, `"./nats"`, `"DIR"`, 1)
}

// The NATS accounts of the manual let nodes, executors and clients do their work and no more. A client cannot
// write events, not even as the reply to a request, and cannot act as another user.
func TestAccountsOfTheGuide(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, guideConfig(t)).URL()
	as := func(user string) string { return strings.Replace(external, "nats://", "nats://"+user+"@", 1) }
	node := cluster.NewMembersOn(t, as("node:night"), 1, "--no-exec").Nodes[0]
	node.Start()
	start(node.ExecutorAt(as("e1:run"), "e1"))

	caller := *node
	caller.URL = as("admin:day")
	code := tempFile(t, "f.py", "def execute(current_user, **kwargs):\n    for n in range(500):\n        print('line', n, 'of more than travels with a result')\n    return 'done'\n")
	mustRun(t, &caller, "user", "create", "--id", "ada", "--name", "Ada")
	mustRun(t, &caller, "function", "create", "--name", "f", "--file", code)
	wantReload(t, &caller, 0, "executor e1 reloaded", "node n1 reloaded")
	out := mustRun(t, &caller, "item", "create", "--name", "one", "--in", "0s", "--function", "f", "--wait")
	if !strings.Contains(out, "line 499") || !strings.Contains(out, "done") {
		t.Errorf("item create --wait prints %s, want all output and the result", out)
	}

	ada, err := nats.Connect(as("ada:tea"), nats.Timeout(wait.Timeout), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
	if err != nil {
		t.Fatal(err)
	}
	defer ada.Close()
	if _, err := client.New(ada, "ada").ClusterStatus(t.Context()); err != nil {
		t.Errorf("ada cannot send a request under her own name: %v", err)
	}
	if _, err := ada.Request(api.DefaultPrefix.Subject("admin", "cluster", "status"), nil, 300*time.Millisecond); err == nil {
		t.Error("ada can send a request as admin")
	}
	feed, err := ada.SubscribeSync("belfry.feed.user.*.created")
	if err := errors.Join(err, ada.Flush()); err != nil {
		t.Fatal(err)
	}
	mustRun(t, &caller, "user", "create", "--id", "bob", "--name", "Bob")
	if m, err := feed.NextMsg(wait.Timeout); err != nil || m.Subject != "belfry.feed.user.bob.created" {
		t.Errorf("ada receives %+v as a live event, want the creation of bob: %v", m, err)
	}
	events := node.Conn()
	before := cluster.LastSeq(t, events)
	forged, err := events.SubscribeSync("belfry.*.e2.>")
	if err != nil {
		t.Fatal(err)
	}
	if err := events.Flush(); err != nil {
		t.Fatal(err)
	}
	for _, subject := range []string{"belfry.events.n1", "belfry.events.forged", "belfry.result.e2.1", "belfry.node.n1.user.create", "$JS.API.STREAM.PURGE.BELFRY_EVENTS"} {
		if err := ada.Publish(subject, []byte("[]")); err != nil {
			t.Error(err)
		}
		if err := ada.PublishRequest("belfry.api.ada.cluster.status", subject, []byte("{}")); err != nil {
			t.Error(err)
		}
		worker, err := nats.Connect(as("e1:run"), nats.Timeout(wait.Timeout), nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(worker.Publish(subject, []byte("[]")), worker.PublishRequest("belfry.announce.e1", subject, []byte("{}")), worker.Flush()); err != nil {
			t.Error(err)
		}
		worker.Close()
	}
	if m, err := forged.NextMsg(300 * time.Millisecond); err == nil {
		t.Errorf("e1 could publish as another executor, on %s", m.Subject)
	}
	if err := ada.Flush(); err != nil {
		t.Error(err)
	}
	if _, err := client.New(ada, "ada").ClusterStatus(t.Context()); err != nil { // when this is answered, all messages before it were handled
		t.Error(err)
	}
	for _, c := range cluster.Commits(t, events)[before:] {
		t.Errorf("a client or an executor could write %s to %s", c.Body, c.Subject)
	}

	// The control: if all share one account, a reply can write to the event stream.
	open := cluster.NewNATS(t, 1, cluster.JetStream).URL()
	other := cluster.NewMembersOn(t, open, 1, "--no-exec").Nodes[0]
	other.Start()
	nc := other.Conn()
	before = cluster.LastSeq(t, nc)
	if err := nc.PublishRequest("belfry.api.admin.cluster.status", "belfry.events.forged", []byte("{}")); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the reply is in the event stream", func() bool { return cluster.LastSeq(t, nc) > before })
}

// A node ignores BELFRY_NATS and BELFRY_NATS_CREDS, which are for clients. Without --nats it runs its own server.
func TestNodeIgnoresTheNATSOfClients(t *testing.T) {
	setting.Long(t)
	t.Setenv("BELFRY_NATS", "nats://127.0.0.1:1")
	t.Setenv("BELFRY_NATS_CREDS", filepath.Join(t.TempDir(), "none"))
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	for _, p := range m.Nodes {
		if _, err := os.Stat(filepath.Join(p.Dir, "nats")); err != nil {
			t.Errorf("%s has no data of a NATS server of its own: %v", p.Name, err)
		}
	}
}

// A node starts only with the prefix of its data directory, and only while its event stream exists.
func TestDataBelongsToItsNATSAndPrefix(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, cluster.JetStream)
	m := cluster.NewMembersOn(t, external.URL(), 1, "--no-exec", "--prefix", "day")
	p := m.Nodes[0]
	p.Start()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	p.Args = []string{"--no-exec"}
	if message, want := p.StartError(2), "--prefix day, not belfry"; !strings.Contains(message, want) {
		t.Errorf("with another prefix the node fails with %s, want %q", message, want)
	}
	p.Args = []string{"--no-exec", "--prefix", "day", "--nats-replicas", "3"}
	if message, want := p.StartError(1), "not part of a cluster"; !strings.Contains(message, want) {
		t.Errorf("with three replicas on one server the node fails with %s, want %q", message, want)
	}
	p.Args = []string{"--no-exec", "--prefix", "day"}
	p.Start()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	nc, err := nats.Connect(external.URL(), nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	if err := js.DeleteStream(t.Context(), "DAY_EVENTS"); err != nil {
		t.Fatal(err)
	}
	if message := p.StartError(1); !strings.Contains(message, "is gone") || !strings.Contains(message, "DAY_EVENTS at "+external.URL()) {
		t.Errorf("without its stream the node fails with %s, want an error that DAY_EVENTS is gone", message)
	}
	if _, err := js.Stream(t.Context(), "DAY_EVENTS"); err == nil {
		t.Error("the node has created the missing stream again")
	}
}
