package check

import (
	"strings"
	"testing"
)

// ruleLog adds rules, messages and their items to a valid log. Controls find its entries by their names.
type ruleLog struct {
	*validLog
	named map[string]*entry
	now   float64
}

// put adds an entry in a commit of its own.
func (g *ruleLog) put(name, kind, id string, data fields) *entry {
	e := g.add("A", kind, id, g.now, data)
	e.envelope["id"], g.named[name] = name, e
	return e
}

// then adds an entry to the last commit.
func (g *ruleLog) then(name, kind, id string, data fields) *entry {
	e := g.put(name, kind, id, data)
	e.sameCommit = true
	return e
}

func (g *ruleLog) rule(id string, spec fields) {
	g.put(id, "rule.created", id, fields{"name": id, "function": functionRef, "again": "replace", "active": true}.with(spec)).envelope["actor"] = "admin"
}

// send adds the message of a caller.
func (g *ruleLog) send(name, subject string, effects ...fields) {
	g.put(name, "message.sent", "msg_"+name, fields{"subject": subject, "id": name, "effects": effects}).envelope["actor"] = "bob"
}

// react adds the message that stands for an entry of the last commit.
func (g *ruleLog) react(name, to string, effects ...fields) *entry {
	entity, verb, _ := strings.Cut(g.named[to].kind, ".")
	return g.then(name, "message.sent", "msg_"+name, fields{"subject": feedSubject(entity, g.named[to].id, verb), "event": to, "effects": effects})
}

func did(rule, what, item, key string, due float64) fields {
	return fields{"rule": rule, "did": what, "item": item, "key": key, "run_date_time": iso(due)}
}

// made adds the item of an effect.
func (g *ruleLog) made(effect fields, ledBy ...string) {
	id := effect["item"].(string)
	g.then(id, "item.created", id, fields{
		"name": effect["rule"], "rule": effect["rule"], "key": effect["key"], "run_date_time": effect["run_date_time"],
		"function": functionRef, "running_user": "admin", "count": 1, "led_by": append(ledBy, effect["rule"].(string)),
	})
}

func runOfItem(id string) string { return strings.Replace(id, "sci_", "run_", 1) }

// attempt adds an event of an item's first attempt.
func (g *ruleLog) attempt(verb, id string) {
	g.put(id+" "+verb, "item."+verb, id, fields{"run": runOfItem(id), "attempt": 1, "executor": "x1"})
}

func (g *ruleLog) effect(message string, n int) fields {
	return g.named[message].data["effects"].([]fields)[n]
}

func (g *ruleLog) drop(names ...string) {
	for _, name := range names {
		g.remove(g.named[name])
	}
}

// addRules adds all that rules do, after the other entries.
func (g *validLog) addRules() *ruleLog {
	r := &ruleLog{validLog: g, named: map[string]*entry{}, now: 20}
	r.addLeads()
	r.addAlarms()
	r.addReading()
	r.addResends()
	r.addSignals()
	r.addHolds()
	return r
}

