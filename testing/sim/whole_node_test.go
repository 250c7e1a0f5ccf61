package sim_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	goruntime "runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/testing/sim"
)

// simulatedNode is a complete node in simulated time, with Raft, NATS, its files, the API and an executor. Only Python
// is a fake: the clock of a synctest bubble cannot wait for another process.
type simulatedNode struct {
	t       *testing.T
	dir     string
	idle    time.Duration // between heartbeats; long ones make a simulated year quick
	journal *sim.Journal
	takes   time.Duration // how long each run takes
	outages []check.Fault
	open    int // how many items are still queued when judge is called

	node         *server.Node
	executor     *exec.Executor
	executorConn *nats.Conn
	runtime      *fakePython
	conn         *nats.Conn // of the client
	client       *client.Client
}

// simulate runs a test with a node in simulated time, which begins at midnight UTC on 2000-01-01.
func simulate(t *testing.T, idle time.Duration, live func(*simulatedNode)) {
	t.Helper()
	if idle > time.Minute {
		defer slowStats(idle)()
	}
	emptyPools()
	defer emptyPools()
	dir := t.TempDir()
	began := time.Now()
	var lived time.Duration
	synctest.Test(t, func(t *testing.T) {
		born := time.Now()
		defer driveAccessClock(max(idle/24, time.Second))()
		w := &simulatedNode{t: t, dir: filepath.Join(dir, "data"), idle: idle, journal: new(sim.Journal)}
		w.start()
		defer func() { w.stop() }()
		live(w)
		lived = time.Since(born)
	})
	t.Logf("%.1f days in %s", lived.Hours()/24, time.Since(began).Round(time.Millisecond))
}

// emptyPools empties all sync.Pools. They hold timers of nats.go, and a timer of one bubble must not be used in
// another. A pool is empty after two garbage collections.
func emptyPools() {
	goruntime.GC()
	goruntime.GC()
}

// start starts the node and its executor, and connects a client.
func (w *simulatedNode) start() {
	w.t.Helper()
	n, err := server.New(server.Config{
		DataDir: w.dir, DontListen: true, NoExec: true, Idle: w.idle, Logger: testLogger(w.t),
	})
	w.must(err)
	w.node = n
	w.must(n.Start(w.t.Context()))
	if w.idle > time.Minute {
		slowServer(n, w.idle)
	}
	w.startExecutor()
	w.conn, err = n.CallerConn("test")
	w.must(err)
	w.client = client.New(w.conn, api.Admin)
}

// startExecutor starts the executor.
func (w *simulatedNode) startExecutor() {
	w.t.Helper()
	var err error
	w.executorConn, err = w.node.ExecutorConn()
	w.must(err)
	w.runtime = &fakePython{journal: w.journal, takes: w.takes, killed: make(chan struct{})}
	w.executor, err = exec.New(exec.Config{
		Name: server.Name, Slots: 8, HeartbeatEvery: w.idle, LeaderSilence: 5 * w.idle, Logger: testLogger(w.t),
	}, w.executorConn, w.runtime)
	w.must(err)
	w.must(w.executor.Start(w.t.Context()))
}

// executorTakes sets how long runs take from now on.
func (w *simulatedNode) executorTakes(d time.Duration) { w.takes, w.runtime.takes = d, d }

// stop stops the executor and the node.
func (w *simulatedNode) stop() {
	w.t.Helper()
	if w.executor != nil {
		w.must(w.executor.Stop(context.Background()))
	}
	w.must(w.node.Stop(context.Background()))
	w.executor = nil
}

// kill simulates kill -9. Goroutines cannot be killed, so kill copies the data directory first and then stops the node.
// The next start uses the copy.
func (w *simulatedNode) kill() {
	w.t.Helper()
	synctest.Wait()
	copied := w.dir + "'"
	w.must(os.CopyFS(copied, os.DirFS(w.dir)))
	w.runtime.kill()
	w.stop()
	w.dir = copied
}

