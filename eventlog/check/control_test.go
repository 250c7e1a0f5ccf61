package check

import (
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog/check/crontab"
)

// control is a negative control: it plants an error into a valid log. The judge must then report that the property
// is broken.
type control struct {
	property, name string
	plant          func(*validLog)
}

func controls() []control {
	return slices.Concat(logControls(), ownerControls(), leaderControls(), scheduleControls(), runControls(), journalControls(), clientControls(), nodeControls(), rareControls(), ruleControls(), stepControls(), holdControls(), limitControls(), identityControls(), tokenControls(), handOverControls(), secretControls(), abortControls())
}

// logControls are errors in the order and the bytes of the log.
func logControls() []control {
	return []control{
		{"L3", "a missing commit", func(g *validLog) {
			g.commits = func(c []Commit) []Commit { return append(c[:3:3], c[4:]...) } // the opening of C
			g.replica = func(c []Commit) []Commit { return c[:3] }
		}},
		{"L3", "an unreadable commit", func(g *validLog) {
			g.commits = func(c []Commit) []Commit {
				c[3].Body = []byte("{")
				return c
			}
			g.replica = func(c []Commit) []Commit { return c[:3] }
		}},
		{"L3", "a gap in a replica", func(g *validLog) {
			g.replica = func(c []Commit) []Commit { return append(c[:3:3], c[4:]...) }
		}},
		{"L4", "another byte in a replica", func(g *validLog) {
			g.replica = func(c []Commit) []Commit {
				c[9].Body = append([]byte(nil), c[9].Body...)
				c[9].Body[20] ^= 1
				return c
			}
		}},
		{"L4", "another node in a replica", func(g *validLog) {
			g.replica = func(c []Commit) []Commit {
				c[9].Subject = "belfry.events.C"
				return c
			}
		}},
		{"L4", "a replica that is longer than the log", func(g *validLog) {
			g.replica = func(c []Commit) []Commit { return append(c, Commit{Seq: uint64(len(c) + 1)}) }
		}},
		{"L6", "a wrong prev", func(g *validLog) { g.find("item.completed", 0).envelope["prev"] = 1 }},
		{"L6", "a wrong revision", func(g *validLog) { g.find("item.completed", 0).envelope["revision"] = 9 }},
		{"L6", "a new life whose revisions begin anew", func(g *validLog) {
			g.addLives()
			g.find("user.created", 3).envelope["revision"] = 1
		}},
		{"L6", "a new life that does not name the former one", func(g *validLog) {
			g.addLives()
			g.find("user.created", 3).envelope["former"] = 0
		}},
		{"L2", "an event id twice", func(g *validLog) { g.find("item.completed", 0).envelope["id"] = "c1.0" }},
	}
}

// ownerControls are errors in the part of an earlier release, in which each node decides for its partitions.
func ownerControls() []control {
	return []control{
		{"L7", "an append without expectation: an event of the old owner after the move", func(g *validLog) {
			g.find("trigger.fired", 2).node = "A"
		}},
		{"L7", "a new owner that begins before it has read the move", func(g *validLog) {
			g.moveAfter(g.find("partitions.moved", 1), g.find("trigger.fired", 2))
		}},
		{"N1", "a node that moves a partition that it does not own", func(g *validLog) {
			e := g.find("partitions.moved", 1)
			e.node, e.id, e.data = "C", "C", e.data.with(fields{"from": "C"})
		}},
		{"L7", "a move from another node than that of the lane", func(g *validLog) { g.find("partitions.moved", 1).data["from"] = "B" }},
		{"L7", "an event with another source than its lane", func(g *validLog) { g.find("item.claimed", 0).envelope["source"] = "/belfry/B" }},
		{"L7", "an event with another partition than its record", func(g *validLog) { g.find("item.created", 0).envelope["partition"] = Partition("sts_1") }},
		{"L7", "a run in another partition than its trigger", func(g *validLog) { g.find("trigger.fired", 0).data["run"] = nthID("run_", false, 0) }},
		{"L7", "a process that decides before its opening", func(g *validLog) { g.remove(g.find("node.opened", 0)) }},
		{"L7", "a commit of a process that was replaced", func(g *validLog) {
			again := g.add("A", "node.opened", "A", 2.45, fields{"process": "A2", "stream": "S", "version": "v1"})
			again.envelope["id"] = "01JXS7E8ZZ0000000000000000.0"
			g.moveAfter(again, g.find("item.claimed", 1))
			g.find("item.completed", 0).envelope["id"] = "01JXS7E800ZZZZZZZZZZZZZZZZ.0"
		}},
		{"R2", "an opening of another stream", func(g *validLog) { g.find("node.opened", 1).data["stream"] = "T" }},
		{"N1", "a first commit that leaves a partition without an owner", func(g *validLog) {
			g.entries[0].data["partitions"] = g.entries[0].data["partitions"].([]int)[:63]
		}},
		{"N1", "a move to a node that never opened a lane", func(g *validLog) {
			g.find("partitions.moved", 1).data["to"] = "D"
		}},
		{"N1", "a move to no node", func(g *validLog) { g.find("partitions.moved", 1).data["to"] = "" }},
		{"N1", "a partition for which nothing is decided after the faults", func(g *validLog) {
			e := g.add("A", "item.created", nthID("sci_", false, 1), 0.25, fields{"run_date_time": iso(3), "function": functionRef})
			g.moveAfter(e, g.find("item.created", 0))
		}},
	}
}

