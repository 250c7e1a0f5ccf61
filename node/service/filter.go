package service

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// itemFilter makes the filter of a list. due_after is inclusive, due_before exclusive.
func itemFilter(ctx context.Context, rd *reader, r *request, in api.ItemFilter) (func(*projection.Job) bool, error) {
	fits, err := rd.jobFilter(ctx, r, in)
	if err != nil {
		return nil, err
	}
	from, to, err := timeRange("due_after", in.DueAfter, "due_before", in.DueBefore)
	if err != nil {
		return nil, err
	}
	chosen, err := idFilter(in.IDs, eventlog.PrefixItem)
	if err != nil {
		return nil, err
	}
	return func(job *projection.Job) bool {
		return fits(job) && chosen(job.ID) && job.RunDateTime >= from && (to == 0 || job.RunDateTime < to)
	}, nil
}

// idFilter selects the items or the runs with these ids, or all if ids is nil. An item and its run count as one.
func idFilter(ids []string, prefix string) (func(id string) bool, error) {
	if len(ids) > api.ManyMax {
		return nil, api.Errorf(api.Invalid, "ids", "these are %d ids: give at most %d in a request", len(ids), api.ManyMax)
	}
	chosen := map[string]bool{}
	for _, id := range ids {
		if !strings.HasPrefix(id, prefix) {
			return nil, api.Errorf(api.Invalid, "ids", "%q is not the id of %s: give ids, not names; they begin with %s", id, map[string]string{eventlog.PrefixItem: "an item", eventlog.PrefixRun: "a run"}[prefix], prefix)
		}
		chosen[eventlog.Suffix(id)] = true
	}
	return func(id string) bool { return ids == nil || chosen[eventlog.Suffix(id)] }, nil
}

// jobFilter makes the filters that lists of items and of runs share: name, key, status, function, user and rule.
func (rd *reader) jobFilter(ctx context.Context, r *request, in api.ItemFilter) (func(*projection.Job) bool, error) {
	status, anyStatus, err := statusFilter(in.Status)
	if err != nil {
		return nil, err
	}
	function, err := rd.refFilter(ctx, r, eventlog.EntityFunction, "function", in.Function)
	if err != nil {
		return nil, err
	}
	rule, err := rd.refFilter(ctx, r, eventlog.EntityRule, "rule", in.Rule)
	if err != nil {
		return nil, err
	}
	seesKeys := true
	if in.Key != "" || in.Name != "" {
		if seesKeys, err = rd.seesContents(ctx, r); err != nil {
			return nil, err
		}
	}
	if in.Key != "" && !seesKeys {
		return nil, errKeyHidden()
	}
	user, err := rd.refFilter(ctx, r, eventlog.EntityUser, "running_user", in.RunningUser)
	named, keyed := nameFilter(in.Name), keyFilter(in.Key)
	return func(job *projection.Job) bool {
		return keyed(job.Key) && (anyStatus || job.Status == status) && (function == "" || job.Target == function) &&
			(rule == "" || job.Rule == rule) && (user == "" || job.Runner == user) && named(job.Name) && (seesKeys || !job.NamedByKey)
	}, err
}

// nameFilter finds names that contain a text, in upper or lower case.
func nameFilter(part string) func(name string) bool {
	part = strings.ToLower(part)
	return func(name string) bool { return part == "" || strings.Contains(strings.ToLower(name), part) }
}

func statusFilter(in api.Status) (status projection.Status, all bool, err error) {
	for ; status <= projection.Canceled; status++ {
		if status.String() == string(in) {
			return status, false, nil
		}
	}
	if in != "" {
		return 0, false, api.Errorf(api.Invalid, "status", "%q is not a status: use Queued, Processing, Completed, Failed or Canceled", in)
	}
	return 0, true, nil
}

// refFilter returns the id of the function, the rule or the user in a filter, or "" for an empty filter. It finds
// a deleted one by id only.
func (rd *reader) refFilter(ctx context.Context, r *request, entity eventlog.Entity, field string, ref *api.RefInput) (string, error) {
	if ref == nil {
		return "", nil
	}
	id, gone := "", false
	if _, err := rd.read(ctx, r, func(st *projection.State) {
		if found := st.Record(entity, ref.IDOrName, ref.IsID); found != nil {
			id = found.Header().ID
		}
		gone = st.Deletion(entity, ref.IDOrName).Seq != 0
		if entity != eventlog.EntityFunction || id != "" || gone {
			return
		}
		if found := st.Record(eventlog.EntityAutomation, ref.IDOrName, ref.IsID); found != nil { // it runs in place of a function
			id = found.Header().ID
		}
		gone = st.Deletion(eventlog.EntityAutomation, ref.IDOrName).Seq != 0
	}); err != nil {
		return "", err
	}
	switch {
	case id != "":
		return id, nil
	case gone:
		return ref.IDOrName, nil
	}
	return "", api.Errorf(api.NotFound, field, "there is no %s %q: see %s.list", entity, ref.IDOrName, entity)
}

func timeRange(fromField, from, toField, to string) (a, b eventlog.Time, err error) {
	if from != "" {
		if a, err = command.ParseTime(fromField, from); err != nil {
			return 0, 0, err
		}
	}
	if to != "" {
		b, err = command.ParseTime(toField, to)
	}
	return a, b, err
}
