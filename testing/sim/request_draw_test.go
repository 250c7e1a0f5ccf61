package sim

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// body is a request as JSON.
type body = map[string]any

// waits is how long some requests wait for their run to end.
const waits = "2s"

// drawer draws random requests of all verbs. They use few names and known ids, so that many of them concern the same
// record.
type drawer struct {
	random *random
	verbs  []string
	known  map[string][]string // ids of records by entity; some may be deleted
}

func newDrawer(rng *random) *drawer {
	d := &drawer{random: rng, known: map[string][]string{}}
	for entity, verbs := range api.Verbs() {
		if entity == string(eventlog.EntityHistory) {
			continue // the callers compare answers with the whole past; the worlds of TestSeeds cut history
		}
		for _, verb := range verbs {
			d.verbs = append(d.verbs, entity+"."+verb)
		}
	}
	slices.Sort(d.verbs)
	return d
}

// remember records an id from an answer.
func (d *drawer) remember(entity, id string) {
	if id != "" && !slices.Contains(d.known[entity], id) {
		d.known[entity] = append(d.known[entity], id)
	}
}

// id returns the id of a record. Now and then the record is of another kind or does not exist.
func (d *drawer) id(entity string) string {
	if d.random.oneIn(20) {
		entity = pick(d.random, []string{"item", "run", "trigger", "function", "user", "automation", "rule", "limit", "calendar"})
	}
	if len(d.known[entity]) == 0 || d.random.oneIn(30) {
		return pick(d.random, []string{"", "sci_0000000000000001", "run_0000000000000001", "nobody", "hello", "sts_x", "\x00", "é€𝄞"})
	}
	return pick(d.random, d.known[entity])
}

// makesRun reports whether a verb starts a run, and can wait for its end.
func makesRun(verb string) bool {
	return strings.HasSuffix(verb, ".run") || verb == "run.retry" || verb == "function.run_draft"
}

func (d *drawer) name(prefix string) string { return fmt.Sprint(prefix, d.random.number(12)) }

func (d *drawer) data() body {
	return body{"n": d.random.number(3), "text": pick(d.random, []string{"", "x", "é€𝄞", strings.Repeat("long ", 200)})}
}

// function returns the name of a function. One in three has steps.
func (d *drawer) function() string {
	return pick(d.random, []string{calledFunction, calledFunction, lastingFunction})
}

// steps returns those of an automation. Some cannot begin, since the data lacks what they need.
func (d *drawer) steps() (steps []any) {
	for n := range 1 + d.random.number(3) {
		step := pick(d.random, []body{
			{"function": d.function()}, {"function": calledFunction, "each": "[1, 2]"}, {"automation": flowAutomation}, {"function": calledFunction, "when": "data.n == 1"},
			{"wait": body{"for": "5s"}}, {"wait": body{"until": "{{ data.due }}"}}, {"wait": body{"signal": []any{"yes", "no"}}},
		})
		step["name"], step["continue_on_error"] = stepName(n+1), d.random.oneIn(2)
		steps = append(steps, step)
	}
	return steps
}

// lastRun returns the id of one of the newest runs, which may still be open.
func (d *drawer) lastRun() string {
	if runs := d.known["run"]; len(runs) > 0 && !d.random.oneIn(4) {
		return pick(d.random, runs[max(0, len(runs)-3):])
	}
	return d.id(pick(d.random, []string{"run", "item"}))
}

// ofSteps returns a request of a verb that concerns steps; nil for other verbs.
func (d *drawer) ofSteps(verb string) body {
	switch verb {
	case "automation.create":
		return d.create("automation", body{"name": d.name("automation"), "steps": d.steps()})
	case "automation.update":
		return body{"id": d.id("automation"), "name": d.name("automation"), "steps": d.steps()}
	case "run.signal":
		return body{"id": d.lastRun(), "name": drawSignal(d.random), "data": d.data()}
	case "run.skip":
		return body{"id": d.lastRun(), "step": pick(d.random, []string{"", "", stepName(1)})}
	}
	return nil
}

