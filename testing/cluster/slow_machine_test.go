package cluster_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// The kinds of the faults, as FAULTS names them.
const (
	freezeExecutor = "freeze executor"
	slowFailover   = "slow failover"
	latency        = "latency"
)

const (
	// slowSync is the fsync of the slowest disk that the manual allows, and leaderSync that of a failing disk.
	slowSync   = 250 * time.Millisecond
	leaderSync = time.Second
	// slowFor is how long disks or the network are slow. It outlasts all timers but --executor-timeout.
	slowFor = 20 * time.Second
	// slowLeaderFor leaves a slow leader the time to hand over.
	slowLeaderFor = 45 * time.Second
)

// inTurn returns the next of the sizes of a kind of fault, so that FAULTS_TIMES tries one after the other.
func (o *faultRun) inTurn(kind string, sizes ...time.Duration) time.Duration {
	return sizes[o.thrown[kind]%len(sizes)]
}

// freeze pauses processes and their workers. The first length is enough for an election, and a Celery worker survives the
// second.
func (o *faultRun) freeze(kind string, frozen ...*cluster.Process) {
	length := o.inTurn(kind, 8*time.Second, 30*time.Second, time.Second)

	var node, what string
	if len(frozen) == 1 && slices.Contains(o.m.Nodes, frozen[0]) {
		node = frozen[0].Name
		what = o.roles.rolesOf(frozen[0])
	}

	var pids []int
	for _, p := range frozen {
		pids = append(pids, p.Pid())
	}

	from := time.Now()
	thaw := cluster.FreezeTrees(o.t, pids...)
	time.Sleep(length)
	thaw()
	o.record(fmt.Sprint(kind, " for ", length), node, what, from, "")
}

func (o *faultRun) slowDisks(kind string) {
	from := time.Now()
	o.m.SlowDisks(slowSync)
	time.Sleep(slowFor)
	o.waitForChangeAtAll()

	o.m.SlowDisks(0)
	o.record(kind, "", "", from, "")
}

func (o *faultRun) slowLeader(kind string) {
	p := o.roles.leader()
	what := o.roles.rolesOf(p)

	from := time.Now()
	p.SlowDisk().SetDelay(leaderSync)
	time.Sleep(slowLeaderFor)
	o.waitForChangeAtAll()
	successor := o.roles.leader()

	p.SlowDisk().SetDelay(0)
	o.record(kind, p.Name, what, from, "the leader was then "+successor.Name)
}

// slowFailover kills the leader, and keeps all disks slow until another node decides. That node has then stored a commit.
func (o *faultRun) slowFailover(kind string) {
	p := o.roles.leader()
	what := o.roles.rolesOf(p)

	from := time.Now()
	o.m.SlowDisks(slowSync)
	p.Kill()
	wait.Until(o.t, "another node leads on slow disks", func() bool {
		status := o.roles.status()
		return status.Leader != p.Name && slices.ContainsFunc(status.Nodes, func(n api.NodeStatus) bool { return n.Name == status.Leader && n.Partitions > 0 })
	})
	took := time.Since(from)

	o.m.SlowDisks(0)
	p.Start()
	o.record(kind, p.Name, what, from, fmt.Sprintf("another node led after %v", took.Round(time.Millisecond)))
}

func (o *faultRun) addLatency(kind string) {
	oneWay := o.inTurn(kind, 150*time.Millisecond, 300*time.Millisecond, 40*time.Millisecond)

	from := time.Now()
	o.m.Network.SetLatency(oneWay)
	time.Sleep(slowFor)
	o.waitForChangeAtAll()
	o.waitForRun()

	o.m.Network.SetLatency(0)
	o.record(fmt.Sprint(kind, " of ", oneWay), "", "", from, "")
}

// waitForChangeAtAll waits until each node acknowledges a change that is sent from now on. That needs a leader.
func (o *faultRun) waitForChangeAtAll() {
	o.t.Helper()
	from := time.Now()

	for _, p := range o.m.Nodes {
		wait.Until(o.t, "a leader is elected, and "+p.Name+" acknowledges a change", func() bool {
			return slices.ContainsFunc(o.load.since(from), func(op check.Op) bool {
				return op.Node == p.Name && !op.Read && op.Outcome == check.Acknowledged
			})
		})
	}
}

// waitForRun waits until one more run begins.
func (o *faultRun) waitForRun() {
	o.t.Helper()
	begun := len(cluster.JournalLines(o.t, o.load.journal))
	wait.Until(o.t, "a run begins", func() bool { return len(cluster.JournalLines(o.t, o.load.journal)) > begun })
}

// sparesExecutors says that all executors stay healthy during a kind of fault. A split cuts one off for good, as far as
// the others can tell.
func sparesExecutors(kind string) bool {
	return !slices.ContainsFunc([]string{"kill executor", "kill all", "restart rolling", "split "}, func(harmful string) bool {
		return strings.HasPrefix(kind, harmful)
	})
}

// startLongRuns gives each executor a run that lasts until finish is called.
func (o *faultRun) startLongRuns() (finish func()) {
	o.t.Helper()
	count := 0

	return cluster.StartLongRuns(o.t, o.roles.c, o.load.journal, len(o.executors), func(data map[string]any) string {
		count++
		request := fmt.Sprint("long-", len(o.faults), "-", count)
		item := o.load.item(time.Now())
		item["data"] = data
		item["priority"] = 1 // the last fault may have left a backlog

		op := o.load.call(wait.Context(o.t), o.roles.c, "long", "all", "item", "create", request, item)
		if op.Outcome != check.Acknowledged {
			o.t.Fatalf("%v is %v, want acknowledged", &op, op.Outcome)
		}
		return op.ID
	})
}

// judgeRepeats checks in the functions' journal that a run began again only after a fault had harmed an executor.
func (o *faultRun) judgeRepeats(lines []check.Line) {
	o.t.Helper()

	for _, r := range cluster.Repeats(lines) {
		var between []string
		for _, f := range o.faults {
			if f.To.After(r.Earlier.Start) && f.From.Before(r.Later.Start) {
				between = append(between, f.Kind)
			}
		}

		if !slices.ContainsFunc(between, func(kind string) bool { return !sparesExecutors(kind) }) {
			o.t.Errorf("%s began again at %s, although its executor was healthy; the faults since its last start are %q",
				r.Later.ID, r.Later.Start.UTC().Format("15:04:05.000"), between)
		}
	}
}
