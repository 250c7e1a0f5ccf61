package check

import "testing"

func reportOf(job string) fields {
	return fields{"name": "report", "function": fields{"id": "fun_a"}, "run_date_time": iso(9000), "abort_of": job}
}

// addAbort adds a task whose item is canceled, and then its report too.
func (g *validLog) addAbort() *ruleLog {
	log := g.addRules()

	log.put("handler", "function.created", "fun_a", fields{"name": "aborted", "version": 1})
	log.addFailure()
	log.put("task", "function.created", "fun_t", fields{"name": "task", "version": 1, "task": fields{"on_abort": "aborted"}})
	log.put("sent", "item.created", "sci_t", fields{"name": "t", "function": fields{"id": "fun_t"}, "run_date_time": iso(9000)})
	log.put("revoked", "item.canceled", "sci_t", fields{}).envelope["actor"] = "admin"
	log.then("report", "item.created", "sci_tr", reportOf("sci_t"))
	log.put("report canceled", "item.canceled", "sci_tr", fields{}).envelope["actor"] = "admin"
	return log
}

func handlerOf(job string) fields { return reportOf(job).with(fields{"handles": fields{"run": job}}) }

// addFailure adds a run that fails, and the item of its on_failure.
func (g *ruleLog) addFailure() {
	g.put("handled", "function.created", "fun_h", fields{"name": "handled", "version": 1, "on_failure": fields{"id": "fun_a"}})
	g.put("no alarm", "rule.deleted", "rul_alarm", fields{})
	g.put("charge", "run.created", "run_charge", attemptOf("run_charge", 25, 0).with(fields{"function": fields{"id": "fun_h"}, "running_user": "admin"}))
	g.put("charge claimed", "run.claimed", "run_charge", claimOf("run_charge", 25, 1))
	g.put("charge failed", "run.failed", "run_charge", attemptOf("run_charge", 25, 1))
	g.then("handling", "item.created", "sci_release", handlerOf("run_charge"))
	g.put("handling canceled", "item.canceled", "sci_release", fields{}).envelope["actor"] = "admin"
}

func abortControls() (all []control) {
	for _, c := range []ruleControl{
		{"R9", "a report in a later commit", func(g *ruleLog) { g.named["report"].sameCommit = false }},
		{"R9", "a report to another function", func(g *ruleLog) { g.named["report"].data["function"] = functionRef }},
		{"R9", "a report of a moved job", func(g *ruleLog) { g.named["revoked"].data["moved"] = true }},
		{"R9", "a report of a report", func(g *ruleLog) { g.then("loop", "item.created", "sci_trr", reportOf("sci_tr")) }},
		{"R9", "a failure without its handler", func(g *ruleLog) { g.drop("handling", "handling canceled") }},
		{"R9", "a failure handler in a later commit", func(g *ruleLog) { g.named["handling"].sameCommit = false }},
		{"R9", "another function as failure handler", func(g *ruleLog) { g.named["handling"].data["function"] = functionRef }},
		{"R9", "a failure handler of a test run", func(g *ruleLog) { g.named["charge"].data["try"] = true }},
		{"R9", "a second failure handler", func(g *ruleLog) {
			g.moveAfter(g.then("twice", "item.created", "sci_release2", handlerOf("run_charge")), g.named["handling"])
		}},
	} {
		all = append(all, control{c.property, c.name, func(g *validLog) { c.plant(g.addAbort()) }})
	}
	return all
}

func TestNoViolationInAValidLogWithAnAbort(t *testing.T) {
	g := newValidLog()
	g.addAbort()

	if v := g.judge(); len(v.Violations) > 0 {
		t.Errorf("got %v, want no violation", v.Violations)
	}
}