func (d *drawer) item() body {
	at := time.Now().Add(pick(d.random, []time.Duration{-time.Hour, 0, time.Second, time.Minute, time.Hour}))
	in := body{"name": d.name("item"), "run_date_time": at.UTC().Format(time.RFC3339Nano), "function": d.function(), "data": d.data()}
	if d.random.oneIn(4) {
		in["priority"] = d.random.number(9) - 4
	}
	if d.random.oneIn(4) {
		in["start_within"] = pick(d.random, []string{"1s", "1h"})
	}
	if d.random.oneIn(6) {
		in["id"] = fmt.Sprintf("%s%016d", eventlog.PrefixItem, d.random.number(6))
	}
	if d.random.oneIn(5) {
		delete(in, "run_date_time")
		in["after"] = pick(d.random, []string{"0s", "1m", "1d"})
	}
	if d.random.oneIn(6) {
		in["key"], in["again"] = drawKey(d.random), "follow"
		return in
	}
	return d.keyed(in)
}

// keyed gives a key to one new item or run in two.
func (d *drawer) keyed(in body) body {
	if d.random.oneIn(2) {
		in["key"], in["again"] = drawKey(d.random), pick(d.random, []string{"refuse", "keep", "replace"})
	}
	return in
}

func (d *drawer) message() body {
	lead := d.random.number(4)
	in := body{"subject": pick(d.random, []string{"lead.created", "lead.created", "lead.closed", "other"}), "data": body{"id": lead}}
	if d.random.oneIn(3) {
		in["id"] = fmt.Sprint("delivery-", lead)
	}
	return in
}

// rule returns a rule. One on events has a key and a limit: else rules that match each other make very many items.
func (d *drawer) rule() body {
	in := body{
		"name": d.name("rule"), "function": "hello", "subject": "lead.*", "key": "lead/{{ event.id }}", "active": !d.random.oneIn(6),
		"after": pick(d.random, []string{"0s", "5s", "1h"}), "again": pick(d.random, []string{"replace", "keep", "add"}),
		"when": pick(d.random, []string{"", "", "event.id != 1"}), "cancel_on": []any{body{"subject": "lead.closed"}},
		"one_at_a_time": d.random.oneIn(3), "start_within": pick(d.random, []string{"0s", "0s", "1s"}),
	}
	if d.random.oneIn(2) {
		in["subject"] = pick(d.random, []string{"belfry.feed.*.*.failed", "belfry.feed.*.*.created", "belfry.feed.item.*.canceled", "belfry.feed.function.>"})
		in["key"], in["again"], in["at_most_every"] = d.name("alarm"), pick(d.random, []string{"replace", "keep"}), "1m"
	}
	return in
}

// ofRules returns a request of a verb that only messages, hooks or rules have; nil for other verbs.
func (d *drawer) ofRules(verb string) body {
	switch verb {
	case "message.send":
		return d.message()
	case "message.send_many":
		return body{"messages": []any{d.message(), d.message(), pick(d.random, []body{d.message(), {"data": 1}})}}
	case "hook.create":
		return d.create("hook", body{"name": d.name("hook"), "subject": "lead", "subject_from": "body.type"})
	case "rule.create":
		return d.create("rule", d.rule())
	case "rule.update":
		in := d.rule()
		in["id"] = d.id("rule")
		return in
	case "rule.pause":
		return body{"id": d.id("rule"), "keep_messages": d.random.oneIn(2)}
	case "rule.test":
		return pick(d.random, []body{{"id": d.id("rule"), "event": body{"id": 1}}, {"id": d.id("rule"), "run": d.id("run")}, d.rule()})
	}
	return nil
}

// byKey lets one request in three name its item, run or schedule by a key, and one list or bulk change in three select by key.
func (d *drawer) byKey(verb string, in body) body {
	entity, action, _ := strings.Cut(verb, ".")
	switch {
	case action == "run" && entity != "trigger":
		return d.keyed(in)
	case verb == "trigger.create" && in["id"] == nil:
		return d.keyed(in)
	case entity != "item" && entity != "run" && entity != "trigger", !d.random.oneIn(3):
	case slices.Contains([]string{"list", "count", "cancel_many", "update_many", "retry_many"}, action):
		in["key"] = pick(d.random, []string{drawKey(d.random), "lead/*"})
	case in["id"] != nil && action != "create" && action != "family":
		delete(in, "id")
		in["key"] = drawKey(d.random)
	}
	return in
}

