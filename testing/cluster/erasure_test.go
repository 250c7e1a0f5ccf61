package cluster_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/node/storage/disk"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// personalCode attaches, prints and returns its data backwards, so that each has a marker of its own. It prints so much that the
// output goes to its stream.
const personalCode = `import valstorm

def execute(current_user, output, result, file, name, **kwargs):
    valstorm.attach(name[::-1], file[::-1].encode())
    for n in range(2000):
        print(n, output[::-1])
    return result[::-1]
`

const openRunCode = `import valstorm

def execute(current_user, word, **kwargs):
    file = valstorm.step("attach", valstorm.attach, "word", word.encode())
    valstorm.wait_for("go")
    assert valstorm.open(file).read().decode() == word
    return word
`

// markedRun is a run that has ended, with a marker in each of its parts.
type markedRun struct {
	run     string
	markers map[string]string // by part
}

func newMarkedRun(t *testing.T, c *client.Client) markedRun {
	t.Helper()
	m := map[string]string{"data": rand.Text(), "key": rand.Text(), "result": rand.Text(), "output": rand.Text(), "file": rand.Text(), "name": rand.Text()}
	backwards := func(text string) []byte { b := []byte(text); slices.Reverse(b); return b }
	data := fmt.Appendf(nil, `{"data": %q, "result": %q, "output": %q, "file": %q, "name": %q}`,
		m["data"], backwards(m["result"]), backwards(m["output"]), backwards(m["file"]), backwards(m["name"]))
	run, err := c.RunFunction(wait.Context(t), api.Call{ID: "personal", Key: m["key"], Data: data, Wait: "1m"})
	if err != nil || run.Status != api.Completed {
		t.Fatalf("the run is %+v, want Completed: %v", run, err)
	}
	return markedRun{run.ID, m}
}

// newReplicatedRun returns a run that each node has in its streams and in their Raft logs. That can take several runs: NATS
// compacts a Raft log on a timer, and when its node first leads the stream, as happens soon after the first file.
func newReplicatedRun(t *testing.T, c *client.Client, nodes []*cluster.Process) (run markedRun) {
	t.Helper()
	wait.Until(t, "all Raft logs have the same run", func() bool {
		run = newMarkedRun(t, c)

		for _, node := range nodes {
			run.wantFound(t, node, "data in BELFRY_EVENTS", "result in BELFRY_EVENTS", "output in BELFRY_LOGS", "file in BELFRY_FILES")

			found := search(t, node.Dir, run.markers)
			for _, part := range []string{"data", "output", "file"} {
				if !strings.Contains(found, part+" in a Raft log") {
					return false
				}
			}
		}
		return true
	})
	return run
}

// wantFound waits until the search finds each of the texts, which have the form "part in place".
func (p markedRun) wantFound(t *testing.T, node *cluster.Process, texts ...string) {
	t.Helper()
	for _, text := range texts {
		wait.Until(t, "the search finds "+text, func() bool { return strings.Contains(search(t, node.Dir, p.markers), text) })
	}
}

func (p markedRun) wantErased(t *testing.T, nodes ...*cluster.Process) {
	t.Helper()
	for _, node := range nodes {
		if found := search(t, node.Dir, p.markers); found != "" {
			t.Errorf("after the erasure, %s has:\n%s", node.Dir, found)
		}
		if run, err := node.Client(api.Admin).GetRun(wait.Context(t), p.run); !api.Is(err, api.NotFound) {
			t.Errorf("the erased run is %+v, want not_found: %v", run, err)
		}
	}
}

// startWaiting begins a run that waits for a signal. finish sends that, and checks that the run still has its data and its file.
func startWaiting(t *testing.T, c *client.Client) (finish func(*client.Client)) {
	t.Helper()
	create(t, c, "waiting", openRunCode)
	run, err := c.RunFunction(wait.Context(t), api.Call{ID: "waiting", Data: []byte(`{"word": "survives"}`)})
	if err != nil {
		t.Fatal(err)
	}
	reaches := func(c *client.Client, holds func(api.Run) bool) {
		wait.Until(t, "the open run goes on", func() bool {
			now, err := c.GetRun(t.Context(), run.ID)
			return err == nil && holds(now)
		})
	}
	reaches(c, func(r api.Run) bool { return r.Waiting != nil })
	return func(c *client.Client) {
		if _, err := c.SignalRun(wait.Context(t), api.Signal{ID: run.ID, Name: "go"}); err != nil {
			t.Fatal(err)
		}
		reaches(c, func(r api.Run) bool { return r.Status == api.Completed && string(r.Result) == `"survives"` })
	}
}

func erase(t *testing.T, c *client.Client) {
	t.Helper()
	if _, err := c.CutHistory(wait.Context(t)); err != nil {
		t.Fatal(err)
	}
}

// waitErased waits until a node's status has these members as done, and returns the erasure.
func waitErased(t *testing.T, p *cluster.Process, done ...string) (e *api.Erasure) {
	t.Helper()
	wait.Until(t, fmt.Sprint("the erasure is done on ", done), func() bool {
		st, _ := p.Status(t.Context())
		e = st.History.Erasure
		return e != nil && slices.Equal(e.Done, done)
	})
	return e
}

// waitForOutput waits until a run's long output is stored. It has a stream of its own, so the run's end may be stored first.
func waitForOutput(t *testing.T, p *cluster.Process, of markedRun) {
	t.Helper()
	wait.Until(t, "the node has the run's output", func() bool {
		out, _, _ := p.Belfry("run", "logs", of.run)
		return strings.Count(out, of.markers["output"]) == 2000
	})
}