// scheduleControls are errors in what runs when.
func scheduleControls() []control {
	return []control{
		{"C1", "a second open claim", func(g *validLog) { g.remove(g.find("item.interrupted", 0)) }},
		{"C1", "an attempt claimed twice", func(g *validLog) { g.find("item.claimed", 1).data["attempt"] = 1 }},
		{"C2", "a trigger that forgets occurrences after a restart", func(g *validLog) {
			opened := g.add("B", "node.opened", "B", 6.5, fields{"process": "B2", "stream": "S", "version": "v1"})
			g.moveAfter(opened, g.find("run.completed", 3))
			for _, kind := range []string{"trigger.fired", "run.claimed", "run.completed"} {
				g.remove(g.find(kind, 3))
			}
			g.lines = append(g.lines[:4:4], g.lines[5:]...)
		}},
		{"C2", "an occurrence with two outcomes", func(g *validLog) {
			e := g.add("B", "trigger.skipped", "sts_1", 6.2, fields{"from": iso(6), "to": iso(6), "count": 1, "reason": "expired", "next_run": iso(7)})
			g.moveAfter(e, g.find("run.completed", 3))
			g.find("trigger.created", 0).data["catch_up_window"] = "100ms"
		}},
		{"C3", "a claim before its time", func(g *validLog) { g.find("item.claimed", 0).at = 1.99 }},
		{"C3", "a claim and a start before their time", func(g *validLog) {
			g.find("item.claimed", 0).at = 1.9
			g.lines[1].Attempt, g.lines[1].Start = 1, noonPlus(1.95)
		}},
		{"C3", "a start long after its time", func(g *validLog) {
			g.configure = func(v *Verdict) { v.Lateness = 100 * time.Millisecond }
			g.lines[0].Start = noonPlus(1.5)
		}},
		{"C4", "a cron evaluator that is off by one day", func(g *validLog) {
			weekly(g, 0)
			g.evaluate = oneDayLate
		}},
		{"C4", "a schedule that is off by one day", func(g *validLog) { weekly(g, -1) }},
		{"C5", "a claim during a pause", func(g *validLog) {
			g.moveAfter(g.find("run.completed", 2), g.find("trigger.paused", 0))
			g.moveAfter(g.find("run.claimed", 2), g.find("trigger.paused", 0))
		}},
		{"C5", "a claim after an acknowledged pause that the log lacks", func(g *validLog) {
			g.ops = append(g.ops, &clientRequest{Op: Op{
				Client: "c9", Verb: "trigger.pause", Entity: "trigger", ID: "sts_1", Seq: 8, Invoked: noonPlus(0.6), Returned: noonPlus(0.7),
			}})
		}},
		{"C6", "a run of a function that the trigger no longer names", func(g *validLog) { g.find("trigger.fired", 3).data["function"] = fields{"id": "fun_2"} }},
		{"C6", "a run with data of an older revision", func(g *validLog) { g.find("trigger.fired", 3).data["data"] = fields{"old": 1} }},
		{"C6", "a claim for an item's earlier time", func(g *validLog) { g.find("item.claimed", 0).data["scheduled_for"] = iso(1) }},
		{"C6", "older code than at the claim", func(g *validLog) {
			e := g.add("A", "function.updated", "fun_1", 1.9, fields{"code": "d", "version": 2})
			g.moveAfter(e, g.find("run.completed", 0))
			g.find("run.completed", 1).data["function_version"] = 2
			for n := 2; n < 5; n++ {
				g.find("run.completed", n).data["function_version"] = 2
			}
		}},
		{"C7", "a claim after the deletion", func(g *validLog) {
			g.moveAfter(g.find("run.completed", 4), g.find("trigger.deleted", 0))
			g.moveAfter(g.find("run.claimed", 4), g.find("trigger.deleted", 0))
		}},
		{"C7", "an update after the deletion", func(g *validLog) {
			g.add("A", "user.deleted", "bob", 9.1, fields{})
			g.add("A", "user.updated", "bob", 9.2, fields{})
		}},
		{"C7", "an update between two lives", func(g *validLog) {
			g.addLives()
			g.moveAfter(g.find("user.updated", 0), g.find("user.deleted", 0))
		}},
		{"C7", "a run of the former life that is claimed in the new one", func(g *validLog) {
			g.addLives()
			again := g.add("A", "run.claimed", runID(4), 9.6, claimOf(runID(4), 7, 2))
			g.moveAfter(again, g.find("trigger.created", 1))
			g.find("run.completed", 4).kind = "run.retry_scheduled"
			g.moveAfter(g.add("A", "run.failed", runID(4), 9.7, attemptOf(runID(4), 7, 2)), again)
		}},
		{"C7", "a claim after an acknowledged cancel that the log lacks", func(g *validLog) {
			g.find("item.completed", 0).kind = "item.retry_scheduled"
			g.add("A", "item.claimed", itemID, 9.1, claimOf(itemRun, 2, 3))
			g.add("A", "item.completed", itemID, 9.2, attemptOf(itemRun, 2, 3))
			g.ops = append(g.ops, &clientRequest{Op: Op{
				Client: "c9", Verb: "item.cancel", Entity: "item", ID: itemID, Invoked: noonPlus(2.6), Returned: noonPlus(2.7),
			}})
		}},
		{"C8", "a run that catches up with occurrences that were not missed", func(g *validLog) {
			g.find("trigger.fired", 3).data["missed"] = fields{"from": iso(6), "to": iso(6), "count": 3}
		}},
		{"C8", "a run after the catch-up window", func(g *validLog) { g.find("trigger.created", 0).data["catch_up_window"] = "0s" }},
		{"C9", "an occurrence that fires during an earlier run", func(g *validLog) {
			g.moveAfter(g.find("run.completed", 0), g.find("trigger.fired", 1))
		}},
		{"C9", "two waiting runs though overlap is queue", func(g *validLog) {
			g.find("trigger.created", 0).data["overlap"] = "queue"
			g.moveAfter(g.find("run.claimed", 0), g.find("trigger.fired", 1))
			g.moveAfter(g.find("run.completed", 0), g.find("run.claimed", 0))
		}},
	}
}

// oneDayLate is a cron evaluator that returns each occurrence a day too late.
func oneDayLate(expression string, zone *time.Location, anchor, after, until time.Time) ([]time.Time, error) {
	const day = 24 * time.Hour
	all, err := crontab.Occurrences(expression, zone, anchor, after.Add(-day), until.Add(-day))
	for n := range all {
		all[n] = all[n].Add(day)
	}
	return all, err
}

// weekly lets the schedule of the trigger name one weekday: some days after Thursday, on which its events happen.
func weekly(g *validLog, days int) {
	e := g.find("trigger.created", 0)
	e.data["cron_schedule"] = "* * 12 * * " + time.Weekday(int(time.Thursday) + days).String()[:3]
}
