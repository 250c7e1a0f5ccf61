package check

// rareControls are less common errors, so that each branch of the judge is tested.
func rareControls() []control {
	// requested adds a request without an event of its own.
	requested := func(o Op) func(*validLog) {
		return func(g *validLog) {
			o.Client, o.Invoked, o.Returned = "c9", noonPlus(9.3), noonPlus(9.4)
			g.ops = append(g.ops, &clientRequest{Op: o})
		}
	}
	// setFired changes a field of an occurrence.
	setFired := func(field string, value any) func(*validLog) {
		return func(g *validLog) { g.find("trigger.fired", 3).data[field] = value }
	}
	// setScheduled changes a field of the item that a run has scheduled.
	setScheduled := func(field string, value any) func(*validLog) {
		return func(g *validLog) {
			g.find("item.created", 1).data[field] = value
			g.lines[1].Scheduled = nil
		}
	}
	// setRepeated adds a run that repeats another one, with a wrong field.
	setRepeated := func(field string, value any) func(*validLog) {
		return func(g *validLog) { g.addRepeat().data[field] = value }
	}
	return append([]control{
		{"L1", "an acknowledged sequence after the end of the log", requested(Op{Verb: "item.update", Entity: "item", ID: itemID, Seq: 999})},
		{"L1", "an acknowledged revision that the log lacks", requested(Op{Verb: "item.update", Entity: "item", ID: itemID, Revision: 99, Seq: 12})},
		{"L1", "an acknowledged create of many items that the log lacks", requested(Op{Verb: "item.create_many", Entity: "item", Request: "many"})},
		{"L1", "an acknowledged create of an unknown item", requested(Op{Verb: "item.create", Entity: "item", ID: "sci_none", Seq: 3})},
		{"L2", "a refused create that was stored", func(g *validLog) {
			e := g.add("A", "user.created", "eve", 9.1, fields{})
			e.envelope["actor"], e.envelope["cause"] = "admin", "~generated"
			requested(Op{Verb: "user.create", Entity: "user", ID: "eve", Outcome: Refused})(g)
		}},
		{"L2", "two events of one request in one commit", func(g *validLog) {
			e := g.add("A", "user.created", "bob2", 0.3, fields{})
			e.envelope["actor"], e.envelope["cause"], e.sameCommit = "admin", g.ops[2].Request, true
			g.moveAfter(e, g.find("user.created", 1))
		}},
		{"L3", "a commit without events", func(g *validLog) {
			g.commits = func(c []Commit) []Commit {
				c[4].Body = []byte("[]")
				return c
			}
			g.replica = func(c []Commit) []Commit { return c[:3] }
		}},
		{"L3", "a commit twice", func(g *validLog) {
			g.commits = func(c []Commit) []Commit { return append(c, c[3]) }
		}},
		{"L7", "a replaced process that opens its lane again", func(g *validLog) {
			g.moveAfter(g.add("C", "node.opened", "C", 9, fields{"process": "C", "stream": "S"}), g.find("user.created", 2))
			g.moveAfter(g.add("C", "node.opened", "C", 9, fields{"process": "C2", "stream": "S"}), g.find("user.created", 2))
		}},
		{"L1", "an item that a run scheduled and the log lacks", func(g *validLog) { g.lines[1].Scheduled = append(g.lines[4].Scheduled, "sci_none") }},
		{"L1", "an item that only the journal says this run has scheduled", func(g *validLog) { g.lines[1].Scheduled = []string{itemID} }},
		{"L2", "an item of a run that has ended", func(g *validLog) { g.moveAfter(g.find("item.created", 1), g.find("item.completed", 0)) }},
		{"L2", "an item of an unknown run", setScheduled("scheduled_by", "run_none")},
		{"L2", "an item of another run", setScheduled("scheduled_by", runID(4))},
		{"L2", "an item of a run with a wrong id", setScheduled("name", "another")},
		{"L2", "an item of a step with an id that lacks the step", setScheduled("scheduled_in", "follow up")},
		{"L2", "an item of a run that runs as another user", setScheduled("running_user", "bob")},
		{"L2", "an item that a run enqueues for another user", func(g *validLog) {
			setScheduled("running_user", "bob")(g)
			g.find("item.created", 1).envelope["cause"] = "from-a-run"
		}},
		{"L2", "an item of a run that another user created", func(g *validLog) { g.find("item.created", 1).envelope["actor"] = "bob" }},
		{"L2", "a run that repeats an unknown run", setRepeated("retry_of", "run_none")},
		{"L2", "a run that repeats a run that has not ended", func(g *validLog) { g.moveAfter(g.addRepeat(), g.find("item.claimed", 1)) }},
		{"L2", "a run that repeats a run with another function", setRepeated("function", fields{"id": "fun_2"})},
		{"L2", "a run that repeats a run and says that it was due at another time", setRepeated("first_scheduled_for", iso(9.3))},
		{"L2", "a generated request id that no client got", func(g *validLog) {
			e := g.add("A", "user.created", "eve", 9.1, fields{})
			e.envelope["actor"], e.envelope["cause"] = "admin", "~9"
			requested(Op{Verb: "user.get", Entity: "user", ID: "none", Read: true, Cause: "~8"})(g)
		}},
		{"R2", "a completion of an attempt that never ended", func(g *validLog) { g.lines[1].Ended = false }},
		{"R2", "a completion before the code had ended", func(g *validLog) { g.lines[1].End = noonPlus(2.6) }},
		{"L7", "an opening in another node's lane", func(g *validLog) { g.find("node.opened", 2).id = "D" }},
		{"L7", "a marker in another node's lane", func(g *validLog) { g.find("node.marked", 0).id = "D" }},
		{"L7", "a marker of another process", func(g *validLog) { g.find("node.marked", 0).data["process"] = "B0" }},
		{"L7", "a marker that another node wrote", func(g *validLog) { g.find("node.marked", 0).envelope["source"] = "/belfry/C" }},
		{"L7", "a marker with a partition", func(g *validLog) { g.find("node.marked", 0).envelope["partition"] = 3 }},
		{"L7", "a marker before the opening", func(g *validLog) { g.moveAfter(g.find("node.marked", 0), g.find("node.opened", 0)) }},
		{"L7", "a move with a partition in its envelope", func(g *validLog) { g.find("partitions.moved", 1).envelope["partition"] = 3 }},
		{"N1", "a move of an unknown partition", func(g *validLog) {
			g.find("partitions.moved", 1).data["partitions"] = []int{Partition("sts_1"), 64}
		}},
		{"C1", "a run that fires twice", func(g *validLog) { g.find("trigger.fired", 4).data["run"] = runID(3) }},
		{"C3", "an occurrence decided before its time", func(g *validLog) { g.find("trigger.fired", 3).at = 5.9 }},
	}, append(rareRuns(), []control{
		{"C6", "a run as another user than the trigger says", setFired("running_user", "bob")},
		{"C6", "a run with another retry than the trigger says", setFired("retry", fields{"max_attempts": 5})},
		{"C6", "a run in another pool than the trigger says", setFired("pool", "other")},
		{"C8", "a successor that another has created", func(g *validLog) {
			g.find("item.completed", 0).data["successor"] = g.find("item.created", 0).id
		}},
		{"C6", "a run with another name than the trigger", setFired("name", "u")},
		{"C6", "a run with another time zone than the trigger", setFired("time_zone", "Europe/Berlin")},
		{"C8", "two runs that catch up with the same outage", func(g *validLog) {
			g.find("trigger.created", 0).data["overlap"] = "allow"
			g.find("trigger.fired", 3).at = 7.001
			g.moveAfter(g.find("run.claimed", 3), g.find("trigger.fired", 4)).at = 7.002
			g.moveAfter(g.find("run.completed", 3), g.find("run.claimed", 3)).at = 7.1
			g.lines[4].Start = noonPlus(7.005)
		}},
		{"C8", "a run that catches up though catch_up is none", func(g *validLog) {
			g.find("trigger.created", 0).data["catch_up"] = "none"
			setFired("missed", fields{"from": iso(6), "to": iso(6), "count": 1})(g)
		}},
		{"C9", "two runs at the same time though overlap is queue", func(g *validLog) {
			g.find("trigger.created", 0).data["overlap"] = "queue"
			g.moveAfter(g.find("run.completed", 0), g.find("run.claimed", 1))
		}},
	}...)...)
}

