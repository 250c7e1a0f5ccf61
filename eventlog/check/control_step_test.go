package check

import "slices"

// stepControl is a control in a log with steps.
type stepControl struct {
	property, name string
	plant          func(*stepLog)
}

// stepControls are errors of steps, waits, signals and calls.
func stepControls() (all []control) {
	for _, c := range slices.Concat(workControls(), waitControls(), callControls()) {
		all = append(all, control{c.property, c.name, func(g *validLog) { c.plant(g.addSteps()) }})
	}
	return all
}

// setIn is set for a log with steps.
func setIn(name, field string, value any) func(*stepLog) {
	return func(g *stepLog) { set(name, field, value)(g.ruleLog) }
}

// move returns a plant that moves an entry to the place after another one.
func move(name, after string) func(*stepLog) {
	return func(g *stepLog) { g.moveAfter(g.named[name], g.named[after]) }
}

func workControls() []stepControl {
	ran := func(run string, attempt int, steps ...StepLine) func(*stepLog) {
		return func(g *stepLog) { g.line(run, attempt).Steps = steps }
	}
	return []stepControl{
		{"S1", "a step that leaves out a number", setIn("two", "number", 3)},
		{"S1", "a number twice", setIn("two", "number", 1)},
		{"S1", "a name twice", setIn("two", "name", "one")},
		{"S1", "a step that does not count the kept ones", setIn("three", "number", 1)},
		{"S1", "a kept step that the repeated run lacks", setIn("repeated", "steps", []fields{{"name": "none"}})},
		{"S1", "kept steps without a repeated run", setIn("repeated", "retry_of", "")},
		{"S2", "a step of another attempt", setIn("one", "attempt", 2)},
		{"S2", "a step of another executor", setIn("one", "executor", "x2")},
		{"S2", "a step before the first claim", move("one", "created")},
		{"S2", "a result after the end of its attempt", setIn("two", "error", nil)},
		{"S2", "a step that fails in the commit after its attempt", func(g *stepLog) { g.named["two"].sameCommit = false }},
		{"S5", "a step with the newest code", setIn("two", "version", 2)},
		{"S5", "a wait with the newest code", setIn("nap begins", "function_version", 2)},
		{"S5", "an attempt with the newest code", setIn("last try", "function_version", 2)},
		{"C6", "a first step with old code", setIn("three", "version", 1)},
		{"C6", "an automation that begins with an old revision", func(g *stepLog) {
			g.moveAfter(g.put("changed", "automation.updated", "aut_1", fields{}), g.named["automation"])
		}},
		{"S7", "a step that runs again after its result", ran(lastingRun, 2, StepLine{Name: "one"})},
		{"S7", "a step that runs again after it failed for good", ran(lastingRun, 2, StepLine{Name: "two"})},
		{"S7", "a kept step that runs again", ran(repeatingRun, 1, StepLine{Name: "one"}, StepLine{"three", true})},
		{"S7", "a step that runs twice in an attempt", ran(repeatingRun, 1, StepLine{Name: "three"}, StepLine{"three", true})},
		{"S7", "a result of a step that never ran", ran(repeatingRun, 1)},
		{"L1", "an acknowledged step that is lost", func(g *stepLog) { g.drop("three") }},
		{"R4", "a signal after the end", move("unasked", "canceled")},
	}
}

func waitControls() []stepControl {
	return []stepControl{
		{"S3", "a sleep that ends too early", func(g *stepLog) { g.named["nap"].at = 44.999 }},
		{"S3", "a timeout that comes too early", func(g *stepLog) { g.named["timeout"].at = 59.999 }},
		{"S3", "a wait without an end that times out", setIn("skipped", "skipped", false)},
		{"S3", "a skip without a caller", func(g *stepLog) { g.named["skipped"].envelope["actor"] = system }},
		{"S3", "a claim during a wait", func(g *stepLog) { g.drop("nap") }},
		{"S3", "the end of another step than the open one", setIn("nap", "name", "other")},
		{"S3", "a wait that ends twice", func(g *stepLog) {
			g.moveAfter(g.put("again", "run.step_ended", lastingRun, g.named["nap"].data.with(fields{"name": "nap#2", "number": 4})), g.named["nap"])
		}},
		{"S3", "a suspension without a wait", setIn("nap begins", "waiting", nil)},
		{"S3", "a call of an automation that succeeds without a wait", setIn("passed", "skipped", false)},
		{"R2", "a suspension by another attempt", setIn("nap begins", "attempt", 1)},
		{"S4", "a newer signal before an older one", move("older", "newer")},
		{"S4", "a signal that is taken twice", func(g *stepLog) {
			g.drop("newer")
			g.named["kept"].data["signal"], g.named["kept"].data["result"] = "no", g.named["early"].data["result"]
		}},
		{"S4", "a signal of another name", setIn("awaited", "name", "other")},
		{"S4", "a signal with other data", setIn("awaited", "data", "other")},
		{"S4", "a timeout while a signal is kept", func(g *stepLog) {
			g.signal("in time", "yes")
			move("in time", "timeout begins")(g)
			g.named["timeout"].sameCommit = true
		}},
		{"S4", "a rerun that inherits a signal which was never sent", func(g *stepLog) { g.drop("left over") }},
		{"S4", "a rerun that inherits a signal after its creation", func(g *stepLog) { g.named["inherited"].sameCommit = false }},
		{"S4", "a signal that is passed on with other data", setIn("passed on", "data", 2)},
		{"S4", "a signal that is passed on and was never sent", func(g *stepLog) { g.drop("untaken") }},
		{"S4", "a signal that is passed on twice", func(g *stepLog) {
			once := g.named["passed on"]
			g.moveAfter(g.put("again", "item.signaled", once.id, once.data), once).sameCommit = true
		}},
		{"S4", "a signal that is passed on after the end of its run", func(g *stepLog) { g.named["passed on"].sameCommit = false }},
		{"S4", "a signal that is passed on to another key", setIn("successor", "key", "other")},
		{"S8", "a signal of a user that the wait does not name", func(g *stepLog) { g.name("late", "ada") }},
		{"S8", "an early signal of a user that the wait does not name", func(g *stepLog) { g.name("kept", "ada") }},
		{"S8", "a step that gives another user's signal as the approver's", func(g *stepLog) {
			g.name("late", "ada")
			g.named["late"].data["result"].(fields)["user"] = "ada"
		}},
		{"S4", "a signal that does not end its wait", func(g *stepLog) { g.named["late"].sameCommit = false }},
		{"S4", "a wait that overlooks a kept signal", func(g *stepLog) { g.named["early"].sameCommit = false }},
	}
}

