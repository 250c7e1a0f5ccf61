package check

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// validLog is a valid log of three nodes, with everything else that the judge reads. Tests plant errors into it.
// Revisions, prevs and sequences follow from the order of the entries.
type validLog struct {
	entries []*entry
	ops     []*clientRequest
	lines   []Line
	hashes  []Hash
	ready   []Readiness
	faults  []Fault

	replica   func([]Commit) []Commit // changes the log that the other node holds
	commits   func([]Commit) []Commit // changes the log that the judge reads
	backup    *restored
	evaluate  func(string, *time.Location, time.Time, time.Time, time.Time) ([]time.Time, error)
	configure func(*Verdict)
	alive     []string
	faultsEnd float64 // in seconds after noon
}

// entry is an event of the log.
type entry struct {
	node, kind, id string
	at             float64
	data           fields
	sameCommit     bool   // it is in the commit of the previous entry
	envelope       fields // replaces fields outside of data
	seq, revision  uint64 // set by render
}

// clientRequest is the request that led to an entry. Its answer has the revision and the sequence of the entry.
type clientRequest struct {
	Op
	entry *entry
}

type fields map[string]any

func (f fields) with(more fields) fields {
	all := fields{}
	for k, x := range f {
		all[k] = x
	}
	for k, x := range more {
		all[k] = x
	}
	return all
}

// noonPlus returns the time some seconds after noon, on a Thursday.
func noonPlus(seconds float64) time.Time {
	return time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC).Add(time.Duration(seconds * float64(time.Second)))
}

func iso(seconds float64) string { return noonPlus(seconds).Format("2006-01-02T15:04:05.000Z") }

// nthID returns the n-th id in the partition of trigger sts_1, or the n-th id outside of it.
func nthID(prefix string, inside bool, n int) string {
	for k := 0; ; k++ {
		id := fmt.Sprint(prefix, k)
		if (Partition(id) == Partition("sts_1")) == inside {
			if n--; n < 0 {
				return id
			}
		}
	}
}

var (
	itemID      = nthID("sci_", false, 0)
	itemRun     = strings.Replace(itemID, "sci_", "run_", 1)
	nextItemID  = scheduledID(itemRun, noonPlus(2), "next")
	nextItemRun = strings.Replace(nextItemID, "sci_", "run_", 1)
	functionRef = fields{"id": "fun_1"}
)

func runID(n int) string { return nthID("run_", true, n) }

func (g *validLog) add(node, kind, id string, at float64, data fields) *entry {
	e := &entry{node: node, kind: kind, id: id, at: at, data: data, envelope: fields{}}
	g.entries = append(g.entries, e)
	return e
}

// addRequested adds an entry and the request of the client that led to it.
func (g *validLog) addRequested(node, kind, id string, at float64, data fields) *entry {
	e := g.add(node, kind, id, at, data)
	request := fmt.Sprint("request-", len(g.ops))
	e.envelope["actor"], e.envelope["cause"] = "admin", request
	entity, verb, _ := strings.Cut(kind, ".")
	verb = map[string]string{"created": "create", "paused": "pause", "resumed": "resume", "deleted": "delete"}[verb]
	g.ops = append(g.ops, &clientRequest{Op{
		Client: "c1", Node: node, Verb: entity + "." + verb, Request: request, ID: id, Entity: entity,
		Invoked: noonPlus(at - 0.01), Returned: noonPlus(at + 0.01),
	}, e})
	return e
}

func attemptOf(run string, scheduled float64, number int) fields {
	return fields{"run": run, "scheduled_for": iso(scheduled), "attempt": number, "executor": "x1"}
}

func claimOf(run string, scheduled float64, number int) fields {
	return attemptOf(run, scheduled, number).with(fields{"incarnation": "i1", "pool": "default"})
}

