package check

import "testing"

// stepLog adds a run with steps, waits and calls to a valid log, and a run that repeats it.
type stepLog struct {
	*ruleLog
	attempts map[string]int // the last one of each run
	steps    map[string]int
}

// The run with steps, its calls, and the run that repeats it. All are due at stepsBegin.
var lastingRun, firstCall, secondCall, repeatingRun = runID(10), runID(11), runID(12), runID(13)

const stepsBegin = 40

// of adds an event of the last attempt of a run.
func (g *stepLog) of(run, name, verb string, data fields) *entry {
	return g.put(name, "run."+verb, run, attemptOf(run, stepsBegin, g.attempts[run]).with(data))
}

func (g *stepLog) create(run, name string, data fields) {
	g.of(run, name, "created", fields{"function": fields{"id": "fun_s"}, "running_user": "admin"}.with(data))
}

// claim begins an attempt, which runs the functions of some steps.
func (g *stepLog) claim(run, name string, steps ...StepLine) {
	g.attempts[run]++
	g.of(run, name, "claimed", nil)
	g.lines = append(g.lines, Line{ID: run, Attempt: g.attempts[run], Start: noonPlus(g.now), Ended: true, Steps: steps})
}

func (g *stepLog) line(run string, attempt int) *Line {
	for n := range g.lines {
		if x := &g.lines[n]; x.ID == run && x.Attempt == attempt {
			return x
		}
	}
	panic("the journal lacks that attempt")
}

func (g *stepLog) end(run, name, kind string, data fields) *entry {
	g.steps[run]++
	return g.of(run, name, "step_ended", fields{"number": g.steps[run], "version": 1, "name": name, "kind": kind}.with(data))
}

func (g *stepLog) suspend(step, kind string, wait fields) *entry {
	return g.of(lastingRun, step+" begins", "suspended", fields{"function_version": 1, "waiting": fields{"step": step, "kind": kind}.with(wait)})
}

// name lets a wait name its approvers.
func (g *stepLog) name(step string, by ...string) {
	g.named[step+" begins"].data["waiting"].(fields)["by"] = by
}

// signal adds a signal, and returns the fields of a step that takes it.
func (g *stepLog) signal(name, signal string) fields {
	g.put(name, "run.signaled", lastingRun, fields{"name": signal, "data": name}).envelope["actor"] = "bob"
	return fields{"signal": signal, "result": fields{"name": signal, "data": name, "user": "bob", "time": iso(g.now)}}
}

func (g *validLog) addSteps() *stepLog {
	s := &stepLog{&ruleLog{validLog: g, named: map[string]*entry{}, now: stepsBegin}, map[string]int{}, map[string]int{}}
	s.put("function", "function.created", "fun_s", fields{"name": "s", "version": 1})
	s.addWork()
	s.addWaits()
	s.addCalls()
	s.addAutomation()
	s.addSuccessor()
	s.addHeir()
	return s
}

// addWork adds a step that succeeds, and one that fails for good. The code changes in between.
func (g *stepLog) addWork() {
	g.create(lastingRun, "created", nil)
	g.claim(lastingRun, "claim", StepLine{"one", true}, StepLine{"two", false})
	g.of(lastingRun, "answer", "schedule_answered", nil)
	g.of(lastingRun, "file", "file_attached", fields{"file": fileOf("a.csv")})
	g.of(lastingRun, "second file", "file_attached", fields{"file": fileOf("b.csv")})
	g.end(lastingRun, "one", kindStep, nil)
	g.put("new code", "function.updated", "fun_s", fields{"version": 2})
	g.of(lastingRun, "last try", "retry_scheduled", fields{"function_version": 1, "retry_at": iso(g.now)})
	g.end(lastingRun, "two", kindStep, fields{"error": fields{}}).sameCommit = true
}