// addLeads adds a rule that replaces and cancels its items, and keys of callers.
func (g *ruleLog) addLeads() {
	const rule = "rul_lead"
	g.rule(rule, fields{"subject": "lead.*", "key": "{{ event.id }}", "after": "10s", "cancel_on": []fields{{"subject": "lead.closed"}}})
	g.rule("rul_if", fields{"subject": []string{">"}, "when": "false"})
	g.send("first", "lead.created", did(rule, didCreate, "sci_a", "1", 30))
	g.made(g.effect("first", 0))
	g.send("second", "lead.created", did(rule, didReplace, "sci_a", "1", 30), did(rule, didCreate, "sci_b", "1", 30))
	g.then("replaced", "item.canceled", "sci_a", fields{})
	g.made(g.effect("second", 1))
	g.send("closed", "lead.closed", did(rule, didCancel, "sci_b", "1", 30))
	g.then("canceled", "item.canceled", "sci_b", fields{})
	g.send("early", "lead.closed", fields{"rule": rule, "did": didRemember, "key": "2"})
	g.put("hook", "hook.created", "hok_1", fields{"name": "crm", "subject": "lead", "headers": "X-Shop, X-Time"})
	g.send("late", "lead.created", fields{"rule": rule, "did": didWithhold, "key": "2"})
	g.named["late"].data["hook"] = "hok_1"
	g.named["late"].data["delivery"] = fields{"headers": fields{"x-shop": "a"}}
	g.put("hook deleted", "hook.deleted", "hok_1", fields{"name": "crm"})
	g.send("bad", "lead.created", fields{"rule": rule, "did": didFail})

	g.put("own key", "item.created", "sci_own", fields{"name": "i", "key": "1", "run_date_time": iso(30), "function": functionRef}).envelope["actor"] = "bob"
	g.put("merged", "item.merged", "sci_own", fields{"id": "sci_other"})
	g.put("own key freed", "item.canceled", "sci_own", fields{}).envelope["actor"] = "bob"

	g.put("renamed", "rule.updated", rule, fields{"name": "new", "after": "0s", "running_user": "bob"})
	g.put("keeps", "rule.paused", rule, fields{"keep_messages": true})
	g.send("third", "lead.created", did(rule, didCreate, "sci_c", "1", 20))
	g.made(g.effect("third", 0))
	g.named["sci_c"].data["name"], g.named["sci_c"].data["running_user"] = "new", "bob"
	g.put("paused", "rule.paused", rule, fields{})
	g.put("resumed", "rule.resumed", rule, fields{})
	g.attempt("claimed", "sci_c")
	g.send("closed in time", "lead.closed", did(rule, didStop, "sci_c", "1", 20))
	g.then("stopping", "item.cancel_requested", "sci_c", fields{})
	g.send("fourth", "lead.created", did(rule, didCreate, "sci_d", "1~2", 20))
	g.made(g.effect("fourth", 0))
	g.named["sci_d"].data["name"], g.named["sci_d"].data["running_user"] = "new", "bob"
	next := scheduledID("run_c", noonPlus(20), "next")
	g.put("successor", "item.created", next, fields{
		"name": "next", "key": "1~3", "run_date_time": iso(99), "function": functionRef, "running_user": "bob", "scheduled_by": "run_c", "led_by": []string{rule},
	}).envelope["actor"] = "bob"
	g.then("successor canceled", "item.canceled", next, fields{})
	g.attempt("failed", "sci_c")
	g.put("deleted", "rule.deleted", rule, fields{})
	g.then("deleted item", "item.canceled", "sci_d", fields{}).envelope["actor"] = "admin"
}

// addAlarms adds a rule on failures, whose own item fails, too. So do an item that this schedules, and its repetition.
func (g *ruleLog) addAlarms() {
	const rule = "rul_alarm"
	fail := func(id string) {
		g.put(id, "item.created", id, fields{"name": "i", "run_date_time": iso(20), "function": functionRef}).envelope["actor"] = "bob"
		g.attempt("claimed", id)
		g.attempt("failed", id)
	}
	g.rule(rule, fields{"subject": "belfry.feed.*.*.failed", "key": "alarm", "again": "keep", "at_most_every": "5s"})
	fail("sci_x")
	g.react("alarm", "sci_x failed", did(rule, didCreate, "sci_e", "alarm", 20))
	g.made(g.effect("alarm", 0))
	g.attempt("claimed", "sci_e")
	next := scheduledID("run_e", noonPlus(20), "next")
	g.put("scheduled", "item.created", next, fields{
		"name": "next", "run_date_time": iso(20), "function": functionRef, "scheduled_by": "run_e", "led_by": []string{rule},
	}).envelope["actor"] = "admin"
	g.attempt("failed", "sci_e")
	g.attempt("claimed", next)
	g.attempt("failed", next)
	g.named["scheduled failed"] = g.named[next+" failed"]
	g.named["scheduled failed"].envelope["id"] = "scheduled failed"
	g.put("repeated", "run.created", "run_again", attemptOf("run_again", 20, 0).with(fields{
		"function": functionRef, "running_user": "admin", "retry_of": "run_e", "rule": rule, "led_by": []string{rule},
	}))
	g.put("repeated claimed", "run.claimed", "run_again", claimOf("run_again", 20, 1))
	g.put("repeated failed", "run.failed", "run_again", attemptOf("run_again", 20, 1))

	fail("sci_y")
	g.react("next alarm", "sci_y failed", did(rule, didCreate, "sci_f", "alarm", 25))
	g.made(g.effect("next alarm", 0))
	fail("sci_z")
	g.react("counted", "sci_z failed", did(rule, didKeep, "sci_f", "alarm", 25))
	g.then("count", "item.updated", "sci_f", fields{"count": 2})
	fail("sci_w")
	g.react("no room", "sci_w failed", fields{"rule": rule, "did": didFail, "times": 1})
	g.now = 25
	g.attempt("claimed", "sci_f")
	g.attempt("failed", "sci_f")
}