// addOccurrence adds an occurrence of the trigger and its run, which is the n-th one.
func (g *validLog) addOccurrence(node string, n int, second float64) {
	g.add(node, "trigger.fired", "sts_1", second+0.001, fields{
		"run": runID(n), "attempt": 0, "scheduled_for": iso(second), "name": "t", "time_zone": "Africa/Accra", "function": functionRef,
		"running_user": "admin", "next_run": iso(second + 1),
	})
	g.add(node, "run.claimed", runID(n), second+0.002, claimOf(runID(n), second, 1))
	g.add(node, "run.completed", runID(n), second+0.1, attemptOf(runID(n), second, 1).with(fields{"function_version": 1, "started_date": iso(second + 0.005)}))
	g.lines = append(g.lines, Line{ID: runID(n), Run: runID(n), Attempt: 1, Executor: "x1", Incarnation: "i1", Start: noonPlus(second + 0.005), Ended: true})
}

// addLives deletes a user, a function and the trigger, and brings them back. The trigger skips what it missed as
// deleted, and fires once in its new life.
func (g *validLog) addLives() {
	for _, kind := range []string{"deleted", "created", "updated"} {
		g.add("A", "user."+kind, "bob", 9.1, fields{"name": "Bob"})
	}
	g.add("A", "function.deleted", "fun_1", 9.1, fields{"name": "f"})
	g.add("A", "function.created", "fun_1", 9.2, fields{"name": "f", "version": 2, "code": "c"})
	g.add("A", "trigger.created", "sts_1", 9.5, fields{
		"name": "t", "cron_schedule": "* * 12 * * *", "time_zone": "Africa/Accra", "function": functionRef, "active": true, "anchor": iso(9.5), "next_run": iso(10),
		"overlap": "skip", "catch_up": "latest", "catch_up_window": "24h", "running_user": "admin",
	})
	g.addOccurrence("A", 5, 10)
	g.find("run.completed", 5).data["function_version"] = 2
	g.add("A", "trigger.deleted", "sts_1", 10.5, fields{"name": "t"})
}

// addRepeat adds a run that repeats the item's run, and returns its first event.
func (g *validLog) addRepeat() *entry {
	id := nthID("run_", false, 1)
	e := g.add("A", "run.created", id, 9.3, fields{
		"run": id, "attempt": 0, "scheduled_for": iso(9.3), "name": "i", "function": functionRef, "running_user": "admin", "retry_of": itemRun,
	})
	e.envelope["actor"] = "bob"
	g.add("A", "run.claimed", id, 9.4, claimOf(id, 9.3, 1))
	g.add("A", "run.failed", id, 9.5, attemptOf(id, 9.3, 1))
	g.lines = append(g.lines, Line{ID: id, Run: id, Attempt: 1, Executor: "x1", Incarnation: "i1", Start: noonPlus(9.41)})
	return e
}

// addElection adds the election of a node. Its process is not the one that has opened the lane.
func (g *validLog) addElection(node string, at float64) {
	g.add(node, "node.elected", node, at, fields{"process": node + "2", "stream": "S", "version": "v2"})
}

// addLeaders lets nodes A, B and A lead, one after the other. Each decides for the partitions that both nodes owned before,
// and goes on with what the leader before it has begun. The last one is elected twice in a row, as after a defect.
func (g *validLog) addLeaders() {
	first, second := nthID("sci_", true, 0), nthID("sci_", false, 2)
	runOf := func(id string) string { return strings.Replace(id, "sci_", "run_", 1) }
	g.addElection("A", 9.07)
	for _, id := range []string{first, second} {
		g.add("A", "item.created", id, 9.07, fields{"name": "i", "run_date_time": iso(9.07), "function": functionRef})
	}
	g.add("A", "item.claimed", first, 9.07, claimOf(runOf(first), 9.07, 1))
	g.addElection("B", 9.08)
	g.add("B", "node.marked", "B", 9.08, fields{"process": "B2"})
	g.add("B", "item.failed", first, 9.08, attemptOf(runOf(first), 9.07, 1))
	g.add("B", "item.claimed", second, 9.08, claimOf(runOf(second), 9.07, 1))
	g.addElection("A", 9.09)
	g.addElection("A", 9.09)
	g.add("A", "item.failed", second, 9.09, attemptOf(runOf(second), 9.07, 1))
	g.add("A", "node.marked", "A", 9.09, fields{"process": "A2"})
}

