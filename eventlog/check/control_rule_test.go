package check

import "slices"

// ruleControl is a control in a log with rules.
type ruleControl struct {
	property, name string
	plant          func(*ruleLog)
}

// ruleControls are errors of keys, messages and rules.
func ruleControls() (all []control) {
	for _, c := range slices.Concat(keyControls(), effectControls(), revisionControls(), hearingControls(), circleControls(), resendControls(), ruleSignalControls()) {
		all = append(all, control{c.property, c.name, func(g *validLog) { c.plant(g.addRules()) }})
	}
	return all
}

// set returns a plant that sets a field in the data of an entry.
func set(name, field string, value any) func(*ruleLog) {
	return func(g *ruleLog) { g.named[name].data[field] = value }
}

func keyControls() []ruleControl {
	return []ruleControl{
		{"K1", "an item with the key of an open one", func(g *ruleLog) { g.moveAfter(g.named["own key"], g.named["sci_b"]) }},
		{"K1", "an id that is merged into an item without a key", func(g *ruleLog) { delete(g.named["own key"].data, "key") }},
		{"K1", "an id that is merged into an ended item", func(g *ruleLog) { g.moveAfter(g.named["merged"], g.named["own key freed"]) }},
		{"K1", "a run with the key of an open item", func(g *ruleLog) {
			g.named["scheduled"].data["key"], g.named["repeated"].data["key"] = "k", "k"
			g.moveAfter(g.named["repeated"], g.named["sci_e failed"])
		}},
		{"K1", "an item of a rule without a number, while the first one runs", func(g *ruleLog) {
			g.effect("fourth", 0)["key"], g.named["sci_d"].data["key"] = "1", "1"
		}},
		{"K1", "an update of a key", func(g *ruleLog) {
			g.moveAfter(g.put("update", "item.updated", "sci_own", fields{"key": "2"}), g.named["own key"])
		}},
	}
}

func effectControls() []ruleControl {
	return []ruleControl{
		{"M1", "an effect without its item", func(g *ruleLog) { g.drop("sci_g", "given up") }},
		{"M1", "an effect without its cancel", func(g *ruleLog) { g.drop("canceled") }},
		{"M1", "an item in the commit after its message", func(g *ruleLog) { g.named["sci_a"].sameCommit = false }},
		{"M1", "an item without an effect", func(g *ruleLog) { g.effect("first", 0)["did"] = didFail }},
		{"M1", "a count without an effect", func(g *ruleLog) { g.effect("counted", 0)["did"] = didFail }},
		{"M1", "a cancel without an effect", func(g *ruleLog) { g.effect("closed", 0)["did"] = didFail }},
		{"M1", "a request to cancel without an effect", func(g *ruleLog) { g.effect("closed in time", 0)["did"] = didFail }},
		{"M1", "a stopped run loses an item of another key", set("successor", "key", "7")},
		{"M1", "a stopped run loses its successor later", func(g *ruleLog) { g.named["successor canceled"].sameCommit = false }},
		{"M1", "a run that is not stopped loses its successor", func(g *ruleLog) { g.drop("closed in time", "stopping") }},
		{"M1", "an item with another key than its effect", set("sci_a", "key", "7")},
		{"M1", "an effect with another time than its item", func(g *ruleLog) { g.effect("first", 0)["run_date_time"] = iso(31) }},
		{"M1", "a count that leaves out a message", set("count", "count", 1)},
		{"L2", "a rerun that works for another key", set("repeated", "caller_key", fields{"key": "other"})},
		{"M1", "a repeated run that names another rule", set("repeated", "rule", "rul_lead")},
		{"M1", "a message outside the subject of its hook", set("hook", "subject", "lea")},
		{"M1", "a header that the hook does not name", set("hook", "headers", "X-Time")},
		{"M1", "a message of a deleted hook", set("bad", "hook", "hok_1")},
		{"M1", "a message without effects", set("bad", "effects", []fields{})},
	}
}

