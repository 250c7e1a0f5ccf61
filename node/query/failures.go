package query

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command/samework"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// failure stands for runs that failed with the same function and the same error, at the same place.
type failure struct {
	last      projection.Entry // that failed
	count     int
	rerunning int // runs whose work an unfinished run does
	first     eventlog.Time
	name      string // of all these runs; "" if they have several
	triggers  map[string]bool
	messages  failureMessages
	resolved  projection.Resolution // before they failed
}

type failureKey struct {
	target  string
	failure uint32
}

func (k failureKey) String() string {
	return k.target + "/" + strconv.FormatUint(uint64(k.failure), 36)
}

// Failures answers run.failures.
func (rd *Reader) Failures(ctx context.Context, by Caller, in api.Failures) (any, error) {
	limit, err := limitOf("limit", in.Limit, api.FailuresMax, api.FailuresMax)
	if err != nil {
		return nil, err
	}
	since, _, err := timeRange("since", in.Since, "", "")
	if err != nil {
		return nil, err
	}
	if in.Since == "" {
		since = eventlog.TimeOf(time.Now().Add(-api.FailuresDefault))
	}
	filter := &runFilter{all: selection{runs: true}.endedIn(period{from: since})}
	if err := rd.Read(ctx, by, func(st *projection.State) {
		filter.resolutions = resolutions(st)
		filter.all.allowed = by.Scope.Targets(st)
	}); err != nil {
		return nil, err
	}
	found := map[failureKey]*failure{}
	var shown []*failure
	if err := rd.query(ctx, by, func(v *snapshot) {
		for _, e := range v.unresolved(filter) {
			key := failureKey{e.Target, e.FailureGroup}
			of := found[key]
			if of == nil {
				of = &failure{triggers: map[string]bool{}}
				found[key] = of
			}

			of.add(e)
			if e.Repeated && v.works().of(e).Open().ID != "" {
				of.rerunning++
			}
		}
		shown = slices.SortedFunc(maps.Values(found), func(a, b *failure) int { return cmp.Compare(b.last.Seq, a.last.Seq) })
		shown = shown[:min(len(shown), limit)]
		for _, of := range shown {
			of.last.Job = *v.Job(of.last.ID) // with its error
			of.messages.load(v)
		}
	}); err != nil {
		return nil, err
	}
	view := api.FailuresView{Since: since, More: len(found) - len(shown), Failures: []api.Failure{}, HistorySince: rd.beginning().shortens(since)}
	if err := rd.addAttention(ctx, by, in, limit, &view); err != nil {
		return nil, err
	}
	err = rd.scheduler.Look(func(st *projection.State) {
		view.Resolved = resolvedFailures(st, filter.all.allowed, since, found)
		view.Rules = failedRules(st, by.Scope, since)
		for _, of := range shown {
			view.Failures = append(view.Failures, of.show(st))
		}
	})
	return view, err
}

// failedRules lists the rules that have failed since a time, and were not changed afterwards. The latest failure comes first.
func failedRules(st *projection.State, scope access.Scope, since eventlog.Time) (all []api.FailedRule) {
	for _, r := range st.Rules() {
		if did := st.Tally(r.ID); did.LastFailed >= max(since, r.ModifiedDate) && scope.InProject(st, r) {
			all = append(all, api.FailedRule{Rule: eventlog.Ref{ID: r.ID, Name: r.Name}, Count: did.Failed, Last: did.LastFailed, Error: did.LastError})
		}
	}
	slices.SortStableFunc(all, func(a, b api.FailedRule) int { return cmp.Compare(b.Last, a.Last) })
	return all
}

// add takes runs from the newest to the oldest.
func (f *failure) add(job *projection.Entry) {
	f.messages.add(job)

	if f.count++; f.count == 1 || job.Seq > f.last.Seq {
		f.last = *job
	}
	if f.count == 1 {
		f.name = job.Name
	} else if f.name != job.Name {
		f.name = ""
	}
	f.first = job.RunSince()
	if trigger := cmp.Or(job.Trigger, job.FailedFor); trigger != "" {
		f.triggers[trigger] = true
	}
}

