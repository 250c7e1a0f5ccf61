package compare

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// viewer is a user with the role of that name.
const viewer = "viewer"

// record is what further requests need of a record.
type record struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Key     string `json:"key"`
	Status  string `json:"status"`
	Created string `json:"created_date"`
	Due     string `json:"run_date_time"`
	Seq     uint64 `json:"seq"`
	Attempt int    `json:"attempt"`
	Steps   bool   `json:"has_steps"`
	RetryOf string `json:"retry_of"`
	Source  struct {
		Kind string `json:"kind"`
	} `json:"source"`
}

// reads makes the requests for one log.
type reads struct {
	*pair
	records map[string][]record // by entity, also the deleted ones
	last    uint64              // the last sequence of the simulated log
	until   string              // the events of each program's own start are later
}

// pagesMax bounds the pages of a long list: its limit grows instead.
const pagesMax = 5

// sample returns at most n elements, evenly spread.
func sample[T any](all []T, n int) (some []T) {
	for k := range min(n, len(all)) {
		some = append(some, all[k*len(all)/min(n, len(all))])
	}
	return some
}

// all compares every read.
func (r *reads) all(log []eventlog.Message) {
	r.findRecords(log)
	for _, r.user = range []string{api.Admin, viewer} {
		r.definitions()
		r.overviews()
	}
	r.user = api.Admin
	for _, entity := range slices.Sorted(maps.Keys(r.records)) {
		for _, one := range r.records[entity] {
			r.record(entity, one)
		}
	}
	r.lists("item", r.itemFilters())
	r.lists("run", r.runFilters())
	r.events()
	r.user = viewer
	for _, entity := range []string{"item", "run"} {
		r.pages(entity+".list", "cursor", fields{})
		for _, one := range sample(r.records[entity], 20) {
			r.record(entity, one)
		}
	}
}

// findRecords lists all records, and finds the deleted ones in the log.
func (r *reads) findRecords(log []eventlog.Message) {
	r.records, r.last = map[string][]record{}, log[len(log)-1].Seq
	known := map[string]bool{}
	for entity, verbs := range api.Verbs() {
		if slices.Contains(verbs, "list") {
			r.records[entity] = r.pages(entity+".list", "cursor", fields{"limit": 1000})
			for _, one := range r.records[entity] {
				known[one.ID] = true
			}
		}
	}
	for _, m := range log {
		for _, e := range decode[[]struct {
			Type    string `json:"type"`
			Subject string `json:"subject"`
		}](r.t, m.Body) {
			entity, isDeletion := strings.CutSuffix(strings.TrimPrefix(e.Type, "belfry."), ".deleted")
			if _, listed := r.records[entity]; isDeletion && listed && !known[e.Subject] {
				known[e.Subject] = true
				r.records[entity] = append(r.records[entity], record{ID: e.Subject, Seq: m.Seq})
			}
		}
	}
}

// record compares the reads of one record.
func (r *reads) record(entity string, one record) {
	id := fields{"id": one.ID}
	r.ask(entity+".get", id)
	r.ask("audit.at", id.with("seq", one.Seq))
	if entity == "run" {
		r.ask("run.logs", id)
		if one.Source.Kind == "trigger" && one.Status == string(api.Completed) && one.Attempt == 1 {
			return // a log has thousands of these
		}
		r.ask("run.logs", id.with("attempt", 1))
		r.ask("run.logs", id.with("after", api.FirstOutput))
	}
	r.ask(entity+".get", fields{"name": one.Name})
	r.ask(entity+".get", fields{"id": one.Name})
	if one.Key != "" {
		r.ask(entity+".get", fields{"key": one.Key})
	}
	for _, seq := range []uint64{one.Seq - 1, r.last} {
		r.ask("audit.at", id.with("seq", seq))
	}
	r.ask("audit.at", id.with("time", one.Created))
	if one.Source.Kind != "item" { // the run of an item has the item's events
		r.pages("audit.events", "after", id.with("until", r.until).with("names", true))
	}
	switch entity {
	case "item":
		r.ask("run.get", fields{"id": eventlog.PrefixRun + strings.TrimPrefix(one.ID, eventlog.PrefixItem)})
	case "function":
		r.pages("function.versions", "cursor", id)
	case "hook":
		r.ask("hook.deliveries", id)
	case "rule":
		r.ask("rule.messages", id)
	}
}

