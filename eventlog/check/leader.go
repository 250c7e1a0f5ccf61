package check

import (
	"slices"
	"strings"
)

// writers knows which process may write the current event.
type writers struct {
	findings   *Findings
	streamName string             // by the first commit, or the last restore
	restored   uint64             // the sequence of a restore that no election has followed yet
	leader     string             // the node that was elected last; "" before the first election
	processes  map[string]process // the last one of each node
	replaced   map[string]bool    // those before
	owners     map[int]string     // of partitions, in logs of earlier releases: see judgeOwner
	openings   int                // events that began a process
	markers    int
}

func newWriters(findings *Findings) *writers {
	return &writers{findings: findings, processes: map[string]process{}, replaced: map[string]bool{}}
}

// process is a process that writes events, from its first one on: an election or, in earlier releases, the opening of a lane.
type process struct {
	name   string
	since  uint64 // the sequence of that event
	idTime string // the time in the id of its commit
}

// judge judges L7: the leader has written the event, and the event names the partition of its entity.
func (w *writers) judge(e *Event) {
	if want := partitionOf(e); e.Partition != want {
		w.findings.fail("L7", e.place(), "%s of %s at %d names partition %d, it lives in %d", e.Type, e.Subject, e.Seq, e.Partition, want)
	}
	if e.Source != "/belfry/"+e.node && e.Entity != "partitions" { // another node moves the partitions of a dead one
		w.findings.fail("L7", e.place(), "event %s of %s is in a commit of node %s", e.ID, e.Source, e.node)
	}
	switch {
	case e.Type == "belfry.node.elected":
		w.judgeNewProcess(e)
		w.leader, w.restored = e.node, 0
	case e.Type == "belfry.cluster.restored": // any process may write it
		w.streamName, w.restored = e.Data.Stream, e.Seq
	case w.restored != 0:
		w.findings.fail("L7", e.place(), "%s of %s at %d follows the restore at %d without an election", e.Type, e.Subject, e.Seq, w.restored)
	case w.leader == "":
		w.judgeOwner(e)
	case e.node != w.leader:
		w.findings.fail("L7", e.place(), "%s of %s at %d is of node %s, and node %s leads since %d", e.Type, e.Subject, e.Seq, e.node, w.leader, w.processes[w.leader].since)
	case e.Entity == "partitions", e.verb == "opened":
		w.findings.fail("L7", e.place(), "%s at %d is of a release in which each node decides for some partitions", e.Type, e.Seq)
	default:
		w.judgeProcess(e)
	}
}

// judgeNewProcess judges and applies the first event of a process. The process writes to the stream that it means (R2), and no
// other process of its node has replaced it.
func (w *writers) judgeNewProcess(e *Event) {
	w.openings++
	name := e.Data.Process
	if e.Subject != e.node {
		w.findings.fail("L7", e.place(), "%s of %s at %d is of node %s", e.Type, e.Subject, e.Seq, e.node)
	}
	if w.streamName == "" {
		w.streamName = e.Data.Stream
	}
	if e.Data.Stream != w.streamName {
		w.findings.fail("R2", e.place(), "%s of %s at %d is for stream %s, this is %s", e.Type, e.Subject, e.Seq, e.Data.Stream, w.streamName)
	}
	if w.replaced[name] {
		w.findings.fail("L7", e.place(), "process %s of node %s begins to write at %d, after it was replaced", name, e.node, e.Seq)
	}
	if before := w.processes[e.node].name; before != name {
		w.replaced[before] = true
	}
	w.processes[e.node] = process{name: name, since: e.Seq, idTime: timeOfID(e.ID)}
}

// judgeProcess judges that the last process of its node has written an event. The ids of its commits are never older than
// that of its first one. Markers name the process.
func (w *writers) judgeProcess(e *Event) {
	p := w.processes[e.node]
	if at := timeOfID(e.ID); at != "" && at < p.idTime {
		w.findings.fail("L7", e.place(), "%s of %s at %d was gathered before process %s of node %s began to write at %d", e.Type, e.Subject, e.Seq, p.name, e.node, p.since)
	}
	if e.verb != "marked" {
		return
	}
	w.markers++
	if e.Subject != e.node || e.Data.Process != p.name {
		w.findings.fail("L7", e.place(), "%s at %d is of process %s on node %s, and process %s on node %s writes since %d",
			e.Type, e.Seq, e.Data.Process, e.Subject, p.name, e.node, p.since)
	}
}

// timeOfID returns the time in the id of an event's commit: the first ten characters of a
// ULID, which sort by time; "" for other ids.
func timeOfID(id string) string {
	commit, _, _ := strings.Cut(id, ".")
	if len(commit) != 26 || strings.ContainsFunc(commit, func(r rune) bool {
		return (r < '0' || r > '9') && (r < 'A' || r > 'Z')
	}) {
		return ""
	}
	return commit[:10]
}

// Owned judges N1: a node leads. If nodes are named, it is one of them.
func (v *Verdict) Owned(living ...string) {
	leader := v.writers.leader
	if leader == "" || len(living) > 0 && !slices.Contains(living, leader) {
		v.fail("N1", place{seq: v.stream.end(), partition: -1}, "the leader is %q, want one of the living nodes %q", leader, living)
	}
}