// leadFromTheStart lets node A lead from the first commit on, as in a new stream.
func (g *validLog) leadFromTheStart() {
	elected := g.find("node.elected", 0)
	g.entries = slices.DeleteFunc(g.entries, func(e *entry) bool {
		return strings.HasPrefix(e.kind, "node.") || strings.HasPrefix(e.kind, "partitions.")
	})
	for _, e := range g.entries {
		e.node = "A"
	}
	g.entries = slices.Insert(g.entries, 0, elected)
}

// newValidLog returns a valid log, which an earlier release has begun: node A owns all partitions, then the trigger's
// partition moves to B. From the first election on, one leader decides.
func newValidLog() *validLog {
	g := &validLog{faultsEnd: 8}
	all := make([]int, partitions)
	for p := range all {
		all[p] = p
	}
	g.add("A", "partitions.moved", "cluster", 0, fields{"to": "A", "partitions": all, "stream": "S"})
	g.add("A", "user.created", "admin", 0, fields{"name": "admin"}).sameCommit = true
	for n, node := range []string{"A", "B", "C"} {
		g.add(node, "node.opened", node, 0.01*float64(n), fields{"process": node, "stream": "S", "version": "v1"})
	}
	g.addRequested("A", "function.created", "fun_1", 0.1, fields{"name": "f", "version": 1, "code": "c"})
	g.addRequested("A", "item.created", itemID, 0.2, fields{"name": "i", "run_date_time": iso(2), "function": functionRef})
	g.addRequested("A", "user.created", "bob", 0.3, fields{"name": "Bob"})
	g.addRequested("A", "trigger.created", "sts_1", 0.5, fields{
		"name": "t", "cron_schedule": "* * 12 * * *", "time_zone": "Africa/Accra", "function": functionRef, "active": true, "overlap": "skip",
		"catch_up": "latest", "catch_up_window": "24h", "anchor": iso(0.5), "next_run": iso(1),
	})
	g.addOccurrence("A", 0, 1)
	g.add("A", "item.claimed", itemID, 2, claimOf(itemRun, 2, 1))
	g.add("A", "item.interrupted", itemID, 2.05, attemptOf(itemRun, 2, 1).with(fields{"reason": "executor_lost"}))
	g.add("A", "item.claimed", itemID, 2.06, claimOf(itemRun, 2, 2))
	g.add("A", "item.completed", itemID, 2.5, attemptOf(itemRun, 2, 2).with(fields{"function_version": 1}))
	g.lines = append(g.lines, Line{ID: itemID, Run: itemRun, Attempt: 2, Executor: "x1", Incarnation: "i1", Start: noonPlus(2.1), Ended: true})
	g.addOccurrence("A", 1, 2)
	// C is the coordinator and writes into A's lane.
	moved := g.add("A", "partitions.moved", "A", 2.8, fields{"from": "A", "to": "B", "partitions": []int{Partition("sts_1")}})
	moved.envelope["source"] = "/belfry/C"
	g.addOccurrence("B", 2, 3)
	g.add("B", "node.marked", "B", 3.4, fields{"process": "B"})
	g.addRequested("B", "trigger.paused", "sts_1", 3.5, fields{})
	g.addRequested("B", "trigger.resumed", "sts_1", 5.5, fields{"next_run": iso(6)})
	g.addOccurrence("B", 3, 6)
	g.addOccurrence("B", 4, 7)
	g.addRequested("B", "trigger.deleted", "sts_1", 7.5, fields{"name": "t"})
	// The item's second attempt schedules another item.
	g.moveAfter(g.add("A", "item.created", nextItemID, 2.2, fields{
		"name": "next", "run_date_time": iso(8.5), "function": functionRef, "scheduled_by": itemRun,
	}), g.find("item.claimed", 1)).envelope["actor"] = "admin"
	g.lines[1].Scheduled = []string{nextItemID}
	g.add("A", "item.claimed", nextItemID, 8.5, claimOf(nextItemRun, 8.5, 1))
	g.add("A", "item.completed", nextItemID, 8.6, attemptOf(nextItemRun, 8.5, 1).with(fields{"function_version": 1}))
	g.lines = append(g.lines, Line{ID: nextItemID, Run: nextItemRun, Attempt: 1, Executor: "x1", Incarnation: "i1", Start: noonPlus(8.52), Ended: true})
	g.addRequested("A", "user.created", "zoe", 9, fields{"name": "Zoe"})
	// The client got no answer and sent another request.
	again := *g.ops[len(g.ops)-1]
	again.Request, again.Invoked, again.Returned = "again", noonPlus(9.05), noonPlus(9.06)
	g.ops = append(g.ops, &again)
	g.addLeaders()
	g.ops = append(g.ops, &clientRequest{Op{
		Client: "c2", Node: "C", Verb: "trigger.get", ID: "sts_1", Entity: "trigger", Read: true,
		Invoked: noonPlus(4), Returned: noonPlus(4.01),
	}, g.find("trigger.paused", 0)})
	for _, node := range []string{"A", "B", FullFold, SnapshotAndTail} {
		g.hashes = append(g.hashes, Hash{Node: node, Partition: 3, Seq: 20, Sum: [32]byte{7}})
	}
	g.ready = []Readiness{{Node: "A", At: noonPlus(4), Ready: true, Served: true}, {Node: "B", At: noonPlus(0), Ready: false}}
	g.render()
	return g
}

