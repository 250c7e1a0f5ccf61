package query

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

// selectItems checks the filter of a list of items. due_after is inclusive, due_before exclusive.
func (rd *Reader) selectItems(ctx context.Context, by Caller, in api.ItemFilter) (selection, error) {
	s, err := rd.selectJobs(ctx, by, in)
	if err != nil {
		return s, err
	}
	s, err = s.dueBetween(in.DueAfter, in.DueBefore)
	if err != nil {
		return s, err
	}
	return s.ofList(in.ListName).withIDs(in.IDs, eventlog.PrefixItem)
}

// dueBetween bounds the time for which items or runs are scheduled. An empty string is no bound.
func (s selection) dueBetween(after, before string) (selection, error) {
	from, to, err := timeRange("due_after", after, "due_before", before)
	due := period{from, to}
	if err != nil || due == (period{}) {
		return s, err
	}

	s.due = due
	if s.runs { // no run is created before it is due, so a scan can skip the earlier ones
		s.started.from = max(s.started.from, from)
	}
	return s.that(func(e *projection.Entry) bool { return due.has(e.RunDateTime) }), nil
}

// selectListedItems adds the filter that only lists and counts have.
func (rd *Reader) selectListedItems(ctx context.Context, by Caller, in api.ItemList) (selection, error) {
	s, err := rd.selectItems(ctx, by, in.ItemFilter)
	if err != nil {
		return s, err
	}
	return s.expiredSince(in.ExpiredSince)
}

// expiredSince selects the jobs that have missed their start_within since a time, or all if that is "".
func (s selection) expiredSince(text string) (selection, error) {
	if text == "" {
		return s, nil
	}

	since, err := command.ParseTime("expired_since", text)
	return s.only(projection.Canceled).that(func(e *projection.Entry) bool { return e.Expired && e.Modified >= since }), err
}

// withIDs selects the items or the runs with these ids, or all if ids is nil. An item and its run count as one.
func (s selection) withIDs(ids []string, prefix string) (selection, error) {
	if ids == nil {
		return s, nil
	}
	if len(ids) > api.ManyMax {
		return s, api.Errorf(api.Invalid, "ids", "these are %d ids: give at most %d in a request", len(ids), api.ManyMax)
	}
	chosen := map[string]bool{}
	for _, id := range ids {
		if !strings.HasPrefix(id, prefix) {
			return s, api.Errorf(api.Invalid, "ids", "%q is not the id of %s: give ids, not names; they begin with %s", id, map[string]string{eventlog.PrefixItem: "an item", eventlog.PrefixRun: "a run"}[prefix], prefix)
		}
		chosen[eventlog.Suffix(id)] = true
	}
	s.ids = slices.Clone(ids)
	slices.Sort(s.ids)
	s.ids = slices.Compact(s.ids)
	return s.that(func(e *projection.Entry) bool { return chosen[eventlog.Suffix(e.ID)] }), nil
}

// selectJobs checks the filters that lists of items and of runs share: name, key, status, function, user, rule and built-in tasks.
func (rd *Reader) selectJobs(ctx context.Context, by Caller, in api.ItemFilter) (s selection, err error) {
	if s.statuses, err = statusFilter(in.Status); err != nil {
		return s, err
	}
	if s.allowed, err = rd.allowedTargets(ctx, by); err != nil {
		return s, err
	}
	if s.target, err = rd.refFilter(ctx, by, eventlog.EntityFunction, "function", in.Function); err != nil {
		return s, err
	}
	if s.rule, err = rd.refFilter(ctx, by, eventlog.EntityRule, "rule", in.Rule); err != nil {
		return s, err
	}
	s, err = rd.withKeyAndName(ctx, by, s, in)
	if err != nil {
		return s, err
	}
	s.runner, err = rd.refFilter(ctx, by, eventlog.EntityUser, "running_user", in.RunningUser)
	if err != nil || !in.WithoutBuiltIn {
		return s, err
	}
	return rd.withoutBuiltIn(ctx, by, s)
}