func revisionControls() []ruleControl {
	due := func(at float64) func(*ruleLog) {
		return func(g *ruleLog) {
			g.effect("first", 0)["run_date_time"], g.named["sci_a"].data["run_date_time"] = iso(at), iso(at)
		}
	}
	return []ruleControl{
		{"M2", "an item with the former name of its rule", set("sci_c", "name", "rul_lead")},
		{"M2", "an item with the former user of its rule", set("sci_c", "running_user", "admin")},
		{"M2", "an item with another function", set("sci_a", "function", fields{"id": "fun_2"})},
		{"M2", "an item that is due too early", due(29.999)},
		{"M2", "an item that is due too late", due(30.001)},
		{"M2", "an item without the key of its rule", set("rul_read", "key", "k")},
		{"M2", "an item of a paused rule", func(g *ruleLog) {
			g.named["keeps"].data["keep_messages"] = false
			g.named["paused"].data["keep_messages"] = true
		}},
		{"M2", "an effect of a deleted rule", func(g *ruleLog) { g.send("after", "lead.created", fields{"rule": "rul_lead", "did": didFail}) }},
		{"M2", "an item for a message that names another rule", set("first", "rule", "rul_if")},
		{"M2", "an item for another subject", set("first", "subject", "order.created")},
		{"M2", "an item for a subject of cancel_on", set("first", "subject", "lead.closed")},
		{"M2", "a cancel for another subject", set("closed", "subject", "lead.created")},
		{"M2", "an item after a cancel that came early", func(g *ruleLog) { g.effect("early", 0)["key"], g.effect("late", 0)["key"] = "1", "1" }},
		{"M2", "an item that is withheld without a cancel", func(g *ruleLog) { g.drop("early") }},
		{"M2", "an item that is withheld after more than a minute", func(g *ruleLog) { g.named["late"].at = 80.001 }},
		{"M2", "an item that is withheld after the end of holds", func(g *ruleLog) { g.named["too late"].at = 30.001 }},
		{"M2", "a cancel that holds longer than its rule says", func(g *ruleLog) { g.effect("held", 0)["until"] = iso(31) }},
		{"M2", "a cancel that holds though holds is 0", func(g *ruleLog) { g.effect("not held", 0)["did"], g.effect("not held", 0)["key"] = didRemember, "z" }},
		{"M2", "a cancel that does not hold though it should", set("not held", "subject", "up")},
		{"M2", "a cancel that holds after its item has run", func(g *ruleLog) { g.effect("answer", 0)["did"], g.effect("answer", 0)["until"] = didRemember, iso(30) }},
		{"M2", "a cancel that answers the item of another key", func(g *ruleLog) { g.effect("answer", 0)["key"] = "z" }},
		{"M2", "a wildcard that matches the failure of a rule", set("rul_watch", "subject", "belfry.feed.*.*.failed")},
		{"M2", "a cancel that does not find its item", func(g *ruleLog) {
			g.effect("closed", 0)["did"] = didRemember
			g.drop("canceled")
		}},
		{"M2", "an item that is replaced though again is add", set("rul_lead", "again", "add")},
		{"M2", "a second waiting item though again is replace", func(g *ruleLog) {
			g.named["second"].data["effects"], g.named["sci_b"].data["key"] = []fields{did("rul_lead", didCreate, "sci_b", "1~2", 30)}, "1~2"
			g.drop("replaced")
		}},
		{"M2", "another attempt after a request to cancel", func(g *ruleLog) {
			g.named["sci_c failed"].kind = "item.retry_scheduled"
			g.put("again", "item.claimed", "sci_c", fields{"run": "run_c", "attempt": 2, "executor": "x1"})
			g.put("its end", "item.failed", "sci_c", fields{"run": "run_c", "attempt": 2, "executor": "x1"})
		}},
		{"M5", "an item that starts too soon after the last one", func(g *ruleLog) { g.named["rul_alarm"].data["at_most_every"] = "5.001s" }},
		{"M6", "a first claim while the rule is paused", func(g *ruleLog) { g.moveAfter(g.named["resumed"], g.named["sci_c claimed"]) }},
		{"M3", "a message that a pause should have kept", func(g *ruleLog) {
			g.rule("rul_keeps", fields{"subject": "order"})
			g.put("keeps orders", "rule.paused", "rul_keeps", fields{"keep_messages": true})
			g.send("order", "order", fields{"rule": "rul_if", "did": didFail})
		}},
		{"C7", "an item that waits after the deletion of its rule", func(g *ruleLog) { g.named["deleted item"].sameCommit = false }},
		{"R1", "a second pause of a rule", func(g *ruleLog) { g.named["resumed"].kind = "rule.paused" }},
		{"L7", "a message in another partition", func(g *ruleLog) { g.named["first"].envelope["partition"] = (Partition("msg_first") + 1) % partitions }},
	}
}