// restartAfter stops the node, and starts it again at the given time.
func (w *simulatedNode) restartAfter(until time.Time) {
	w.t.Helper()
	from := time.Now()
	w.stop()
	w.until(until)
	w.start()
	w.outage("off", from)
}

// killFor kills the node, and starts it again at the given time.
func (w *simulatedNode) killFor(until time.Time) {
	w.t.Helper()
	from := time.Now()
	w.kill()
	w.until(until)
	w.start()
	w.outage("kill", from)
}

// outage records when the node or its executor was down, for the judge.
func (w *simulatedNode) outage(kind string, from time.Time) {
	w.outages = append(w.outages, check.Fault{Kind: kind, Node: server.Name, From: from, To: time.Now()})
}

// loseExecutor ends the executor as kill -9 does, without a message to the node.
func (w *simulatedNode) loseExecutor() {
	w.t.Helper()
	w.executorConn.Close() // first, so that it cannot report the end of a run
	w.runtime.kill()
	gone, cancel := context.WithCancel(context.Background())
	cancel()
	w.must(w.executor.Stop(gone))
	w.executor = nil
}

func (w *simulatedNode) must(err error) {
	if err != nil {
		w.t.Helper()
		w.t.Fatalf("%s: %v", time.Now().UTC().Format(time.DateTime), err)
	}
}

// until waits until the given time.
func (w *simulatedNode) until(at time.Time) { time.Sleep(time.Until(at)) }

// function creates the function "f", which all triggers and items run.
func (w *simulatedNode) function() {
	w.t.Helper()
	_, err := w.client.Functions().Create(w.t.Context(), api.FunctionInput{Name: new("f"), Code: new("def execute(current_user): ...")})
	w.must(err)
}

// trigger creates a trigger and returns its id.
func (w *simulatedNode) trigger(cron string, change func(*api.TriggerInput)) string {
	w.t.Helper()
	in := api.TriggerInput{Name: new(cron), CronSchedule: &cron, Function: &api.RefInput{IDOrName: "f"}}
	if change != nil {
		change(&in)
	}
	t, err := w.client.Triggers().Create(w.t.Context(), in)
	w.must(err)
	return t.ID
}

// item creates an item and returns its id.
func (w *simulatedNode) item(due time.Time) string {
	w.t.Helper()
	i, err := w.client.Items().Create(w.t.Context(), api.ItemInput{
		Name: new("i"), RunDateTime: new(due.Format(time.RFC3339Nano)), Function: &api.RefInput{IDOrName: "f"},
	})
	w.must(err)
	return i.ID
}

// allRecords returns all triggers, items and runs that the API shows.
func (w *simulatedNode) allRecords() string {
	w.t.Helper()
	page := api.List{Limit: new(1000)}
	triggers, err := w.client.Triggers().List(w.t.Context(), api.TriggerList{List: page})
	w.must(err)
	items, err := w.client.Items().List(w.t.Context(), api.ItemList{List: page})
	w.must(err)
	runs, err := w.client.ListRuns(w.t.Context(), api.RunList{List: page})
	w.must(err)
	text, err := json.Marshal([]any{triggers, items, runs})
	w.must(err)
	return string(text)
}

// commits reads the whole event stream, as any client can.
func (w *simulatedNode) commits() (all []check.Commit) {
	w.t.Helper()
	var info struct {
		State struct {
			LastSeq uint64 `json:"last_seq"`
		} `json:"state"`
	}
	w.ask("$JS.API.STREAM.INFO.BELFRY_EVENTS", "", &info)
	for seq := uint64(1); seq <= info.State.LastSeq; seq++ {
		var got struct {
			Message struct {
				Subject string `json:"subject"`
				Seq     uint64 `json:"seq"`
				Data    string `json:"data"`
			} `json:"message"`
		}
		w.ask("$JS.API.STREAM.MSG.GET.BELFRY_EVENTS", fmt.Sprintf(`{"seq":%d}`, seq), &got)
		body, err := base64.StdEncoding.DecodeString(got.Message.Data)
		w.must(err)
		all = append(all, check.Commit{Seq: got.Message.Seq, Subject: got.Message.Subject, Body: body})
	}
	return all
}

