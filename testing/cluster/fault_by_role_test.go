package cluster_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

const (
	// quiet is how long the load runs before the first fault, to measure the usual lateness.
	quiet = 4 * time.Second
	// logBytesMax bounds the log that a failed test shows of one process, in bytes.
	logBytesMax = 4000
	// goneFor is how long two of three nodes are down.
	goneFor = 6 * time.Second
)

// faultRun throws faults at three nodes and two executors under load.
type faultRun struct {
	t          *testing.T
	m          *cluster.Members
	executors  []*cluster.Process
	roles      *roles
	load       *load
	faults     []check.Fault
	thrown     map[string]int // how often each kind was thrown
	after      time.Duration  // how long the cluster works normally after each fault
	disk       *cluster.Disk  // of the last node; nil if no fault fills it
	fills      int            // how often the disk was full
	splitCount int            // how often the network was split
	splitFor   time.Duration  // how long each time
}

// newFaultRun starts the cluster and the load. The kinds of faults decide whether it needs a network that can be
// split or delayed, slow disks, and a disk that can be filled.
func newFaultRun(t *testing.T, rate int, after, ahead time.Duration, kinds ...string) *faultRun {
	t.Helper()
	o := &faultRun{t: t, m: cluster.NewMembers(t, 3, "--no-exec"), after: after, splitFor: splitFor, thrown: map[string]int{}}
	if slices.ContainsFunc(kinds, func(kind string) bool { return strings.HasPrefix(kind, "split ") || kind == latency }) {
		o.m.Connect()
	}
	if slices.ContainsFunc(kinds, func(kind string) bool { return strings.HasPrefix(kind, "slow ") }) {
		o.m.SlowDisks(0)
	}
	if slices.Contains(kinds, fillDisk) {
		o.smallDisk()
	}
	o.m.Start()
	for _, name := range []string{"x1", "x2"} {
		o.executors = append(o.executors, start(o.m.Executor(name, "--slots", "8")))
	}
	t.Cleanup(o.logOutput)
	o.roles = newRoles(t, o.m)
	o.roles.waitSettled()
	o.load = newLoad(t, o.m, rate, ahead)
	time.Sleep(3*time.Second + quiet) // real processes, real time
	return o
}

// logOutput shows the end of each process's log if the test failed.
func (o *faultRun) logOutput() {
	for _, p := range slices.Concat(o.m.Nodes, o.executors) {
		if o.t.Failed() && p.Stderr() != "" {
			log := p.Stderr()
			o.t.Logf("%s at %s (running: %v) logged last:\n%s", p.Name, p.URL, p.Runs(), log[max(0, len(log)-logBytesMax):])
		}
	}
}

// kinds returns the function that throws each kind of fault, by the name that FAULTS takes.
func (o *faultRun) kinds() map[string]func(kind string) {
	kill := func(of func() *cluster.Process) func(string) {
		return func(kind string) { o.interrupt(kind, of(), (*cluster.Process).Kill) }
	}
	stop := func(of func() *cluster.Process) func(string) {
		return func(kind string) {
			o.interrupt(kind, of(), func(p *cluster.Process) {
				if err := p.Stop(); err != nil {
					o.t.Errorf("%s ends with %v, want exit status 0: %s", p.Name, err, p.Stderr())
				}
			})
		}
	}
	return map[string]func(string){
		"kill standby":    kill(o.roles.standby),
		"kill leader":     kill(o.roles.leader),
		"kill meta":       kill(o.metaLeader),
		"stop standby":    stop(o.roles.standby),
		"stop leader":     stop(o.roles.leader),
		"freeze standby":  func(kind string) { o.freeze(kind, o.roles.standby()) },
		"freeze leader":   func(kind string) { o.freeze(kind, o.roles.leader()) },
		freezeExecutor:    func(kind string) { o.freeze(kind, o.executors[0]) },
		"freeze all":      func(kind string) { o.freeze(kind, slices.Concat(o.m.Nodes, o.executors)...) },
		"slow disks":      o.slowDisks,
		"slow leader":     o.slowLeader,
		slowFailover:      o.slowFailover,
		latency:           o.addLatency,
		splitStandby:      func(kind string) { o.split(kind, o.roles.standby()) },
		splitLeader:       func(kind string) { o.split(kind, o.roles.leader()) },
		"kill executor":   o.killExecutor,
		fillDisk:          o.fillDisk,
		"two gone":        o.loseMajority,
		"kill all":        o.killAll,
		"restart rolling": o.restartAll,
	}
}

// throw throws one fault and waits until the cluster works normally again.
func (o *faultRun) throw(kind string) {
	o.t.Helper()
	throw, known := o.kinds()[kind]
	if !known {
		o.t.Fatalf("FAULTS names the unknown fault %q: use %q", kind, slices.Sorted(maps.Keys(o.kinds())))
	}

	if sparesExecutors(kind) {
		finish := o.startLongRuns()
		defer finish()
	}

	throw(kind)
	o.thrown[kind]++

	o.roles.waitSettled()
	time.Sleep(o.after) // real processes, real time
}

// record records a fault that has ended. The table lists it by its kind and by what the node led.
func (o *faultRun) record(kind, node, what string, from time.Time, more string) {
	if node != "" {
		kind += ", " + what
	}
	o.faults = append(o.faults, check.Fault{Kind: kind, Node: node, From: from, To: time.Now()})
	o.t.Logf("%s %s %s", kind, node, more)
}

// interrupt ends a node as how says, and starts it again when the others have taken over.
func (o *faultRun) interrupt(kind string, p *cluster.Process, how func(*cluster.Process)) {
	what, from := o.roles.rolesOf(p), time.Now()
	how(p)
	took := time.Since(from)
	time.Sleep(o.after)
	p.Start()
	o.record(kind, p.Name, what, from, fmt.Sprintf("ended after %v, ready again after %v", took.Round(time.Millisecond), p.Startup.Round(time.Millisecond)))
}