func (f *failure) show(st *projection.State) api.Failure {
	run := record.Run(&f.last.Job, st)
	one := api.Failure{
		ID: failureKey{f.last.Target, f.last.FailureGroup}.String(), Run: run.ID, Name: cmp.Or(f.name, run.Function.Name+run.Automation.Name), Function: run.Function, Automation: run.Automation, Count: f.count, First: f.first, Last: run.Finished,
		HasSteps: run.HasSteps || samework.HasProgress(&f.last.Job) || st.UsesSteps(f.last.Target), Triggers: []eventlog.Ref{}, ResolvedBy: f.resolved.By, ResolvedDate: f.resolved.Date,
	}
	if run.Error != nil {
		one.Error = eventlog.Error{Type: run.Error.Type, Message: run.Error.Message}
		one.Place = shortenError(projection.FailurePlace(run.Error))
	}

	one.Title = run.Title
	if f.count > 1 && one.Name == run.Function.Name+run.Automation.Name { // the arguments of one run would mislead
		one.Title = one.Name
		if title.IsHelper(st.FunctionOf(&f.last.Job)) {
			one.Title, _, _ = strings.Cut(run.Title, "(")
		}
	}

	one.Rerunning = f.rerunning
	one.Chord = chordsIn(st).stateOf(&f.last.Job)
	one.Messages = f.messages.list
	one.OtherRuns = f.messages.otherRuns

	triggers := slices.Sorted(maps.Keys(f.triggers))
	for _, id := range triggers[:min(len(triggers), api.FailureTriggersMax)] {
		of := eventlog.Ref{ID: id}
		if t := st.Trigger(id); t != nil {
			of.Name = t.Name
		}
		one.Triggers = append(one.Triggers, of)
	}
	return one
}

// resolvedFailures lists what somebody is done with since a time, the latest first. It leaves out a failure that
// still needs attention, and notes there if it has come again.
func resolvedFailures(st *projection.State, allowed *access.Targets, since eventlog.Time, found map[failureKey]*failure) []api.ResolvedFailure {
	byTarget := resolutions(st)
	cameAgain := map[failureKey]bool{}
	for key, again := range found {
		if said := byTarget[key.target]; said != nil {
			if resolved := resolutionOf(said, &again.last); again.last.End().Time > resolved.Date { // a user may resolve only the earlier runs
				again.resolved = resolved
			}
			cameAgain[key] = true
			cameAgain[failureKey{key.target, again.last.Failure}] = true
		}
	}

	list := []api.ResolvedFailure{}
	for target, all := range byTarget {
		for _, said := range all.Resolved {
			if said.Date >= since && !cameAgain[failureKey{target, said.Failure}] && allowed.HasAll(target) {
				list = append(list, showResolved(st, target, said))
			}
		}
	}
	slices.SortFunc(list, func(a, b api.ResolvedFailure) int { return cmp.Compare(b.ResolvedDate, a.ResolvedDate) })
	return list[:min(len(list), api.FailuresMax)]
}

func showResolved(st *projection.State, target string, said projection.Resolution) api.ResolvedFailure {
	one := api.ResolvedFailure{ID: failureKey{target, said.Failure}.String(), Run: said.Run, Error: said.Error, ResolvedBy: said.By, ResolvedDate: said.Date}
	one.Function, one.Automation = record.Target(st, target)
	return one
}

// Resolved shows a resolution that was just stored. If the failure has a later one, it shows that.
func (rd *Reader) Resolved(ctx context.Context, by Caller, target string, stored eventlog.Resolution) (now api.ResolvedFailure, err error) {
	rd.lastSurvey.Store(nil) // it may have the entry that was dismissed
	err = rd.Read(ctx, by, func(st *projection.State) {
		said := projection.Resolution{Resolution: stored}
		if of := resolutions(st)[target]; of != nil && of.Of(stored.Failure).UntilSeq > 0 {
			said = of.Of(stored.Failure)
		}
		now = showResolved(st, target, said)
	})
	return now, err
}

// resolutions returns what people have said of the failures of each function and automation, by its id.
func resolutions(st *projection.State) map[string]*projection.Resolutions {
	all := map[string]*projection.Resolutions{}
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation} {
		for _, of := range st.Records(entity) {
			all[of.Header().ID] = projection.ResolutionsOf(of)
		}
	}
	return all
}

// FailedRun finds the job of a failed run that a field of a request names.
func (rd *Reader) FailedRun(ctx context.Context, by Caller, field, run string) (projection.Job, error) {
	job, err := rd.JobOfRun(ctx, by, run)
	switch {
	case api.Is(err, api.NotFound):
		err = api.InField(err, field)
	case err == nil && job.Status != projection.Failed:
		err = api.Errorf(api.Invalid, field, "%s is %s: give the id of a run that failed", run, job.Status)
	}
	return job, err
}
