package check

import "testing"

// addLimits adds a limit, items that use all its bounds, a pause, a snooze, an expiry, and a rule with one_at_a_time.
func (g *validLog) addLimits() *ruleLog {
	r := &ruleLog{validLog: g, named: map[string]*entry{}, now: 20}
	r.put("limit", "limit.created", "lim_1", fields{
		"name": "api", "functions": []any{functionRef}, "concurrency": 2, "rate": "3/10s", "group_by": "data.shop", "group_concurrency": 1, "group_rate": "1/5s",
	})
	for _, id := range []string{"sci_a1", "sci_a2", "sci_b1", "sci_c1", "sci_d1"} {
		r.put(id, "item.created", id, fields{"run_date_time": iso(20), "function": functionRef, "data": fields{"shop": id[4:5]}, "start_within": "1m"})
	}
	at := func(now float64, verb, id string) *entry {
		r.now = now
		r.attempt(verb, id)
		e := r.named[id+" "+verb]
		e.data["limit"], e.data["group"] = "lim_1", id[4:5]
		return e
	}
	at(20, "claimed", "sci_a1")
	at(21, "claimed", "sci_b1")
	at(22, "failed", "sci_b1")
	at(24, "failed", "sci_a1")
	at(25, "claimed", "sci_a2")
	r.put("pause", "limit.paused", "lim_1", fields{"group": "c", "until": iso(30)})
	at(30, "claimed", "sci_c1")
	snoozed := at(31, "snoozed", "sci_c1")
	snoozed.data["holds"], snoozed.data["until"] = "lim_1", iso(40)
	at(32, "failed", "sci_a2")
	again := at(40, "claimed", "sci_c1")
	again.data["attempt"], again.envelope["id"], r.named["again"] = 2, "again", again
	at(41, "failed", "sci_c1").data["attempt"] = 2
	r.now = 80.001
	r.put("expiry", "item.canceled", "sci_d1", fields{"reason": "expired"})
	r.put("end", "limit.deleted", "lim_1", fields{"name": "api"})

	r.now = 90
	r.rule("rul_one", fields{"subject": "sync", "again": "add", "one_at_a_time": true, "start_within": "1m"})
	for _, effect := range []fields{did("rul_one", didCreate, "sci_k1", "k", 90), did("rul_one", didCreate, "sci_k2", "k~2", 90.001)} {
		id := effect["item"].(string)
		r.send("for "+id, "sync", effect)
		r.made(effect)
		r.named[id].data["start_within"] = "1m"
	}
	r.now = 91
	for _, id := range []string{"sci_k1", "sci_k2"} {
		r.attempt("claimed", id)
		r.attempt("failed", id)
	}

	r.addFollowers()
	return r
}

// addFollowers adds an item that runs, one that follows it, and one that replaces the second.
func (g *ruleLog) addFollowers() {
	follower := func(key string) fields {
		return fields{"run_date_time": iso(92), "function": functionRef, "key": key, "follows": true}
	}

	g.now = 92
	g.put("sci_w1", "item.created", "sci_w1", follower("f"))
	g.attempt("claimed", "sci_w1")
	g.put("sci_w2", "item.created", "sci_w2", follower("f~2"))
	g.put("sci_w2 replaced", "item.canceled", "sci_w2", fields{"reason": "replaced by sci_w3"}).envelope["actor"] = "admin"
	g.put("sci_w3", "item.created", "sci_w3", follower("f~3"))
	g.attempt("failed", "sci_w1")
	g.attempt("claimed", "sci_w3")
	g.attempt("failed", "sci_w3")
}

func TestNoViolationInAValidLogWithLimits(t *testing.T) {
	for _, x := range newValidLog().addLimits().judge().Violations {
		t.Error(x)
	}
}