// rareRuns are less common errors in the life of items, runs and functions.
func rareRuns() []control {
	setVersion := func(g *validLog, nth, version int) {
		g.find("run.completed", nth).data["function_version"] = version
	}
	return []control{
		{"C6", "a code version from the future", func(g *validLog) { setVersion(g, 0, 2) }},
		{"C6", "a skipped code version", func(g *validLog) {
			g.add("A", "function.updated", "fun_1", 9.1, fields{"code": "d", "version": 3})
		}},
		{"C6", "other files in the same version", func(g *validLog) {
			g.add("A", "function.updated", "fun_1", 9.1, fields{"files": fields{"a.py": ""}})
		}},
		{"C6", "a draft in the run of a trigger", func(g *validLog) { g.find("run.completed", 1).data["function_version"] = -1 }},
		{"C6", "the saved code in the run of a draft", func(g *validLog) {
			g.addRepeat().data["draft"] = fields{"code": "c"}
			g.find("run.failed", 0).data["function_version"] = 1
		}},
		{"C6", "another lock in the same version", func(g *validLog) { g.add("A", "function.updated", "fun_1", 9.1, fields{"lock": ""}) }},
		{"C6", "another task in the same version", func(g *validLog) { g.add("A", "function.updated", "fun_1", 9.1, fields{"task": fields{"name": "t"}}) }},
		{"C6", "a new life whose code versions begin anew", func(g *validLog) {
			g.addLives()
			g.find("function.created", 1).data["version"] = 1
		}},
		{"C7", "a completion by a function that was deleted before the claim", func(g *validLog) {
			g.moveAfter(g.add("A", "function.deleted", "fun_1", 5.9, fields{"name": "f"}), g.find("trigger.resumed", 0))
		}},
		{"R1", "a user that is created again", func(g *validLog) { g.add("A", "user.created", "bob", 9.1, fields{"name": "Bob"}) }},
		{"R1", "a function without a creation", func(g *validLog) { g.add("A", "function.updated", "fun_9", 9.1, fields{}) }},
		{"R1", "a failure that is resolved before it comes", func(g *validLog) {
			g.add("A", "function.updated", "fun_1", 9.1, fields{"resolved": fields{"failure": 1, "until_seq": 1000}})
		}},
		{"R1", "an event of an unknown type", func(g *validLog) {
			g.moveAfter(g.add("A", "item.forgotten", itemID, 0.3, fields{}), g.find("item.created", 0))
		}},
		{"R1", "an item that is created again", func(g *validLog) { g.add("A", "item.created", itemID, 9.1, fields{"run_date_time": iso(10)}) }},
		{"R2", "a claim without an executor", func(g *validLog) {
			g.find("item.claimed", 1).data["executor"] = ""
			g.find("item.completed", 0).data["executor"] = ""
		}},
		{"R2", "an event of a run that names another run", func(g *validLog) { g.find("run.claimed", 0).data["run"] = runID(9) }},
		{"R3", "a second attempt of another run", func(g *validLog) {
			g.find("item.claimed", 1).data["run"] = "run_other"
			g.find("item.completed", 0).data["run"] = "run_other"
			g.lines[1].Run = "run_other"
		}},
		{"R4", "an update after the end", func(g *validLog) { g.add("A", "item.updated", itemID, 9.1, fields{"run_date_time": iso(20)}) }},
	}
}