// addWaits adds a wait for each way to end.
func (g *stepLog) addWaits() {
	answers := fields{"signals": []string{"yes", "no"}, "until": iso(60)}
	g.claim(lastingRun, "claim after two")
	g.suspend("nap", "sleep", fields{"until": iso(45)})
	g.signal("unasked", "other")
	older, newer := g.signal("older", "no"), g.signal("newer", "yes")
	g.now = 45
	g.end(lastingRun, "nap", "sleep", nil)
	g.claim(lastingRun, "claim after nap")
	g.suspend("early", "wait_for", answers)
	g.end(lastingRun, "early", "wait_for", older).sameCommit = true
	g.claim(lastingRun, "claim after early")
	g.suspend("kept", "wait_for", answers)
	g.end(lastingRun, "kept", "wait_for", newer).sameCommit = true
	g.claim(lastingRun, "claim after kept")
	g.suspend("late", "wait_for", answers)
	g.end(lastingRun, "late", "wait_for", g.signal("awaited", "yes")).sameCommit = true
	g.claim(lastingRun, "claim after late")
	g.suspend("skipped", "wait_for", fields{"signals": []string{"yes"}})
	g.end(lastingRun, "skipped", "wait_for", fields{"skipped": true}).envelope["actor"] = "bob"
	g.claim(lastingRun, "claim after skipped")
	g.suspend("invalid", "call", nil)
	g.end(lastingRun, "invalid", "call", fields{"error": fields{}}).sameCommit = true
	g.claim(lastingRun, "claim after invalid")
	g.suspend("timeout", "wait_for", answers)
	g.now = 60
	g.end(lastingRun, "timeout", "wait_for", nil)
}

// addCalls adds three calls, of which one has its result and one fails. The run is canceled in a further call, and repeated.
func (g *stepLog) addCalls() {
	call := func(run, name, step string, index int) {
		g.create(run, name, fields{"data": fields{"n": index}, "called_by": fields{"run": lastingRun, "step": step, "index": index, "depth": 1}})
	}
	list := []fields{{"data": fields{"n": 0}}, {"result": nil}, {"data": fields{"n": 2}}}
	g.claim(lastingRun, "claim after timeout")
	g.of(lastingRun, "first portion", "calls_staged", fields{"list": list[:1]})
	g.of(lastingRun, "second portion", "calls_staged", fields{"offset": 1, "list": list[1:]})
	g.suspend("each", "call_each", nil).data["calls"] = fields{"function": fields{"id": "fun_s"}, "staged": 3}
	call(firstCall, "first call", "each", 0)
	call(secondCall, "second call", "each", 2)
	g.claim(firstCall, "first call claimed")
	g.of(firstCall, "first call ends", "completed", fields{"function_version": 2})
	g.claim(secondCall, "second call claimed")
	g.of(secondCall, "second call ends", "failed", nil)
	g.end(lastingRun, "each", "call_each", fields{"error": fields{}})
	g.claim(lastingRun, "claim after each")
	g.suspend("last", "call", nil).data["calls"] = fields{"function": fields{"id": "fun_s"}, "list": list[:1]}
	call(runID(14), "orphan", "last", 0)
	g.named["orphan"].data["continues"] = secondCall
	g.of(lastingRun, "canceled", "canceled", nil).envelope["actor"] = "bob"
	g.of(runID(14), "orphan canceled", "canceled", nil)

	g.create(repeatingRun, "repeated", fields{"retry_of": lastingRun, "steps": []fields{{"name": "one"}}, "copy_from": lastingRun})
	g.put("copied", "run.work_copied", repeatingRun, fields{"done": true})
	g.steps[repeatingRun] = 1
	g.claim(repeatingRun, "repeated claimed", StepLine{"three", true})
	g.end(repeatingRun, "three", kindStep, fields{"version": 2})
	g.of(repeatingRun, "repeated ends", "completed", fields{"function_version": 2})
}

// addAutomation adds a run of an automation that passes its only step. It writes no line.
func (g *stepLog) addAutomation() {
	run := runID(15)
	g.put("automation", "automation.created", "aut_1", fields{"name": "a"})
	g.create(run, "automation runs", fields{"function": nil, "automation": fields{"id": "aut_1"}})
	g.attempts[run] = 1
	g.of(run, "automation claimed", "claimed", fields{"executor": "none"})
	g.end(run, "passed", "call", fields{"executor": "none", "skipped": true})
	g.of(run, "automation ends", "completed", fields{"executor": "none", "function_version": 1})
}

