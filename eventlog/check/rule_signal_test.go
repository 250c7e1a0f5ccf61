package check

// addSignals adds a rule that signals an item, and finds no run after that has ended.
func (g *ruleLog) addSignals() {
	const rule = "rul_reply"
	g.rule(rule, fields{"subject": "replied", "key": "{{ event.id }}", "signal": "replied"})
	delete(g.named[rule].data, "function")
	g.put("drip", "item.created", "sci_drip", fields{"name": "i", "key": "drip", "run_date_time": iso(g.now + 1000), "function": functionRef}).envelope["actor"] = "bob"

	g.send("reply", "replied", fields{"rule": rule, "did": didSignal, "item": "sci_drip", "key": "drip"})
	g.then("signal", "item.signaled", "sci_drip", fields{"name": "replied"})

	g.put("drip canceled", "item.canceled", "sci_drip", fields{}).envelope["actor"] = "bob"
	g.send("late reply", "replied", fields{"rule": rule, "did": didFindNoRun, "key": "drip"})
}

func ruleSignalControls() []ruleControl {
	return []ruleControl{
		{"M1", "a signal that does not follow its message", func(g *ruleLog) { g.drop("signal") }},
		{"M1", "a second signal for one message", func(g *ruleLog) {
			g.moveAfter(g.then("again", "item.signaled", "sci_drip", fields{"name": "replied"}), g.named["signal"])
		}},
		{"M1", "a signal for another key", func(g *ruleLog) { g.effect("reply", 0)["key"] = "other" }},
		{"M2", "a signal with another name than its rule's", set("signal", "name", "approved")},
		{"M2", "a signal that names another rule", set("signal", "from_rule", fields{"id": "rul_other"})},
		{"M2", "a rule that signals as a user", func(g *ruleLog) { g.named["signal"].envelope["actor"] = "admin" }},
		{"M2", "a signal that misses its run", func(g *ruleLog) { g.moveAfter(g.named["drip canceled"], g.named["late reply"]) }},
	}
}
