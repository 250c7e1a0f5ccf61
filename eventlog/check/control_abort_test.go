package check

import "testing"

func reportOf(job string) fields {
	return fields{"name": "report", "function": fields{"id": "fun_a"}, "run_date_time": iso(9000), "abort_of": job}
}

// addAbort adds a task whose item is canceled, and then its report too.
func (g *validLog) addAbort() *ruleLog {
	log := g.addRules()

	log.put("handler", "function.created", "fun_a", fields{"name": "aborted", "version": 1})
	log.put("task", "function.created", "fun_t", fields{"name": "task", "version": 1, "task": fields{"on_abort": "aborted"}})
	log.put("sent", "item.created", "sci_t", fields{"name": "t", "function": fields{"id": "fun_t"}, "run_date_time": iso(9000)})
	log.put("revoked", "item.canceled", "sci_t", fields{}).envelope["actor"] = "admin"
	log.then("report", "item.created", "sci_tr", reportOf("sci_t"))
	log.put("report canceled", "item.canceled", "sci_tr", fields{}).envelope["actor"] = "admin"
	return log
}

func abortControls() (all []control) {
	for _, c := range []ruleControl{
		{"R9", "a report in a later commit", func(g *ruleLog) { g.named["report"].sameCommit = false }},
		{"R9", "a report to another function", func(g *ruleLog) { g.named["report"].data["function"] = functionRef }},
		{"R9", "a report of a report", func(g *ruleLog) { g.then("loop", "item.created", "sci_trr", reportOf("sci_tr")) }},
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