func hearingControls() []ruleControl {
	return []ruleControl{
		{"M3", "a message that one of two rules misses", set("rul_if", "when", "")},
		{"M3", "a rule that acts on a try", func(g *ruleLog) {
			g.put("try", "run.created", "run_try", attemptOf("run_try", 25, 0).with(fields{"function": functionRef, "running_user": "admin", "try": true}))
			g.put("try claimed", "run.claimed", "run_try", claimOf("run_try", 25, 1))
			g.put("try failed", "run.failed", "run_try", attemptOf("run_try", 25, 1))
			g.react("heard", "try failed", fields{"rule": "rul_alarm", "did": didFail})
		}},
		{"M3", "an event that a rule misses", func(g *ruleLog) { g.drop("counted", "count") }},
		{"M3", "a failure of a rule that another one misses", func(g *ruleLog) { g.drop("watched") }},
		{"M3", "more missed events than failures", func(g *ruleLog) {
			g.drop("counted", "count")
			g.moveAfter(g.named["sci_z failed"], g.named["sci_w failed"]).sameCommit = true
		}},
		{"M3", "a reaction in the commit after its event", func(g *ruleLog) { g.named["counted"].sameCommit = false }},
		{"M3", "a new rule that does not read a trigger", func(g *ruleLog) { g.drop("read", "was read", "sci_g", "given up") }},
		{"M3", "a rule that reads a trigger and does nothing", func(g *ruleLog) { g.drop("was read", "sci_g", "given up") }},
		{"M3", "an event that counts twice", func(g *ruleLog) {
			g.moveAfter(g.react("twice", "sci_z failed", g.effect("counted", 0)), g.named["count"])
			g.moveAfter(g.then("count again", "item.updated", "sci_f", fields{"count": 3}), g.named["twice"])
		}},
		{"M3", "two effects of a rule for one message", func(g *ruleLog) {
			g.named["late"].data["effects"] = []fields{g.effect("late", 0), g.effect("late", 0)}
		}},
		{"M3", "an id of a sender that counts twice", set("second", "id", "first")},
		{"M3", "a message whose id has outlasted a cut", func(g *ruleLog) {
			g.moveAfter(g.put("kept", "history.restated", "msg_second", fields{"kind": "message", "key": "msg_second", "state": 1}), g.named["rul_if"])
		}},
		{"M3", "a message with a subject of Belfry and no event", set("counted", "event", "")},
		{"L2", "a message with two events", func(g *ruleLog) { g.named["bad"].id = "msg_late" }},
		{"L2", "a request that sends its message twice", func(g *ruleLog) {
			for _, name := range []string{"late", "bad"} {
				g.named[name].envelope["cause"], g.named[name].envelope["causedigest"] = "~1", "d"
			}
		}},
	}
}

func circleControls() []ruleControl {
	reactTo := func(name string) func(*ruleLog) {
		return func(g *ruleLog) {
			g.moveAfter(g.react("circle", name, fields{"rule": "rul_alarm", "did": didFail}), g.named[name])
		}
	}
	return []ruleControl{
		{"M4", "a rule that acts on its own item", reactTo("sci_e failed")},
		{"M4", "a rule that acts on an item that its item has scheduled", reactTo("scheduled failed")},
		{"M4", "a rule that acts on the repetition of its item", reactTo("repeated failed")},
		{"M4", "an item that does not name its rule in led_by", set("sci_e", "led_by", nil)},
		{"M4", "a scheduled item that forgets led_by", set("scheduled", "led_by", nil)},
		{"M4", "a repetition that forgets led_by", set("repeated", "led_by", nil)},
		{"M4", "an item that names a rule that did not lead to it", set("sci_x", "led_by", []string{"rul_alarm"})},
	}
}