// addSuccessor adds a run that schedules its successor, and passes a signal on to it.
func (g *stepLog) addSuccessor() {
	run := runID(16)
	g.create(run, "predecessor", fields{"key": "k"})
	g.claim(run, "predecessor claimed")
	next := scheduledID(run, noonPlus(g.now), "next")
	g.put("successor", "item.created", next, fields{
		"name": "next", "key": "k~2", "scheduled_by": run, "function": fields{"id": "fun_s"}, "run_date_time": iso(g.now + 1000), "running_user": "admin",
	}).envelope["actor"] = "admin"
	g.put("untaken", "run.signaled", run, fields{"name": "done", "data": 1}).envelope["actor"] = "bob"
	g.of(run, "predecessor ends", "completed", fields{"function_version": 2})
	g.put("passed on", "item.signaled", next, fields{"name": "done", "data": 1, "passed_on": fields{"run": run, "user": "bob", "time": iso(g.now)}}).sameCommit = true
	g.put("successor canceled", "item.canceled", next, fields{}).envelope["actor"] = "bob"
}

// addHeir adds a run that is canceled before it takes its signal, and a rerun that inherits it.
func (g *stepLog) addHeir() {
	run := runID(71)
	g.create(run, "canceled early", nil)
	g.put("left over", "run.signaled", run, fields{"name": "paid"}).envelope["actor"] = "bob"
	passedOn := fields{"run": run, "user": "bob", "time": iso(g.now)}
	g.of(run, "early cancel", "canceled", nil).envelope["actor"] = "bob"

	heir := runID(72)
	g.create(heir, "heir", fields{"retry_of": run})
	g.put("inherited", "run.signaled", heir, fields{"name": "paid", "passed_on": passedOn}).sameCommit = true
	g.of(heir, "heir canceled", "canceled", nil).envelope["actor"] = "bob"
}

// waitOverDeletion lets the last run of the trigger sleep while the trigger is deleted.
func (g *validLog) waitOverDeletion() {
	run, end := runID(4), g.find("run.completed", 4)
	attempt := attemptOf(run, 7, 1)
	g.moveAfter(g.add("B", "run.suspended", run, 7.1, attempt.with(fields{"function_version": 1, "waiting": fields{"step": "nap", "kind": "sleep", "until": iso(7.6)}})), end)
	woken := g.moveAfter(g.add("B", "run.step_ended", run, 7.6, attempt.with(fields{"number": 1, "version": 1, "name": "nap", "kind": "sleep"})), g.find("trigger.deleted", 0))
	g.moveAfter(end, g.moveAfter(g.add("B", "run.claimed", run, 7.6, claimOf(run, 7, 2)), woken))
	end.at, end.data["attempt"] = 7.7, 2
	g.lines = append(g.lines, Line{ID: run, Attempt: 2, Start: noonPlus(7.61), Ended: true})
}

func TestNoViolationInAValidLogWithSteps(t *testing.T) {
	for name, change := range map[string]func(*stepLog){
		"without changes":                       func(*stepLog) {},
		"a run that waits outlives its trigger": func(g *stepLog) { g.waitOverDeletion() },
		"a signal that is too large fails its step": func(g *stepLog) {
			g.named["late"].data["result"], g.named["late"].data["error"] = nil, fields{}
		},
		"a wait names the sender of its signal": func(g *stepLog) { g.name("late", "ada", "bob") },
		"a wait times out beside the signal of a user that it does not name": func(g *stepLog) {
			g.name("timeout", "ada")
			g.moveAfter(g.put("other's", "run.signaled", lastingRun, fields{"name": "yes"}), g.named["timeout"])
			g.moveAfter(g.named["timeout"], g.named["other's"])
		},
		"a run goes on after the clock was set back": func(g *stepLog) { g.named["claim after two"].at = stepsBegin - 1 },
		"the step in progress runs in two attempts": func(g *stepLog) {
			g.line(lastingRun, 2).Steps, g.line(lastingRun, 3).Steps = []StepLine{{Name: "unfinished"}}, []StepLine{{Name: "unfinished"}}
		},
	} {
		g := newValidLog().addSteps()
		change(g)
		if v := g.judge(); v.Outcome() != Clean {
			t.Errorf("%s: the outcome is %v, want %v: %v\n%v", name, v.Outcome(), Clean, v.Violations, v.First(3))
		}
	}
}