func (d *drawer) trigger() body {
	in := body{
		"name": d.name("trigger"), "function": d.function(), "data": d.data(), "active": !d.random.oneIn(4),
		"cron_schedule": pick(d.random, []string{"* * * * *", "*/20 * * * * *", "@every 7s", "@every 2930d", "0 0 29 2 *", "0 0 L * *", "@yearly"}),
		"overlap":       pick(d.random, []string{"skip", "allow", "queue"}), "catch_up": pick(d.random, []string{"latest", "all", "none"}),
		"time_zone": pick(d.random, []string{"UTC", "", "Europe/Berlin", "Antarctica/Troll", "Pacific/Chatham"}),
	}
	if d.random.oneIn(3) {
		in["priority"], in["start_within"] = d.random.number(3), pick(d.random, []string{"1s", "1h"})
	}
	if len(d.known["calendar"]) > 0 && d.random.oneIn(3) {
		in["calendar"], in["on_closed"] = d.id("calendar"), pick(d.random, []string{"skip", "next", "previous"})
	}
	return in
}

// create returns the fields of a new record. Now and then it has the id of a former one, which may be deleted.
func (d *drawer) create(entity string, in body) body {
	if len(d.known[entity]) > 0 && d.random.oneIn(3) {
		in["id"] = pick(d.random, d.known[entity])
	}
	return in
}

// draw returns a request that is valid if the records in it exist.
func (d *drawer) draw() (verb string, in body) {
	verb = pick(d.random, d.verbs)
	entity, action, _ := strings.Cut(verb, ".")
	if in = d.ofRules(verb); in == nil {
		in = d.ofSteps(verb)
	}
	if in == nil {
		in = d.ofLimits(verb)
	}
	if in == nil {
		in = d.ofCalendars(verb)
	}
	switch {
	case in != nil:
	case verb == "project.deploy":
		in = d.deploy()
	case verb == "function.create":
		in = d.create(entity, body{"name": d.name("function"), "code": "pass"})
	case verb == "user.create":
		in = body{"id": d.name("user"), "name": d.name("name"), "team": d.name("team")}
	case verb == "user.set_role":
		in = body{"id": d.id("user"), "role": pick(d.random, []string{"none", "viewer", "sender", "auditor", "operator", "editor", "maintainer"})}
	case verb == "user.token_create":
		in = pick(d.random, []body{{}, {"functions": []string{"shop.*"}}, {"project": "shop", "also": []string{"trigger.*"}}})
	case verb == "user.token_delete":
		in = body{"id": d.id("user"), "token": d.id("user")} // the ids of tokens are remembered with those of users
	case verb == "trigger.create":
		in = d.create(entity, d.trigger())
	case verb == "item.create":
		in = d.item()
	case verb == "item.create_many":
		var items []any
		for range 1 + d.random.number(5) {
			items = append(items, d.item())
		}
		if d.random.oneIn(3) {
			items = append(items, body{"name": "lacks all else"})
		}
		in = body{"items": items}
	case verb == "item.cancel_many", verb == "item.update_many":
		in = pick(d.random, []body{{"name": d.name("item")}, {"name": "ITEM1"}, {"function": "hello"}, {"status": "Queued"}, {"due_before": time.Now().Add(time.Minute).UTC().Format(time.RFC3339)}, {}})
		if d.random.oneIn(3) {
			in["dry_run"] = true
		}
		if verb == "item.update_many" {
			in["set"] = pick(d.random, []body{{"by": "1h"}, {"by": "-90s"}, {"run_date_time": time.Now().Add(time.Hour).UTC().Format(time.RFC3339)}})
		}
	case verb == "run.cancel_many":
		in = pick(d.random, []body{{"name": d.name("item")}, {"waiting": true}, {"function": "hello", "dry_run": true}, {"status": "Failed"}, {}})
	case verb == "run.retry_many":
		in = pick(d.random, []body{{"status": "Failed"}, {"status": "Canceled"}, {"function": "hello"}, {"ids": []any{d.id("run")}}, {"unresolved": true}, {}})
		if d.random.oneIn(3) {
			in["dry_run"] = true
		}
	case verb == "item.update":
		in = body{"id": d.id("item"), "priority": d.random.number(9), "data": d.data()}
	case verb == "trigger.preview":
		in = body{"cron_schedule": d.trigger()["cron_schedule"], "count": 1 + d.random.number(9)}
	case verb == "audit.at":
		in = body{"id": d.id(pick(d.random, []string{"item", "trigger"})), "seq": 1 + d.random.number(200)}
	case action == "search":
		in = body{"text": d.name("item")}
	case action == "count":
		in = body{"name": d.name(entity)}
	case verb == "run.timeline":
		in = body{"rows": 1 + d.random.number(9)}
	case verb == "item.upload":
		in = body{"function": "hello"}
	case verb == "run.read_file":
		in = body{"file": "fil_1_00000000000000000000000000000000"}
	case verb == "run.recent":
		in = body{"triggers": []any{d.id("trigger")}}
	case verb == "function.health", verb == "run.queues", verb == "run.queue_history":
		in = body{}
	case verb == "run.family":
		in = body{"id": d.id("run")}
	case verb == "run.stats":
		in = pick(d.random, []body{{}, {"function": "hello"}, {"trigger": d.id("trigger")}, {"since": time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)}})
	case action == "list" && entity != "secret" && entity != "variable" && entity != "project", verb == "run.failures", verb == "audit.events":
		in = body{"limit": 1 + d.random.number(30)}
	case action == "update":
		in = body{"id": d.id(entity), "name": d.name(entity)}
	case verb == "function.run_draft":
		in = body{"id": d.id(entity), "code": "pass"}
	case makesRun(verb):
		if in = (body{"id": d.id(entity)}); d.random.oneIn(3) {
			in["wait"] = waits
		}
		if verb == "run.retry" && d.random.oneIn(3) {
			in["data"] = d.data()
		}
		if verb == "run.retry" && d.random.oneIn(2) {
			in["keep_steps"] = true
		}
		if verb == "run.retry" && !d.random.oneIn(4) {
			in["repeat"] = true
		}
		if verb != "run.retry" && entity != "trigger" && d.random.oneIn(2) {
			in["id"] = map[string]string{"function": lastingFunction, "automation": flowAutomation}[entity]
		}
	case verb == "cluster.record_backup":
		in = body{"seq": 1 + d.random.number(200), "bytes": 4096}
	case verb == "cluster.resume":
		in = body{"overdue": pick(d.random, []string{"run", "skip"})}
	case verb == "audit.verify", !hasID(verb):
		in = body{}
	default:
		in = body{"id": d.id(entity)}
	}
	return verb, d.byKey(verb, in)
}