// definitions compares the lists of all records except items and runs.
func (r *reads) definitions() {
	for _, entity := range []string{"automation", "calendar", "function", "hook", "limit", "rule", "trigger", "user"} {
		filters := []fields{{}, {"name": "1"}, {"name": strings.ToUpper(entity)}}
		if entity == "trigger" {
			filters = append(filters, fields{"active": true}, fields{"active": false}, fields{"function": "hello"}, fields{"time_zone": "UTC"})
		}
		for _, filter := range filters {
			r.pages(entity+".list", "cursor", filter.with("limit", 2))
			r.ask(entity+".count", filter)
		}
	}
	for _, user := range r.records["user"] {
		r.ask("user.token_list", fields{"id": user.ID})
	}
	for _, verb := range []string{"message.unmatched", "user.roles", "function.templates"} {
		r.ask(verb, fields{})
	}
}

// lists compares the count, all pages and the dry runs of each filter of items or runs.
func (r *reads) lists(entity string, filters []fields) {
	for n, filter := range filters {
		limit := 1 + n%3
		if counted, _ := r.compare(entity+".count", filter, filter); counted.code == "" {
			limit = max(limit, min(1000, decode[map[string]int](r.t, counted.body)["count"]/pagesMax))
		}
		list, dry := filter.with("limit", limit), filter.with("dry_run", true)
		r.ask(entity+".cancel_many", dry)
		if entity == "item" {
			r.pages("item.list", "cursor", list)
			r.pages("item.list", "cursor", list.with("order", api.OrderDue))
			r.ask("item.update_many", dry.with("set", fields{"by": "1h"}))
		} else {
			r.pages("run.list", "cursor", list.with("data", n%2 == 0))
			r.ask("run.retry_many", dry.with("skip_doubtful", true))
		}
	}
	for _, wrong := range []fields{{"cursor": "x"}, {"limit": 0}, {"limit": 1001}, {"order": "x"}, {"colour": "red"}} {
		r.ask(entity+".list", wrong)
	}
}

// overviews compares the reads that sum up runs.
func (r *reads) overviews() {
	ranges := []fields{{}}
	for _, run := range sample(r.records["run"], 3) {
		ranges = append(ranges, fields{"since": run.Created})
	}
	for _, since := range ranges {
		r.ask("run.failures", since)
		r.ask("run.failures", since.with("limit", 1))
		for _, of := range slices.Concat([]fields{{}}, r.each("trigger", "trigger"), r.each("function", "function"), r.each("function", "automation")) {
			in := merged(since, of)
			r.ask("run.stats", in)
			r.ask("run.timeline", in)
			r.ask("run.timeline", in.with("rows", 2).with("until", time.Now().Add(48*time.Hour).UTC().Format(time.RFC3339)))
		}
	}
	triggers := []string{}
	for _, trigger := range sample(r.records["trigger"], api.RecentTriggersMax) {
		triggers = append(triggers, trigger.ID)
	}
	for _, limit := range []int{1, 12, 50} {
		r.ask("run.recent", fields{"triggers": triggers, "limit": limit})
	}
}

// events compares the searches of the log.
func (r *reads) events() {
	filters := []fields{{}, {"by_users": true}, {"actor": "ann"}, {"verbs": []string{"failed", "canceled"}}}
	for _, entity := range slices.Sorted(maps.Keys(r.records)) {
		filters = append(filters, fields{"entity": entity})
	}
	for _, run := range sample(r.records["run"], 2) {
		filters = append(filters, fields{"since": run.Created, "by_users": true})
	}
	for _, filter := range filters {
		in := filter.with("until", r.until).with("names", true).with("limit", 500)
		r.pages("audit.events", "after", in)
		r.pages("audit.events", "after", in.with("newest", true))
	}
}