func (w *simulatedNode) ask(subject, request string, answer any) {
	w.t.Helper()
	m, err := w.conn.Request(subject, []byte(request), 10*time.Second)
	w.must(err)
	w.must(json.Unmarshal(m.Data, answer))
}

// judge checks the event stream and the journal with eventlog/check. All occurrences up to now must have fired or be
// skipped, and all due runs must have ended. Runs must begin within a second, except after outages.
func (w *simulatedNode) judge() *check.Verdict {
	w.t.Helper()
	v := check.Log(w.commits())
	v.Lateness = time.Second
	v.Faults(w.outages)
	v.Lines(w.journal.All())
	v.AllDecided(time.Now())
	if w.open == 0 {
		v.AllEnded()
	}
	v.Owned(server.Name)
	for _, violation := range v.Violations[:min(20, len(v.Violations))] {
		w.t.Error(violation)
	}
	fired, skipped := 0, map[string]int{}
	for _, t := range v.Triggers {
		fired += t.Fired
		for reason, n := range t.Skipped {
			skipped[reason] += n
		}
	}
	w.t.Logf("%d commits, %d events, %d fired, skipped %v, %d items, %d lines in the journal, %d processes",
		v.Commits, v.Events, fired, skipped, len(v.Items), len(w.journal.All()), v.Openings)
	return v
}

// startsOf returns when the runs of a trigger began, according to the journal.
func (w *simulatedNode) startsOf(v *check.Verdict, trigger string) (all []time.Time) {
	for _, l := range w.journal.All() {
		if r := v.Runs[l.ID]; r != nil && r.Trigger == trigger {
			all = append(all, l.Start)
		}
	}
	return all
}

// fakePython replaces Python. A run writes a line to the journal and takes some time.
type fakePython struct {
	journal *sim.Journal
	takes   time.Duration
	killed  chan struct{} // closed by kill
}

// Version implements exec.Runtime.
func (*fakePython) Version() string { return "3.99" }

// Check implements exec.Runtime.
func (*fakePython) Check(context.Context, wire.Check) (wire.Checked, error) {
	return wire.Checked{}, nil
}

// Run implements exec.Runtime.
func (r *fakePython) Run(ctx context.Context, spec *wire.RunSpec, _ exec.Callbacks) wire.Outcome {
	select {
	case <-r.killed:
		return wire.Outcome{Kind: wire.Lost}
	default:
	}
	id := spec.Run
	if spec.Source.Kind == "item" {
		id = spec.Source.ID
	}
	began := time.Now()
	line := r.journal.Begin(check.Line{ID: id, Run: spec.Run, Attempt: spec.Attempt, Executor: server.Name, Start: began})
	select {
	case <-time.After(r.takes):
	case <-r.killed:
		return wire.Outcome{Kind: wire.Lost}
	case <-ctx.Done():
		return wire.Outcome{Kind: wire.Canceled, Started: began, Finished: time.Now()}
	}
	ended := time.Now()
	r.journal.End(line, ended)
	return wire.Outcome{Kind: wire.Completed, Started: began, Finished: ended, Result: []byte(`{}`)}
}

// kill ends all runs. They write nothing more to the journal.
func (r *fakePython) kill() { close(r.killed) }

// testLogger writes warnings and errors to the log of the test.
func testLogger(t *testing.T) *slog.Logger {
	return slog.New(slog.NewTextHandler(testOutput{t}, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

type testOutput struct{ t *testing.T }

// Write implements io.Writer.
func (l testOutput) Write(line []byte) (int, error) {
	l.t.Logf("%s", line)
	return len(line), nil
}