func (rd *Reader) withKeyAndName(ctx context.Context, by Caller, s selection, in api.ItemFilter) (selection, error) {
	if in.Key != "" {
		seesKeys, err := rd.seesContents(ctx, by)
		if err != nil {
			return s, err
		}
		if !seesKeys {
			return s, errKeyHidden()
		}

		keyed := keyFilter(in.Key)
		s.key = in.Key
		s = s.that(func(e *projection.Entry) bool { return keyed(e.Key) })
	}

	if in.Name == "" {
		return s, nil
	}
	named, err := rd.nameTest(ctx, by, in.Name)
	return s.that(named), err
}

// nameTest selects the jobs whose name contains a text. A name that is a key needs a role that sees keys.
func (rd *Reader) nameTest(ctx context.Context, by Caller, part string) (func(*projection.Entry) bool, error) {
	seesKeys, err := rd.seesContents(ctx, by)
	named := nameFilter(part)
	return func(e *projection.Entry) bool { return named(e.Name) && (seesKeys || !e.NamedByKey) }, err
}

// runFilter is the checked filter of a list of runs.
type runFilter struct {
	all selection
	// unresolved selects only failed runs that need attention. A snapshot finds them.
	unresolved  bool
	expired     bool // selects only runs whose work still needs a run
	resolutions map[string]*projection.Resolutions
	// A bulk change must find the same runs until it is done. So unresolved ignores what ended after the commit upTo,
	// unless that is 0, and does not look for repetitions of the runs that the change itself has repeated.
	upTo          uint64
	repeatedLater map[string]bool
	// superseded has the failures that a later run resolves, for each trigger that was asked about.
	superseded map[string]map[string]bool
}

// in returns the selection in a snapshot.
func (f *runFilter) in(v *snapshot) selection {
	if f.expired && !f.unresolved {
		return f.all.that(v.needsRun)
	}
	if !f.unresolved {
		return f.all
	}
	return f.all.only(projection.Failed).that(func(e *projection.Entry) bool { return v.needsAttention(f, e) })
}

// selectRuns checks the filter of a list of runs. since and until bound the time of the run's creation; until is exclusive.
func (rd *Reader) selectRuns(ctx context.Context, by Caller, in api.RunList) (*runFilter, error) {
	s, err := rd.selectJobs(ctx, by, api.ItemFilter{
		Name: in.Name, Key: in.Key, Status: in.Status, Function: in.Function, RunningUser: in.RunningUser, Rule: in.Rule, WithoutBuiltIn: in.WithoutBuiltIn,
	})
	if err != nil {
		return nil, err
	}
	from, to, err := timeRange("since", in.Since, "until", in.Until)
	if err != nil {
		return nil, err
	}
	var end period
	if end.from, end.to, err = timeRange("ended_since", in.EndedSince, "ended_until", in.EndedUntil); err != nil {
		return nil, err
	}
	if s, err = rd.withOrigin(ctx, by, s, in); err != nil {
		return nil, err
	}
	s, err = s.expiredSince(in.ExpiredSince)
	if err != nil {
		return nil, err
	}
	s.runs, s.waits, s.approver = true, in.Waiting || in.Approver != "", in.Approver
	s, err = rd.withQueue(ctx, by, s, in)
	if err != nil {
		return nil, err
	}
	if in.InStats {
		s = s.inStats()
	}
	s, err = rd.withFailure(ctx, by, s, in)
	if err != nil {
		return nil, err
	}
	if in.Failure != "" {
		in.Unresolved = true
		if in.Since == "" && in.EndedSince == "" {
			end.from = eventlog.TimeOf(time.Now().Add(-api.FailuresDefault))
		}
	}
	switch {
	case in.InTimeline:
		s = s.inTimeline(period{from, to})
	case from != 0, to != 0:
		s = s.startedIn(period{from, to})
	}
	s, err = s.dueBetween(in.DueAfter, in.DueBefore)
	if err != nil {
		return nil, err
	}
	f := &runFilter{expired: in.ExpiredSince != "", all: s.endedIn(end), unresolved: in.Unresolved}
	if f.unresolved {
		err = rd.Read(ctx, by, func(st *projection.State) { f.resolutions = resolutions(st) })
	}
	return f, err
}

