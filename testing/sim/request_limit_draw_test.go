package sim

import "time"

// fromNow returns a time as requests give it.
func fromNow(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }

// limit returns a limit with some of the bounds. null removes the others in an update.
func (d *drawer) limit() body {
	in := body{
		"name": d.name("limit"), "functions": []any{pick(d.random, []string{d.function(), d.id("function")})},
		"concurrency": pick(d.random, []any{nil, 1, 3}), "rate": pick(d.random, []any{nil, "5/s", "100/1m"}),
	}
	if in["burst"] = 0; in["rate"] != nil {
		in["burst"] = d.random.number(3)
	}
	if d.random.oneIn(2) {
		in["group_by"] = pick(d.random, []string{"data.n", "data.text", "user.id"})
		in["group_concurrency"], in["group_rate"] = pick(d.random, []any{nil, 1}), pick(d.random, []any{nil, "2/1s"})
	}
	return in
}

// ofLimits returns a request of a verb that changes a limit; nil for other verbs.
func (d *drawer) ofLimits(verb string) (in body) {
	switch verb {
	case "limit.create":
		return d.create("limit", d.limit())
	case "limit.update":
		in = d.limit()
	case "limit.pause":
		in = pick(d.random, []body{{"until": fromNow(20 * time.Second)}, {"group": "1", "until": fromNow(time.Minute)}, {"group": "", "reason": "r"}, {}})
	case "limit.resume":
		in = pick(d.random, []body{{}, {}, {"group": "1"}, {"group": ""}})
	default:
		return nil
	}
	in["id"] = d.id("limit")
	return in
}

// ofCalendars returns a request of a verb that concerns calendars, backfills, timed pauses or many schedules; nil for other verbs.
func (d *drawer) ofCalendars(verb string) (in body) {
	switch verb {
	case "calendar.create", "calendar.update":
		day := time.Now().UTC().AddDate(0, 0, d.random.number(3)-1).Format(time.DateOnly)
		in = body{"name": d.name("calendar"), "closed": pick(d.random, [][]any{{}, {"sat", "sun"}, {"mon"}}), "dates": []any{day}}
		if verb == "calendar.create" {
			return d.create("calendar", in)
		}
		in["id"] = d.id("calendar")
	case "trigger.backfill":
		in = pick(d.random, []body{{"from": fromNow(-2 * time.Minute)}, {"from": fromNow(-time.Hour), "dry_run": true}, {"cancel": true}})
		in["id"] = d.id("trigger")
		in["missing"] = in["cancel"] == nil && d.random.oneIn(2)
	case "trigger.settle":
		in = pick(d.random, []body{{"reason": "by hand"}, {"run": d.id("run")}, {"undo": true}})
		in["id"] = d.id("trigger")
		in["time"] = time.Now().UTC().Truncate(time.Minute).Format(time.RFC3339)
	case "trigger.pause_many", "trigger.resume_many", "trigger.delete_many":
		in = pick(d.random, []body{{"key": "lead/*"}, {"key": drawKey(d.random)}, {"where": body{"n": 1}}, {"function": "hello", "dry_run": true}, {}})
	case "trigger.ledger":
		in = body{"id": d.id("trigger"), "from": fromNow(-time.Hour)}
	case "trigger.pause":
		in = pick(d.random, []body{{}, {"until": fromNow(30 * time.Second)}})
		in["id"] = d.id("trigger")
	}
	return in
}