// find returns the n-th entry of a kind, counted from 0.
func (g *validLog) find(kind string, n int) *entry {
	for _, e := range g.entries {
		if e.kind == kind {
			if n--; n < 0 {
				return e
			}
		}
	}
	panic("the log has too few events of kind " + kind)
}

func (g *validLog) remove(e *entry) {
	g.entries = slices.DeleteFunc(g.entries, func(x *entry) bool { return x == e })
}

// moveAfter moves an entry to the place after another one.
func (g *validLog) moveAfter(e, other *entry) *entry {
	g.remove(e)
	g.entries = slices.Insert(g.entries, slices.Index(g.entries, other)+1, e)
	return e
}

// render returns the log as commits.
func (g *validLog) render() (commits []Commit) {
	revision, last, prev, deleted := map[string]uint64{}, map[string]uint64{}, map[string]uint64{}, map[string]bool{}
	var bodies [][]fields
	for _, e := range g.entries {
		if !e.sameCommit {
			bodies = append(bodies, nil)
			commits = append(commits, Commit{Seq: uint64(len(bodies)), Subject: "belfry.events." + e.node})
		}
		seq := uint64(len(bodies))
		entity, _, _ := strings.Cut(e.kind, ".")
		k := entity + "/" + e.id
		if last[k] != seq {
			prev[k], last[k] = last[k], seq
		}
		former := uint64(0)
		if deleted[k] && strings.HasSuffix(e.kind, ".created") {
			prev[k], former = 0, prev[k]
		}
		deleted[k] = strings.HasSuffix(e.kind, ".deleted")
		revision[k]++
		e.seq, e.revision = seq, revision[k]
		partition := map[string]int{"user": 0, "function": 0, "automation": 0, "rule": 0, "hook": 0, "limit": 0, "node": -1, "partitions": -1, "cluster": -1, "history": -1}
		place, fixed := partition[entity]
		if !fixed {
			place = Partition(e.id)
		}
		bodies[seq-1] = append(bodies[seq-1], fields{
			"id": fmt.Sprintf("c%d.%d", seq, len(bodies[seq-1])), "source": "/belfry/" + e.node, "type": "belfry." + e.kind,
			"subject": e.id, "time": iso(e.at), "entity": entity, "revision": revision[k], "prev": prev[k], "former": former, "partition": place,
			"actor": "belfry", "cause": "", "data": e.data,
		}.with(e.envelope))
	}
	for n := range commits {
		commits[n].Body, _ = json.Marshal(bodies[n])
	}
	return commits
}