func callControls() []stepControl {
	by := func(field string, value any) func(*stepLog) {
		return func(g *stepLog) { g.named["second call"].data["called_by"].(fields)[field] = value }
	}
	return []stepControl{
		{"S6", "a gap between staged calls", setIn("second portion", "offset", 2)},
		{"S6", "a wait for more calls than are staged", func(g *stepLog) { g.named["each begins"].data["calls"].(fields)["staged"] = 4 }},
		{"S1", "a claim before the kept work is copied", setIn("copied", "done", false)},
		{"S1", "a copy without a source", setIn("repeated", "copy_from", "")},
		{"S6", "a call that is created twice", by("index", 0)},
		{"S6", "a call that runs although it has its result", by("index", 1)},
		{"S6", "a call that nobody asked for", by("index", 3)},
		{"S6", "a call of another step", by("step", "nap")},
		{"S6", "a call with a wrong depth", by("depth", 2)},
		{"S6", "a call for another day", setIn("second call", "first_scheduled_for", iso(1))},
		{"S6", "a call with another priority", setIn("second call", "priority", 3)},
		{"S6", "a call continues a run that has completed", setIn("orphan", "continues", firstCall)},
		{"R2", "an answer of schedule to another attempt", setIn("answer", "attempt", 2)},
		{"R2", "a file of another attempt", setIn("file", "attempt", 2)},
		{"S9", "a file is attached twice", setIn("second file", "file", fileOf("a.csv"))},
		{"S9", "a file with another id", setIn("file", "file", fields{"id": "fil_1", "name": "a.csv"})},
		{"S6", "a call as another user", setIn("second call", "running_user", "bob")},
		{"S6", "a call of another function", setIn("second call", "function", functionRef)},
		{"S6", "a call with other data", setIn("second call", "data", fields{"n": 0})},
		{"S6", "a call after the end of its caller", move("orphan", "canceled")},
		{"S6", "a step that ends before its call", move("second call ends", "each")},
		{"S6", "a step that ends before the successor of its call", func(g *stepLog) { g.handOn(0) }},
		{"S6", "a successor that names another call", func(g *stepLog) {
			g.handOn(2)
			g.moveAfter(g.put("replacement canceled", "item.canceled", "sci_replacement", fields{}), g.named["first call ends"]).envelope["actor"] = "bob"
		}},
		{"S6", "a step that ends without a call", func(g *stepLog) { g.drop("second call", "second call claimed", "second call ends") }},
		{"S6", "a step that hides a failed call", setIn("each", "error", nil)},
		{"S6", "a call that stays queued after its caller", func(g *stepLog) { g.drop("orphan canceled") }},
		{"S6", "a call that is canceled while its caller waits", move("orphan canceled", "orphan")},
	}
}

// handOn lets the first call complete with a successor that names the call with an index.
func (g *stepLog) handOn(index int) {
	part := fields{"run": firstCall, "called_by": fields{"run": lastingRun, "step": "each", "index": index, "depth": 1}, "decides": true}
	created := g.put("replacement", "item.created", "sci_replacement", fields{
		"name": "next", "scheduled_by": firstCall, "function": fields{"id": "fun_s"}, "run_date_time": iso(1000), "running_user": "admin", "part_of": part,
	})
	created.envelope["actor"] = "admin"
	created.envelope["cause"] = "replace"

	g.moveAfter(created, g.named["first call claimed"])
	g.named["first call ends"].data["successor"] = "sci_replacement"
}