// withOrigin adds the filters that say what has started a run.
func (rd *Reader) withOrigin(ctx context.Context, by Caller, s selection, in api.RunList) (selection, error) {
	trigger, err := rd.filterID(ctx, by, eventlog.EntityTrigger, in.Trigger)
	if err != nil {
		return s, err
	}
	item, err := rd.filterID(ctx, by, eventlog.EntityItem, in.Item)
	if err != nil {
		return s, err
	}
	batch, err := parseBatch(in.Batch)
	if err != nil {
		return s, err
	}
	if trigger != "" {
		s = s.ofTriggerOrFailedFor(trigger)
	}
	if batch != 0 {
		s = s.ofBatch(batch)
	}
	if in.CalledBy != "" {
		s = s.calledBy(in.CalledBy)
	}
	if in.RetryOf != "" {
		s = s.retriesOf(in.RetryOf)
	}
	if item != "" {
		s.ids = []string{item}
		s = s.that(func(e *projection.Entry) bool { return e.ID == item })
	}
	if in.TopLevel || in.Untriggered {
		s = s.that(func(e *projection.Entry) bool {
			return (!in.TopLevel || e.Caller == "") && (!in.Untriggered || e.Trigger == "")
		})
	}
	return s, nil
}

// FormatBatch writes a batch for callers, to whom it is an opaque text.
func FormatBatch(batch uint64) string { return strconv.FormatUint(batch, 36) }

func parseBatch(text string) (uint64, error) {
	if text == "" {
		return 0, nil
	}
	batch, err := strconv.ParseUint(text, 36, 64)
	if err != nil || batch == 0 { // 0 would select all runs
		return 0, api.Errorf(api.Invalid, "batch", "%q is not a batch: give the one that run.retry_many returned", text)
	}
	return batch, nil
}

// keyFilter selects a key with its numbered ones, or with a * at its end all keys that begin so. "" selects everything.
func keyFilter(pattern string) func(key string) bool {
	if prefix, many := strings.CutSuffix(pattern, "*"); many {
		return func(key string) bool { return key != "" && strings.HasPrefix(key, prefix) }
	}
	return func(key string) bool {
		return pattern == "" || strings.HasPrefix(key, pattern) && (key == pattern || projection.FamilyOf(key) == pattern)
	}
}

// nameFilter finds names that contain a text, in upper or lower case.
func nameFilter(part string) func(name string) bool {
	part = strings.ToLower(part)
	return func(name string) bool { return part == "" || strings.Contains(strings.ToLower(name), part) }
}

func statusFilter(in api.Status) ([]projection.Status, error) {
	for status := projection.Queued; status <= projection.Canceled; status++ {
		if status.String() == string(in) {
			return []projection.Status{status}, nil
		}
	}
	if in != "" {
		return nil, api.Errorf(api.Invalid, "status", "%q is not a status: use Queued, Processing, Completed, Failed or Canceled", in)
	}
	return nil, nil
}

// refFilter returns the id of the function, the rule or the user in a filter, or "" for an empty filter. It finds
// a deleted one by id only.
func (rd *Reader) refFilter(ctx context.Context, by Caller, entity eventlog.Entity, field string, ref *api.RefInput) (string, error) {
	if ref == nil {
		return "", nil
	}
	id, gone := "", false
	if err := rd.Read(ctx, by, func(st *projection.State) {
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
	return "", api.Errorf(api.NotFound, field, "there is no %s %q: see %s.list", entity.Noun(), ref.IDOrName, entity)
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