// judge lets the judge check the log and everything else.
func (g *validLog) judge() *Verdict {
	commits := g.render()
	v := New()
	if g.evaluate != nil {
		v.evaluate = g.evaluate
	}
	if g.configure != nil {
		g.configure(v)
	}
	v.Faults(g.faults)
	read := commits
	if g.commits != nil {
		read = g.commits(slices.Clone(commits))
	}
	for _, c := range read {
		v.Commit(c)
	}
	v.Finish()
	if g.backup != nil {
		v.Restored(g.backup.seq, g.backup.at)
	}
	v.Owned(g.alive...)
	if g.replica != nil {
		commits = g.replica(slices.Clone(commits))
	}
	v.Replica("B", commits)
	v.Hashes(g.hashes)
	v.Readiness(g.ready)
	v.AllDecided(time.Time{})
	v.AllDecidedFor(noonPlus(g.faultsEnd), time.Time{})
	v.AllEnded()
	v.AllResolved()
	var ops []Op
	for _, o := range g.ops {
		if o.entry != nil {
			o.Revision, o.Seq = o.entry.revision, o.entry.seq
		}
		ops = append(ops, o.Op)
	}
	v.History(ops)
	v.Lines(g.lines)
	return v
}

// The judge reports nothing in a valid log.
func TestNoViolationInAValidLog(t *testing.T) {
	for name, configure := range map[string]func(*validLog){
		"without changes":                        func(*validLog) {},
		"with a leader from the first commit on": (*validLog).leadFromTheStart,
		"with a limit of lateness":               func(g *validLog) { g.configure = func(v *Verdict) { v.Lateness = 10 * time.Millisecond } },
		"with a replica that lags":               func(g *validLog) { g.replica = func(c []Commit) []Commit { return c[:len(c)/2] } },
		"with faults":                            func(g *validLog) { g.faults = []Fault{{Kind: "crash", Node: "A", From: noonPlus(1), To: noonPlus(2)}} },
		"with a weekly schedule":                 func(g *validLog) { weekly(g, 0) },
		"two callers with the same request id": func(g *validLog) {
			e := g.add("A", "user.created", "zed", 9.3, fields{"name": "Zed"})
			e.envelope["actor"], e.envelope["cause"] = "bob", g.ops[2].Request
		},
		"two requests with the same id in different partitions, as in logs of early releases": func(g *validLog) {
			e := g.add("A", "user.updated", "bob", 9.3, fields{"name": "Bobby"})
			e.envelope["actor"], e.envelope["cause"] = "admin", g.ops[0].Request
		},
		"records that are deleted and created again": func(g *validLog) { g.addLives() },
		"a repeated run": func(g *validLog) { g.addRepeat() },
		"a repeated run as the user who asked for it": func(g *validLog) { g.addRepeat().data["running_user"] = "bob" },
		"restored, held and resumed":                  func(g *validLog) { g.addHold(); g.addResume("run"); g.runHeldItem() },
		"restored from a backup at its end":           func(g *validLog) { g.backup = &restored{100, noonPlus(100)} },
	} {
		g := newValidLog()
		configure(g)
		if v := g.judge(); v.Outcome() != Clean {
			t.Errorf("%s: the outcome is %v, want %v: %v\n%v", name, v.Outcome(), Clean, v.Violations, v.First(3))
		}
	}
}