// wantOutput checks that a run still has its long output.
func wantOutput(t *testing.T, p *cluster.Process, of markedRun) {
	t.Helper()
	if out, stderr, _ := p.Belfry("run", "logs", of.run); strings.Count(out, of.markers["output"]) != 2000 {
		t.Errorf("a run after the erasure has %d lines of output, want 2000: %s", strings.Count(out, of.markers["output"]), stderr)
	}
}

func TestHistoryLeavesTheFiles(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	program := cluster.QuickCuts(t)
	for name, test := range map[string]func(*testing.T, string){
		"erasure alone": eraseAlone, "erasure with a member down": eraseInCluster, "cut on a full disk": cutOnFullDisk,
		"erasure around a prepared upgrade": eraseAroundAPreparation, "erasure beside a backlog of output": eraseBesideABacklog,
	} {
		t.Run(name, func(t *testing.T) { t.Parallel(); test(t, program) })
	}
}

func eraseAlone(t *testing.T, program string) {
	p := cluster.New(t)
	p.Program = program
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "personal", personalCode)
	erased, finish := newMarkedRun(t, c), startWaiting(t, c)
	if _, err := c.SetHistory(t.Context(), api.HistorySet{Keep: new(api.KeepMin)}); err != nil { // its padding fills the first block
		t.Fatal(err)
	}
	erased.wantFound(t, p, "data in a compressed block", "key in a compressed block", "result in a compressed block", "output in BELFRY_LOGS")

	erased.markers["large value"] = rand.Text()
	sendLarge(t, p, erased.markers["large value"]).wantRun(t, c)
	queued := sendLarge(t, p, "")

	erased.wantFound(t, p, "file in BELFRY_FILES", "large value in BELFRY_FILES")
	if err := p.Stop(); err != nil { // the store writes its tables
		t.Fatal(err)
	}
	erased.wantFound(t, p, "key in a table", "key in a manifest")
	p.Start()

	erase(t, p.Client(api.Admin))
	waitErased(t, p, datadir.StandaloneName)
	erased.wantErased(t, p)

	later := newMarkedRun(t, p.Client(api.Admin))
	waitForOutput(t, p, later)
	p.Kill()
	p.Start()
	st, err := p.Status(t.Context())
	if h := st.History; err != nil || len(h.Erasure.Done) != 1 || h.LimitedBy != eventlog.CutByErasure || h.FirstSeq <= h.Erasure.Seq || h.DiskBytes == 0 {
		t.Errorf("after a start, the status has the history %+v with %+v, want the completed erasure: %v", h, h.Erasure, err)
	}
	finish(p.Client(api.Admin))
	queued.wantRun(t, p.Client(api.Admin))
	wantOutput(t, p, later)
}

func eraseInCluster(t *testing.T, program string) {
	m := cluster.NewMembers(t, 3)
	for _, p := range m.Nodes {
		p.Program = program
	}
	m.Start()
	first, second, down := m.Nodes[0], m.Nodes[1], m.Nodes[2]
	moveLeadTo(t, m, first)
	c := first.Client(api.Admin)
	create(t, c, "personal", personalCode)
	finish := startWaiting(t, c)
	erased := newReplicatedRun(t, c, m.Nodes)
	down.Kill()

	erase(t, c)
	if e := waitErased(t, second, "n1", "n2"); !slices.Equal(e.Pending, []string{"n3"}) {
		t.Errorf("the pending members are %q, want n3", e.Pending)
	}
	erased.wantErased(t, first, second)

	later := newMarkedRun(t, c)
	moveLeadTo(t, m, second) // the next leader must not purge the output again
	down.Start()
	waitErased(t, first, "n1", "n2", "n3")
	erased.wantErased(t, m.Nodes...)
	finish(down.Client(api.Admin))
	wantOutput(t, down, later)
}

// A node whose history has filled the disk takes a limit, frees the log and the store, and goes on.
func cutOnFullDisk(t *testing.T, program string) {
	setting.Long(t)
	volume, p := onDisk(t, 512) // its reserve is 24 MB
	p.Program = program
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "f", "def execute(current_user, **kwargs):\n    return 1\n")
	finish := startWaiting(t, c)
	var noise strings.Builder // it cannot be compressed
	for noise.Len() < 200_000 {
		noise.WriteString(rand.Text())
	}

	// A run that is accepted just before the disk is full does not start, so the wait for its end is short.
	add := func() error {
		_, err := c.RunFunction(t.Context(), api.Call{ID: "f", Data: fmt.Appendf(nil, `{"noise": %q}`, noise.String()), Wait: "5s"})
		return err
	}
	for disk.Usage(p.Dir) < 60<<20 {
		if err := add(); err != nil {
			t.Fatal(err)
		}
	}
	fillExcept(t, volume, 22)
	wait.Until(t, "the node refuses runs, and names the command", func() bool { return strings.Contains(fmt.Sprint(add()), "belfry history set") })

	if _, err := c.SetHistory(t.Context(), api.HistorySet{KeepBytes: new(eventlog.Size(5 << 20))}); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if st, _ := p.Status(t.Context()); t.Failed() {
			t.Logf("the status has %q and %+v; the store has %d bytes", st.Problems, st.History, disk.Usage(p.Dir+"/"+datadir.StoreDir))
		}
	}()
	wait.Until(t, "the node accepts runs again", func() bool { return add() == nil })
	wait.Until(t, "the log and the store have shrunk", func() bool { return disk.Usage(p.Dir) < 20<<20 })
	finish(c)
}
