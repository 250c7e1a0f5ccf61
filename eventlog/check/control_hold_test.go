package check

import (
	"maps"
	"strings"
)

var heldItem = nthID("sci_", false, 5)

// addHold adds an item that is due, a restore, and the election that follows it.
func (g *validLog) addHold() {
	g.add("A", "item.created", heldItem, 20, fields{"name": "i", "run_date_time": iso(20), "function": functionRef})
	g.add("R", "cluster.restored", "one", 21, fields{"stream": "T", "reason": "backup"})
	g.add("A", "node.elected", "A", 22, fields{"process": "A9", "stream": "T", "version": "v2"})
}

func (g *validLog) addResume(overdue string) {
	g.add("A", "cluster.resumed", "two", 23, fields{"overdue": overdue})
}

func (g *validLog) runHeldItem() {
	run := strings.Replace(heldItem, "sci_", "run_", 1)
	g.add("A", "item.claimed", heldItem, 24, claimOf(run, 20, 1))
	g.add("A", "item.failed", heldItem, 25, attemptOf(run, 20, 1))
}

func (g *validLog) runDuringDrain(drain fields) {
	g.addHold()
	g.addResume("run")
	g.add("A", "cluster.drain_started", "three", 23.5, drain)
	g.runHeldItem()
}

func (g *validLog) wakeAfterSkip() {
	run := strings.Replace(heldItem, "sci_", "run_", 1)
	attempt := func(more fields) fields {
		all := attemptOf(run, 20, 1)
		maps.Copy(all, more)
		return all
	}

	g.addHold()
	g.addResume("run")
	g.add("A", "item.claimed", heldItem, 24, claimOf(run, 20, 1))
	g.add("A", "item.suspended", heldItem, 25, attempt(fields{"function_version": 1, "waiting": fields{"step": "nap", "kind": "sleep", "until": iso(26)}}))

	g.add("R", "cluster.restored", "three", 27, fields{"stream": "U", "reason": "backup"})
	g.add("A", "node.elected", "A", 28, fields{"process": "A9", "stream": "U", "version": "v2"})
	g.add("A", "cluster.resumed", "four", 29, fields{"overdue": "skip", "overdue_waiting": 1})
	g.add("A", "item.step_ended", heldItem, 30, attempt(fields{"name": "nap", "kind": "sleep", "number": 1, "version": 1}))
}

func (g *validLog) skipCallAlone() {
	run := strings.Replace(heldItem, "sci_", "run_", 1)
	call := nthID("run_", false, 9)
	for n := 10; Partition(call) != Partition(run); n++ {
		call = nthID("run_", false, n)
	}

	function := g.find("item.created", 0).data["function"]

	suspended := attemptOf(run, 20, 1)
	suspended["function_version"] = 1
	suspended["waiting"] = fields{"step": "ship", "kind": "call"}
	suspended["calls"] = fields{"function": function, "list": []fields{{}}}

	g.addHold()
	g.addResume("run")
	g.add("A", "item.claimed", heldItem, 24, claimOf(run, 20, 1))
	g.add("A", "item.suspended", heldItem, 25, suspended)
	g.add("A", "run.created", call, 26, fields{"run": call, "scheduled_for": iso(26), "function": function, "called_by": fields{"run": run, "step": "ship", "depth": 1}})

	g.add("R", "cluster.restored", "three", 27, fields{"stream": "U", "reason": "backup"})
	g.add("A", "node.elected", "A", 28, fields{"process": "A9", "stream": "U", "version": "v2"})
	g.add("A", "cluster.resumed", "four", 29, fields{"overdue": "skip", "overdue_waiting": 1})
	g.add("A", "run.canceled", call, 30, attemptOf(call, 26, 0))
}

// holdControls are errors after a restore, or during a drain.
func holdControls() []control {
	// restoreBefore puts a restore and an election before an entry of node B.
	restoreBefore := func(g *validLog, e *entry) {
		restored := g.moveAfter(g.add("R", "cluster.restored", "one", e.at, fields{"stream": "S"}), e)
		g.moveAfter(e, g.moveAfter(g.add("B", "node.elected", "B", e.at, fields{"process": "B1", "stream": "S"}), restored))
	}
	return []control{
		{"B2", "a claim during a hold", func(g *validLog) { g.addHold(); g.runHeldItem() }},
		{"B2", "an occurrence that fires during a hold", func(g *validLog) { restoreBefore(g, g.find("trigger.fired", 4)) }},
		{"B2", "a result from before the restore", func(g *validLog) { restoreBefore(g, g.find("run.completed", 4)) }},
		{"B2", "a claim of what a resume has skipped", func(g *validLog) { g.addHold(); g.addResume("skip"); g.runHeldItem() }},
		{"B2", "a claim of old work after a skip that leaves out new work", func(g *validLog) {
			g.addHold()
			g.add("A", "cluster.resumed", "two", 23, fields{"overdue": "skip", "hold_since": iso(21)})
			g.runHeldItem()
		}},
		{"B2", "a run that continues after a sleep which a resume has skipped", (*validLog).wakeAfterSkip},
		{"B2", "a call that a resume skips without its caller", (*validLog).skipCallAlone},
		{"B2", "a resume without a restore", func(g *validLog) { g.addResume("run") }},
		{"B2", "an occurrence that is skipped for a restore that never was", func(g *validLog) {
			g.moveAfter(g.add("B", "trigger.skipped", "sts_1", 8, fields{"from": iso(8), "to": iso(8), "count": 1, "reason": "restored", "next_run": iso(9)}), g.find("run.completed", 4))
		}},
		{"B3", "a claim while the cluster is drained", func(g *validLog) { g.runDuringDrain(fields{}) }},
		{"B3", "a claim for a drained executor", func(g *validLog) { g.runDuringDrain(fields{"name": claimOf("", 0, 1)["executor"]}) }},
		{"R2", "an election for the stream from before a restore", func(g *validLog) {
			g.addHold()
			g.entries[len(g.entries)-1].data["stream"] = "S"
		}},
		{"L7", "an event of the former leader after a restore", func(g *validLog) {
			g.add("R", "cluster.restored", "one", 21, fields{"stream": "T"})
			g.add("A", "user.updated", "bob", 22, fields{})
		}},
	}
}