// metaLeader makes a node lead JetStream and nothing else.
func (o *faultRun) metaLeader() *cluster.Process {
	o.t.Helper()
	p := o.roles.node(o.roles.status().Stream.MetaLeader)
	if o.roles.leader() == p {
		moveLeadTo(o.t, o.m, o.roles.standby())
	}
	return p
}

// restart stops and starts a process as an operator does.
func (o *faultRun) restart(p *cluster.Process) {
	o.t.Helper()
	if err := p.Stop(); err != nil {
		o.t.Errorf("%s ends with %v, want exit status 0: %s", p.Name, err, p.Stderr())
	}
	p.Start()
	o.roles.waitSettled()
}

func (o *faultRun) killExecutor(kind string) {
	x, from := o.executors[len(o.faults)%len(o.executors)], time.Now()
	x.Kill()
	time.Sleep(o.after)
	x.Start()
	o.record(kind, "", "", from, "")
}

// loseMajority kills two of three nodes. The third must not acknowledge changes.
func (o *faultRun) loseMajority(kind string) {
	left := o.roles.standby()
	gone := slices.DeleteFunc(slices.Clone(o.m.Nodes), func(p *cluster.Process) bool { return p == left })
	from := time.Now()
	for _, p := range gone {
		p.Kill()
	}
	time.Sleep(goneFor)
	for k := range 2 {
		asked := time.Now()
		op := o.load.call(o.t.Context(), o.load.connect(left.URL), "alone", left.Name, "item", "create", fmt.Sprint("alone-", len(o.faults), "-", k), o.load.item(time.Now()))
		if op.Outcome != check.Unavailable && op.Outcome != check.Unknown {
			o.t.Errorf("with two of three nodes gone a create is %v after %v, want unavailable or unknown", op.Outcome, time.Since(asked))
		}
	}
	o.m.StartOf(gone...)
	o.record(kind, "", "", from, "")
}

func (o *faultRun) killAll(kind string) {
	from := time.Now()
	all := slices.Concat(o.m.Nodes, o.executors)
	for _, p := range all {
		p.Kill()
	}
	o.m.StartOf(all...)
	o.record(kind, "", "", from, fmt.Sprintf("ready again after %v", o.m.Nodes[0].Startup.Round(time.Millisecond)))
}

// restartAll restarts one process after the other, as an upgrade does.
func (o *faultRun) restartAll(kind string) {
	from := time.Now()
	for _, p := range slices.Concat(o.m.Nodes, o.executors) {
		o.restart(p)
	}
	o.record(kind, "", "", from, "")
	for _, op := range o.load.since(from) {
		if op.Client == "rider" && op.Outcome != check.Acknowledged {
			o.t.Errorf("%v during a rolling restart is %v, want acknowledged", &op, op.Outcome)
		}
	}
}

// since returns the requests that were sent after a moment.
func (l *load) since(from time.Time) (ops []check.Op) {
	for _, op := range l.history.All() {
		if op.Invoked.After(from) {
			ops = append(ops, op)
		}
	}
	return ops
}

// judge stops the load, judges the log, the requests and the journal, and prints a table of the faults. The lateness
// of runs is only printed, since it depends on what else runs on the machine.
func (o *faultRun) judge() {
	o.t.Helper()
	end := time.Now()
	o.load.end()
	commits := cluster.Commits(o.t, o.m.Conn())
	v := check.Log(commits)
	v.Faults(o.faults)
	if slices.ContainsFunc(o.faults, func(f check.Fault) bool { return strings.HasPrefix(f.Kind, splitLeader) }) {
		v.StaleFor = staleFor
	}
	v.History(o.load.history.All())
	lines := cluster.JournalLines(o.t, o.load.journal)
	v.Lines(lines)
	o.judgeRepeats(lines)
	v.Owned("n1", "n2", "n3")
	v.AllEnded()
	o.judgeCopies(v, commits[len(commits)-1].Seq)
	cluster.Report(o.t, v)
	if v.Counts()[string(api.Completed)] != len(v.Items) {
		o.t.Errorf("the items ended as %v, want all %d Completed", v.Counts(), len(v.Items))
	}
	if err := v.Enough(check.Minimum{Ops: 50, Events: 500, Faults: len(o.faults), Ended: 100}); err != nil {
		o.t.Error(err)
	}
	fmt.Printf("cluster: %d operations, %d events in %d commits, %d faults, items by final status %v\n%s",
		len(o.load.history.All()), v.Events, v.Commits, len(o.faults), v.Counts(), table(o.load.rows(o.faults, end)))
}

// A cluster under load elects a leader, loses no item, repeats no run of a healthy executor, and completes all, whichever
// role the failing node has.
//
// These variables set the faults: FAULTS lists their kinds, separated by commas; FAULTS_TIMES is how often each
// is thrown, FAULTS_RATE the number of runs due each second, and FAULTS_AFTER the seconds between two faults.
func TestFaultsByRole(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	kinds := []string{freezeExecutor, slowFailover, fillDisk}
	ahead := shortlyAhead
	if asked := os.Getenv("FAULTS"); asked != "" {
		kinds = strings.Split(asked, ",")
		ahead = farAhead
	}
	o := newFaultRun(t, setting.Number(t, "FAULTS_RATE", 20), time.Duration(setting.Number(t, "FAULTS_AFTER", 1))*time.Second, ahead, kinds...)
	for range setting.Number(t, "FAULTS_TIMES", 1) {
		for _, kind := range kinds {
			o.throw(kind)
		}
	}
	o.judge()
}
