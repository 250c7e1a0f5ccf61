package compare

import (
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// combinations is how many filters with two or three fields a list gets.
const combinations = 120

func merged(filters ...fields) fields {
	all := fields{}
	for _, filter := range filters {
		maps.Copy(all, filter)
	}
	return all
}

// values returns a filter for each value of a field.
func values[V any](field string, all ...V) (filters []fields) {
	for _, value := range all {
		filters = append(filters, fields{field: value})
	}
	return filters
}

// ids returns a filter for the id of each record.
func ids(field string, records []record) (filters []fields) {
	for _, one := range records {
		filters = append(filters, fields{field: one.ID})
	}
	return filters
}

// each returns a filter for each record of an entity.
func (r *reads) each(field, entity string) []fields { return ids(field, r.records[entity]) }

// runs returns some of the runs that match.
func (r *reads) runs(match func(record) bool) []record {
	return sample(slices.DeleteFunc(slices.Clone(r.records["run"]), func(run record) bool { return !match(run) }), 10)
}

// jobFilters returns the filters that items and runs share, in a group for each field.
func (r *reads) jobFilters() [][]fields {
	keys := []string{"*", "lead/*", "lead/1*", "l*", "none", "none*"}
	for _, job := range slices.Concat(r.records["item"], r.records["run"]) {
		if job.Key != "" && !slices.Contains(keys, job.Key) {
			keys = append(keys, job.Key)
		}
	}
	return [][]fields{
		values("status", api.Queued, api.Processing, api.Completed, api.Failed, api.Canceled, "Waiting", "none"),
		slices.Concat(r.each("function", "function"), r.each("function", "automation"), values("function", "hello", "lasting", "flow", "none")),
		values("running_user", api.Admin, "ann", "bob", "none"),
		values("name", "item", "ITEM1", "trigger1", "lasting", "none"),
		values("key", keys...),
		append(r.each("rule", "rule"), values("rule", "leads", "none")...),
	}
}

func (r *reads) itemFilters() []fields {
	var after, before []fields
	some := []string{"sci_0000000000000099"}
	for _, item := range sample(r.records["item"], 5) {
		after, before = append(after, fields{"due_after": item.Due}), append(before, fields{"due_before": item.Due})
		some = append(some, item.ID)
	}
	return r.combined(append(r.jobFilters(), after, before, values("ids", some, []string{})))
}

func (r *reads) runFilters() []fields {
	var since, until []fields
	for _, run := range sample(r.records["run"], 5) {
		since, until = append(since, fields{"since": run.Created}), append(until, fields{"until": run.Created})
	}
	var repeated []fields
	for _, run := range r.runs(func(run record) bool { return run.RetryOf != "" }) {
		repeated = append(repeated, fields{"retry_of": run.RetryOf})
	}
	return r.combined(append(r.jobFilters(), since, until, repeated,
		r.each("trigger", "trigger"), ids("item", sample(r.records["item"], 10)),
		ids("failure", r.runs(func(run record) bool { return run.Status == string(api.Failed) })),
		ids("called_by", r.runs(func(run record) bool { return run.Steps })),
		values("approver", "ann"), values("batch", "none"),
		values("unresolved", true), values("waiting", true), values("top_level", true), values("untriggered", true), values("in_stats", true),
	))
}

// combined returns the empty filter, each filter of the groups, and random combinations of them.
func (r *reads) combined(groups [][]fields) []fields {
	groups = slices.DeleteFunc(groups, func(group []fields) bool { return len(group) == 0 })
	filters := append([]fields{{}}, slices.Concat(groups...)...)
	random := rand.New(rand.NewPCG(r.last, 0))
	draw := func() fields {
		group := groups[random.IntN(len(groups))]
		return group[random.IntN(len(group))]
	}
	for n := range combinations {
		filter := merged(draw(), draw())
		if n%3 == 0 {
			filter = merged(filter, draw())
		}
		filters = append(filters, filter)
	}
	return filters
}
