package cluster_test

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/cluster/membership"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// singleNode is a single node with a history, before it becomes a member of a cluster.
type singleNode struct {
	p       *cluster.Process
	journal string
	queued  int      // items that are due in a year
	soon    int      // items that are due while it becomes a member
	printed api.Item // an item with more output than an event holds
	stored  uint64   // the last sequence of the event stream
	trigger string   // the id of a trigger that fires each second
	key     []byte   // the credentials of its executors
}

// pastCode is journalCode that also works for triggers, and prints as many lines as its data says.
var pastCode = strings.NewReplacer(
	"    began =", "    print('line\\n' * kwargs.get('lines', 0))\n    began =",
	`kwargs["item"]`, `kwargs.get("item", valstorm.run.id)`,
).Replace(journalCode)

// runSingleNode runs a single node for a while, and ends it with SIGTERM, or with SIGKILL during its work.
func runSingleNode(t *testing.T, queued int, killed bool) *singleNode {
	t.Helper()
	l := &singleNode{p: cluster.New(t), journal: filepath.Join(t.TempDir(), "journal"), queued: queued, soon: 40}
	l.p.Start()
	c := l.p.Client(api.Admin)
	create(t, c, "journal", pastCode)
	if _, err := c.Limits().Create(t.Context(), api.LimitInput{Name: new("bound"), Functions: []api.RefInput{{IDOrName: "journal"}}, Concurrency: new(4), Rate: new("100/1s")}); err != nil {
		t.Fatal(err)
	}
	trigger, err := c.Triggers().Create(t.Context(), api.TriggerInput{
		Name: new("each"), CronSchedule: new("* * * * * *"), Function: &api.RefInput{IDOrName: "journal"},
		Data: []byte(fmt.Sprintf(`{"journal": %q}`, l.journal)),
	})
	if err != nil {
		t.Fatal(err)
	}
	l.trigger = trigger.ID
	printed, err := c.Items().Create(t.Context(), api.ItemInput{
		ID: itemID(999), Name: new("printed"), RunDateTime: new("2020-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "journal"},
		Data: []byte(fmt.Sprintf(`{"item": %q, "journal": %q, "lines": 4000}`, itemID(999), l.journal)),
	})
	if err != nil {
		t.Fatal(err)
	}
	if l.printed, err = c.WaitItem(t.Context(), printed.ID); err != nil {
		t.Fatal(err)
	}
	queueMany(t, c, queued, l.journal)
	begun := time.Now()
	for n := range l.soon {
		createWithRetry(t, c, n, begun.Add(time.Duration(n)*250*time.Millisecond), l.journal)
	}
	l.request(t, c)
	l.key = readFile(t, filepath.Join(l.p.Dir, "executors.key"))
	l.stored = cluster.LastSeq(t, l.p.Conn())
	if killed {
		l.p.Kill()
	} else if err := l.p.Stop(); err != nil {
		t.Fatal(err)
	}
	return l
}

// request sends the same request under the same id each time, so that it creates one item in total.
func (l *singleNode) request(t *testing.T, c *client.Client) {
	t.Helper()
	_, err := c.Items().Create(client.WithRequestID(wait.Context(t), "before-and-after"), api.ItemInput{
		Name: new("asked for twice"), RunDateTime: new("2099-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "journal"},
	})
	if err != nil {
		t.Fatal(err)
	}
}

// queueMany creates items that are due in a year.
func queueMany(t testing.TB, c *client.Client, n int, journal string) {
	t.Helper()
	due := time.Now().AddDate(1, 0, 0).UTC().Format(time.RFC3339)
	for n > 0 {
		var many api.ItemsInput
		for range min(n, 1000) {
			many.Items = append(many.Items, jsontext.Value(fmt.Sprintf(
				`{"name": "later", "run_date_time": %q, "function": "journal", "data": {"item": "later", "journal": %q}}`, due, journal)))
		}
		made, err := c.CreateItems(wait.Context(t), many)
		if err != nil || len(made.Results) != len(many.Items) || made.Results[0].Error != nil {
			t.Fatalf("item.create_many returns %v, want %d new items: %v", made.Results, len(many.Items), err)
		}
		n -= len(many.Items)
	}
}

// checkCluster checks that the cluster has everything that the single node had, and repeats no run and no request.
func (l *singleNode) checkCluster(t *testing.T, m *cluster.Members) *check.Verdict {
	t.Helper()
	waitSettled(t, m, 3)
	c := m.Client(api.Admin)
	wait.Until(t, "all items that were due are completed", func() bool {
		st, err := c.ClusterStatus(t.Context())
		return err == nil && st.Items[api.Completed] == l.soon+1
	})
	l.request(t, c)
	if st := wholeStatus(t, c); st.Items[api.Queued] != l.queued+1 || st.Stream.Replicas != 3 || st.Stream.LastSeq < l.stored {
		t.Errorf("the cluster has the items %v, %d replicas and the last sequence %d; want %d Queued, 3 replicas and at least %d",
			st.Items, st.Stream.Replicas, st.Stream.LastSeq, l.queued+1, l.stored)
	}
	checkLongOutput(t, c, l.printed.Run)
	if _, err := c.Limits().Update(wait.Context(t), api.LimitInput{ID: "bound", Description: new("of the cluster")}); err != nil {
		t.Errorf("the cluster cannot change the limit of the single node: %v", err)
	}
	for _, p := range m.Nodes {
		if !bytes.Equal(readFile(t, filepath.Join(p.Dir, "executors.key")), l.key) {
			t.Errorf("%s has another executors.key than the single node had", p.Name)
		}
		if settings := readFile(t, filepath.Join(p.Dir, "nats/jetstream/BELFRY/streams/BELFRY_EVENTS/meta.inf")); !bytes.Contains(settings, []byte(`"compression":"none"`)) {
			t.Errorf("%s compresses the event stream as the single node did, and would lose events after a kill: %s", p.Name, settings)
		}
	}
	l.pause(t, c)
	v := check.Log(cluster.Commits(t, m.Conn()))
	v.Owned("n1", "n2", "n3")
	v.Journal(cluster.Journal(t, l.journal))
	cluster.Report(t, v)
	if len(v.Triggers) != 1 {
		t.Errorf("the log has %d triggers, want 1", len(v.Triggers))
	}
	return v
}

// pause pauses the trigger and waits until all runs have ended, so that the log can be judged. The trigger may be
// paused already.
func (l *singleNode) pause(t *testing.T, c *client.Client) {
	t.Helper()
	if _, err := c.PauseTrigger(wait.Context(t), api.Pause{ID: l.trigger, Reason: "the log is judged"}); err != nil {
		var refused *api.Error
		if !errors.As(err, &refused) || refused.Code != api.IllegalTransition {
			t.Fatal(err)
		}
	}
	wait.Until(t, "all runs have ended", func() bool {
		page, err := c.ListRuns(t.Context(), api.RunList{Status: api.Processing})
		return err == nil && len(page.Records) == 0
	})
}

// A single node becomes a member of a cluster of three with all its data: INIT_ITEMS queued items, items that are
// due, a trigger, output and request ids. Its old files are kept, and it no longer starts as a single node.
func TestInitOfASingleNode(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	items := setting.Number(t, "INIT_ITEMS", 500)
	l := runSingleNode(t, items, false)
	m := cluster.NewMembers(t, 3)
	first := m.Nodes[0]
	first.InitFrom(l.p)
	begun := time.Now()
	m.Start()
	t.Logf("%d queued items, last sequence %d: three nodes are ready after %v", items, l.stored, time.Since(begun).Round(time.Millisecond))
	for line := range strings.Lines(first.Stderr()) {
		if strings.Contains(line, "event stream") {
			t.Log(strings.TrimSpace(line))
		}
	}
	v := l.checkCluster(t, m)
	t.Logf("%d events in %d commits, triggers %v, items by final status %v", v.Events, v.Commits, cluster.Outcomes(v), v.Counts())

	if message, want := l.p.StartError(1), "in use"; !strings.Contains(message, want) {
		t.Errorf("while the member runs, the single node fails with %s, want %q", message, want)
	}
	first.RunAsNode()
	for _, p := range m.Nodes {
		p.Kill()
	}
	if message, want := l.p.StartError(2), "belongs to a clustered node: start it with \"belfry node\""; !strings.Contains(message, want) {
		t.Errorf("after the member has ended, the single node fails with %s, want %q", message, want)
	}
	first.InitFrom(l.p)
	if message, want := first.StartError(1), "is that of node n1 of a cluster already: start it with \"belfry node"; !strings.Contains(message, want) {
		t.Errorf("a second init fails with %s, want %q", message, want)
	}
	first.RunAsNode()
	m.Start()
	l.checkCluster(t, m)
	stopAll(t, m)
	former := cluster.New(t, "--no-exec")
	former.Dir = filepath.Join(l.p.Dir, "before-cluster")
	former.Start()
	if got := cluster.LastSeq(t, former.Conn()); got < l.stored {
		t.Errorf("the kept single node has events up to sequence %d, want %d", got, l.stored)
	}
}

// belfry cluster init can be killed at any step, with the other nodes or without, and continues when it is started
// again. Here the single node was killed during its work, too.
func TestInitContinuesAfterAKill(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	l := runSingleNode(t, setting.Number(t, "INIT_ITEMS", 2000), true)
	m := cluster.NewMembers(t, 3)
	last, others := m.Nodes[2], m.Nodes[:2] // n1 forms the cluster, so test init on another node
	last.InitFrom(l.p)
	last.KillAfterOutput("backing up the single node", 5*time.Millisecond)
	if identityOf(t, l.p.Dir).Origin == "" {
		l.p.Start() // until the backup is complete, the single node can still start
		l.p.Kill()
	}
	beginAll(t, others)
	for _, at := range []struct {
		text  string
		later time.Duration
		all   bool
		short bool // tested by default; the others only if INIT_ITEMS is set, as they are similar
	}{
		{"the single node is becoming a member", 0, false, true},
		{"restoring the backup", 0, false, false},
		{"restoring the backup", 20 * time.Millisecond, false, false},
		{"restoring the backup", 150 * time.Millisecond, true, true},
		{"restoring the backup", 400 * time.Millisecond, false, false},
		{"the new event stream is complete", 0, false, true},
	} {
		is := identityOf(t, l.p.Dir)
		if !at.short && os.Getenv("INIT_ITEMS") == "" || is.Origin != "" && strings.Contains(at.text, "becoming") {
			continue
		}
		if known, _ := membership.StoredState(l.p.Dir); is.Mode == datadir.Clustered && known.Stream.Phase == membership.PhaseCreated {
			t.Logf("the kill before came so late that %q is over", at.text)
			break
		}
		last.KillAfterOutput(at.text, at.later)
		want := `"belfry cluster init"`
		if identityOf(t, l.p.Dir).Restoring == "" {
			want = "belongs to a clustered node"
		}
		if message := l.p.StartError(2); !strings.Contains(message, want) {
			t.Errorf("after %q the single node fails with %s, want %q", at.text, message, want)
		}
		if at.all {
			for _, p := range others {
				p.Kill()
			}
			beginAll(t, others)
		}
	}
	if identityOf(t, l.p.Dir).Restoring == "" {
		last.RunAsNode()
	}
	last.Start()
	for _, p := range others {
		if err := p.Ready(); err != nil {
			t.Fatal(err)
		}
	}
	l.checkCluster(t, m)
}

// identityOf returns the identity of a data directory; the zero value if it has none.
func identityOf(t *testing.T, dir string) (is datadir.Identity) {
	t.Helper()
	raw, err := os.ReadFile(filepath.Join(dir, datadir.IdentityFile))
	if err == nil {
		err = json.Unmarshal(raw, &is)
	}
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	return is
}

// beginAll starts nodes without waiting until they are ready.
func beginAll(t *testing.T, nodes []*cluster.Process) {
	t.Helper()
	for _, p := range nodes {
		if err := p.Begin(); err != nil {
			t.Fatal(err)
		}
	}
}

// belfry cluster init refuses a data directory that is in use, incomplete or older than the node, and a damaged
// backup. It changes nothing then.
func TestInitRefusesDamagedData(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	l := runSingleNode(t, 10, false)
	m := cluster.NewMembers(t, 3)
	first := m.Nodes[0]
	earlier := filepath.Join(t.TempDir(), "nats")
	cluster.Copy(t, earlier, filepath.Join(l.p.Dir, "nats"))
	first.InitFrom(l.p)
	l.p.Start()
	if message, want := first.StartError(1), "is in use by another belfry"; !strings.Contains(message, want) {
		t.Errorf("while the single node runs, init fails with %s, want %q", message, want)
	}
	if err := l.p.Stop(); err != nil {
		t.Fatal(err)
	}
	gone := cluster.New(t)
	cluster.Copy(t, gone.Dir, l.p.Dir)
	if err := os.RemoveAll(filepath.Join(gone.Dir, "nats", "jetstream", "BELFRY", "streams", "BELFRY_EVENTS")); err != nil {
		t.Fatal(err)
	}
	first.InitFrom(gone)
	if message, want := first.StartError(1), "BELFRY_EVENTS is missing, with all events"; !strings.Contains(message, want) {
		t.Errorf("without an event stream, init fails with %s, want %q", message, want)
	}
	if _, err := os.Stat(filepath.Join(gone.Dir, datadir.Former)); err == nil {
		t.Error("init was refused and has left a folder behind")
	}
	if err := os.RemoveAll(filepath.Join(gone.Dir, "nats")); err != nil {
		t.Fatal(err)
	}
	cluster.Copy(t, filepath.Join(gone.Dir, "nats"), earlier)
	if message, want := first.StartError(1), "and had reached"; !strings.Contains(message, want) {
		t.Errorf("with an older event stream, init fails with %s, want %q", message, want)
	}
	first.InitFrom(l.p)
	first.KillAfterOutput("the single node is becoming a member", 0)
	former := cluster.New(t, "--no-exec")
	former.Dir = filepath.Join(l.p.Dir, datadir.Former)
	former.Start() // the operator gives up
	former.Kill()
	if message, want := first.StartError(1), "has run since this init began"; !strings.Contains(message, want) {
		t.Errorf("after the single node has run again, init fails with %s, want %q", message, want)
	}
	editFile(t, filepath.Join(l.p.Dir, datadir.Former, "backup.tar"), func(content []byte) []byte {
		content[len(content)/2] ^= 1
		return content
	})
	if message, want := first.StartError(1), "is truncated or modified"; !strings.Contains(message, want) {
		t.Errorf("with a damaged backup, init fails with %s, want %q", message, want)
	}
}

func readFile(t *testing.T, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}