// addReading adds a rule that reads a trigger.
func (g *ruleLog) addReading() {
	const rule = "rul_read"
	g.put("trigger", "trigger.created", "sts_2", fields{"name": "t", "cron_schedule": "0 0 1 1 *", "function": functionRef, "active": false})
	g.rule(rule, fields{"subject": "belfry.feed.trigger.>"})
	g.then("read", "rule.read", rule, fields{"triggers": []string{"sts_2"}})
	g.then("was read", "message.sent", "msg_read", fields{
		"subject": "belfry.feed.trigger.sts_2.created", "event": "read", "effects": []fields{did(rule, didCreate, "sci_g", "", 25)},
	})
	g.made(g.effect("was read", 0))
	g.put("given up", "item.canceled", "sci_g", fields{}).envelope["actor"] = "bob"
}

// addHolds adds a rule whose cancels hold for different times, and one that hears of its failure.
func (g *ruleLog) addHolds() {
	const rule = "rul_down"
	missed := func(did, key string, more fields) fields {
		return fields{"rule": rule, "did": did, "key": key}.with(more)
	}
	g.rule(rule, fields{"subject": "down", "key": "{{ event.id }}", "cancel_on": []fields{{"subject": "up", "holds": "5s"}, {"subject": "gone", "holds": "0s"}}})
	g.send("held", "up", missed(didRemember, "x", fields{"until": iso(30)}))
	g.send("not held", "gone", missed(didNothing, "y", nil))
	g.send("down", "down", did(rule, didCreate, "sci_h", "y", 25))
	g.made(g.effect("down", 0))
	g.attempt("claimed", "sci_h")
	g.attempt("failed", "sci_h")
	g.react("its alarm", "sci_h failed", fields{"rule": "rul_alarm", "did": didFail})
	g.send("answer", "up", missed(didNothing, "y", fields{"item": "sci_h"}))
	g.send("too late", "down", missed(didWithhold, "x", nil))
	g.rule("rul_watch", fields{"subject": "belfry.feed.rule.*.failed"})
	g.send("broken", "down", fields{"rule": rule, "did": didFail})
	g.then("watched", "message.sent", "msg_watched", fields{
		"subject": "belfry.feed.rule.rul_down.failed", "event": "broken", "effects": []fields{{"rule": "rul_watch", "did": didFail}},
	})
}

func TestNoViolationInAValidLogWithRules(t *testing.T) {
	for name, change := range map[string]func(*ruleLog){
		"without changes": func(*ruleLog) {},
		"a caller moves an item before the end of at_most_every": func(g *ruleLog) {
			g.moveAfter(g.put("moved", "item.updated", "sci_f", fields{"run_date_time": iso(21)}), g.named["no room"])
			g.named["sci_f claimed"].at = 21
		},
		"a cancel_on with a condition may take the message": func(g *ruleLog) {
			g.named["rul_if"].data = g.named["rul_if"].data.with(fields{"when": "", "cancel_on": []fields{{"subject": ">", "when": "true"}}})
		},
		"an earlier release leaves the successor of a stopped run to its user": func(g *ruleLog) {
			g.named["successor canceled"].sameCommit, g.named["successor canceled"].envelope["actor"] = false, "bob"
		},
		"a create replaces the item of a key": func(g *ruleLog) {
			item := fields{"name": "i", "key": "k", "run_date_time": iso(30), "function": functionRef}
			g.put("old", "item.created", "sci_old", item)
			for _, e := range []*entry{g.put("old ends", "item.canceled", "sci_old", fields{}), g.then("new", "item.created", "sci_new", item)} {
				e.envelope["actor"], e.envelope["cause"], e.envelope["causedigest"] = "bob", "~1", "d"
			}
			g.put("new ends", "item.canceled", "sci_new", fields{}).envelope["actor"] = "bob"
		},
	} {
		g := newValidLog().addRules()
		change(g)
		if v := g.judge(); v.Outcome() != Clean {
			t.Errorf("%s: the outcome is %v, want %v: %v\n%v", name, v.Outcome(), Clean, v.Violations, v.First(3))
		}
	}
}

func TestPatternsOfSubjects(t *testing.T) {
	for _, c := range []struct {
		pattern, subject string
		want             bool
	}{
		{"a.b", "a.b", true}, {"a.b", "a.c", false}, {"a.*", "a.b", true}, {"a.*", "a.b.c", false}, {"a.*", "a", false},
		{"a.>", "a.b.c", true}, {"a.>", "a", false}, {">", "a", true}, {">", "belfry", true},
		{">", "belfry.feed.run.run_1.failed", false}, {"*.feed.>", "belfry.feed.run.run_1.failed", false}, {"belfry.>", "belfry.feed.run.run_1.failed", true},
	} {
		if got := patternsOf(Subjects{c.pattern}).match(words(c.subject)); got != c.want {
			t.Errorf("%s matches %s: %t, want %t", c.pattern, c.subject, got, c.want)
		}
	}
}