// limitControls are errors of limits, pauses, snoozes, start_within and one_at_a_time.
func limitControls() (all []control) {
	for _, c := range []ruleControl{
		{"Q1", "a claim that names no limit", set("sci_a1 claimed", "limit", "")},
		{"Q1", "a claim in another group than that of its data", set("sci_b1 claimed", "group", "x")},
		{"Q1", "a claim whose group is an encrypted value", func(g *ruleLog) {
			g.named["sci_b1"].data["data"] = fields{"shop": "***[belfry:0::]"}
			g.named["sci_b1 claimed"].data["group"] = "***[belfry:0::]"
		}},
		{"Q1", "a function in two limits", func(g *ruleLog) {
			g.moveAfter(g.put("other", "limit.created", "lim_2", fields{"functions": []any{functionRef}}), g.named["expiry"])
			g.put("other end", "limit.deleted", "lim_2", fields{})
		}},
		{"Q2", "more open attempts than the concurrency", set("limit", "concurrency", 1)},
		{"Q2", "more open attempts in a group than its concurrency", func(g *ruleLog) { g.moveAfter(g.named["sci_a1 failed"], g.named["sci_a2 claimed"]) }},
		{"Q3", "more claims in a period than the rate", set("limit", "rate", "3/10.001s")},
		{"Q3", "more claims in a period than the rate of a group", set("limit", "group_rate", "1/5.001s")},
		{"Q3", "more claims than a rate of days and its burst", func(g *ruleLog) { g.named["limit"].data["rate"], g.named["limit"].data["burst"] = "3/1d", 1 }},
		{"Q4", "a claim during the pause of its group", set("pause", "until", iso(30.001))},
		{"Q4", "a claim during a pause without an end", func(g *ruleLog) { g.named["pause"].data = fields{} }},
		{"Q4", "a claim under a limit during the pause of its function", func(g *ruleLog) {
			g.now = 33
			g.moveAfter(g.put("stop", "function.paused", functionRef["id"].(string), fields{}), g.named["sci_a2 failed"])
			g.now = 81
			g.moveAfter(g.put("go", "function.resumed", functionRef["id"].(string), fields{}), g.named["end"])
		}},
		{"Q4", "a claim during the snooze of another run", func(g *ruleLog) {
			g.named["sci_a2 failed"].kind = "item.snoozed"
			g.named["sci_a2 failed"].data = g.named["sci_a2 failed"].data.with(fields{"holds": "lim_1", "until": iso(41), "group": nil})
			g.put("gone", "item.canceled", "sci_a2", fields{}).envelope["actor"] = "admin"
		}},
		{"Q4", "a claim during a snooze that the limit has taken over from its function", func(g *ruleLog) {
			g.named["sci_a2 failed"].kind = "item.snoozed"
			g.named["sci_a2 failed"].data = g.named["sci_a2 failed"].data.with(fields{"holds": functionRef["id"], "until": iso(41), "group": nil})
			g.put("gone", "item.canceled", "sci_a2", fields{}).envelope["actor"] = "admin"
			g.now = 33
			g.moveAfter(g.put("change", "limit.updated", "lim_1", fields{"functions": []any{functionRef}}), g.named["sci_a2 failed"])
		}},
		{"Q4", "a claim during the snooze of a function that was updated", func(g *ruleLog) {
			snoozed := g.named["sci_a2 failed"]
			snoozed.kind = "item.snoozed"
			snoozed.data = snoozed.data.with(fields{"holds": functionRef["id"], "holds_revision": 1, "until": iso(100), "group": nil})
			g.put("gone", "item.canceled", "sci_a2", fields{}).envelope["actor"] = "admin"
			g.now = 33
			g.moveAfter(g.put("change", "function.updated", functionRef["id"].(string), fields{"description": "d"}), snoozed)
		}},
		{"C3", "a claim before the end of the run's own snooze", func(g *ruleLog) {
			g.named["sci_c1 snoozed"].data["holds"], g.named["again"].at = "", 39.999
		}},
		{"R1", "an advanced retry of an item that has not begun", func(g *ruleLog) {
			g.now = 33
			g.moveAfter(g.put("advance", "item.retry_advanced", "sci_d1", fields{"retry_at": iso(33)}), g.named["sci_a2 failed"])
		}},
		{"Q5", "a first claim after start_within", set("sci_c1", "start_within", "9s")},
		{"Q5", "an expiry within start_within", func(g *ruleLog) { g.named["expiry"].at = 80 }},
		{"Q6", "two items of a key under way", func(g *ruleLog) { g.moveAfter(g.named["sci_k1 failed"], g.named["sci_k2 claimed"]) }},
		{"Q7", "a follower beside the running item", func(g *ruleLog) { g.moveAfter(g.named["sci_w1 failed"], g.named["sci_w3 claimed"]) }},
		{"Q7", "a follower that leaves the waiting item", func(g *ruleLog) { g.drop("sci_w2 replaced") }},
		{"M2", "an item without the start_within of its rule", set("sci_k1", "start_within", "2m")},
	} {
		all = append(all, control{c.property, c.name, func(g *validLog) { c.plant(g.addLimits()) }})
	}
	return all
}