// hasID reports whether the request of an operation has the field id.
func hasID(operation string) bool {
	_, found := api.OperationOf(operation).Request.FieldByName("ID")
	return found
}

// mutate changes one value in a request, at any depth.
func (d *drawer) mutate(in body) body {
	out := maps.Clone(in)
	if len(out) == 0 || d.random.oneIn(8) {
		out[pick(d.random, []string{"id", "name", "if_revision", "reason", "wait", "status", "cursor", "what?"})] = d.oddValue()
		return out
	}
	field := pick(d.random, slices.Sorted(maps.Keys(out)))
	inner, nested := out[field].(body)
	switch {
	case nested && d.random.oneIn(2):
		out[field] = d.mutate(inner)
	case d.random.oneIn(4):
		delete(out, field)
	default:
		out[field] = d.oddValue()
	}
	return out
}

// oddValue returns an unusual value, which most fields refuse.
func (d *drawer) oddValue() any {
	return pick(d.random, []any{
		nil, true, 0, -1, 1 << 40, 1e300, 0.5, "", " ", "\x00", "null", "-1s", "9999999h", "@every 1ns", "9999-12-31T23:59:59Z", "0000-01-01T00:00:00Z",
		"2026-02-30T00:00:00Z", strings.Repeat("x", 300), []any{}, []any{nil}, body{}, body{"id": nil}, body{"id": "hello"}, "run_", "sci_", "*", "../..",
	})
}

// write encodes a request as JSON, with its fields in random order. One request in 100 is cut off.
func (d *drawer) write(in body) []byte {
	var parts []string
	for _, field := range slices.Sorted(maps.Keys(in)) {
		name, _ := json.Marshal(field)
		value, err := json.Marshal(in[field], json.Deterministic(true))
		if err != nil {
			value = []byte("null")
		}
		parts = append(parts, string(name)+":"+string(value))
	}
	for n := range parts {
		m := d.random.number(n + 1)
		parts[n], parts[m] = parts[m], parts[n]
	}
	text := "{" + strings.Join(parts, pick(d.random, []string{",", " , "})) + "}"
	if d.random.oneIn(100) {
		text = text[:d.random.number(len(text))]
	}
	return []byte(text)
}
