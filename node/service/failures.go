package service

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
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/projection"
)

// failures carries out the verbs about failed runs that need attention.
type failures struct {
	scheduler *scheduler.Scheduler
	log       eventlog.Log
	reader    *reader
	changer   *changer
}

func (h *failures) verbs() map[string]verb {
	return map[string]verb{"failures": decoded(h.reader, h.list), "resolve": h.resolves(true), "reopen": h.resolves(false)}
}

// failure stands for runs that failed with the same function and the same error.
type failure struct {
	last     projection.Job // that failed
	count    int
	first    eventlog.Time
	name     string // of all these runs; "" if they have several
	triggers map[string]bool
	resolved projection.Resolution // before they failed
}

type failureKey struct {
	target  string
	failure uint32
}

func (k failureKey) String() string {
	return k.target + "/" + strconv.FormatUint(uint64(k.failure), 36)
}

func (h *failures) list(ctx context.Context, r *request, in api.Failures) (any, error) {
	limit := api.FailuresMax
	if in.Limit != nil {
		limit = *in.Limit
	}
	if limit < 1 || limit > api.FailuresMax {
		return nil, api.Errorf(api.Invalid, "limit", "%d is out of range: use 1 to %d", limit, api.FailuresMax)
	}
	since, _, err := timeRange("since", in.Since, "", "")
	if err != nil {
		return nil, err
	}
	if in.Since == "" {
		since = eventlog.TimeOf(time.Now().Add(-api.FailuresDefault))
	}
	found := map[failureKey]*failure{}
	if err := h.unresolved(ctx, r, since, 0, func(job *projection.Job) {
		if job.RunSince() < since { // the scan ends with the first older one
			return
		}
		of := found[failureKey{job.Target, job.Failure}]
		if of == nil {
			of = &failure{triggers: map[string]bool{}}
			found[failureKey{job.Target, job.Failure}] = of
		}
		of.add(job)
	}); err != nil {
		return nil, err
	}
	shown := slices.SortedFunc(maps.Values(found), func(a, b *failure) int { return cmp.Compare(b.last.Seq, a.last.Seq) })
	more := max(0, len(shown)-limit)
	shown = shown[:len(shown)-more]
	if err := h.readErrors(ctx, r, shown); err != nil {
		return nil, err
	}
	view := api.FailuresView{Since: since, More: more, Failures: []api.Failure{}}
	err = h.scheduler.Look(func(st *projection.State) {
		view.Resolved, view.Rules = resolvedFailures(st, since, found), failedRules(st, since)
		for _, of := range shown {
			view.Failures = append(view.Failures, of.show(st))
		}
	})
	return view, err
}

// failedRules lists the rules that have failed since a time, and were not changed afterwards. The latest failure comes first.
func failedRules(st *projection.State, since eventlog.Time) (all []api.FailedRule) {
	for _, r := range st.Rules() {
		if did := st.Tally(r.ID); did.LastFailed >= max(since, r.ModifiedDate) {
			all = append(all, api.FailedRule{Rule: eventlog.Ref{ID: r.ID, Name: r.Name}, Count: did.Failed, Last: did.LastFailed, Error: did.LastError})
		}
	}
	slices.SortStableFunc(all, func(a, b api.FailedRule) int { return cmp.Compare(b.Last, a.Last) })
	return all
}

// add takes runs from the newest to the oldest.
func (f *failure) add(job *projection.Job) {
	if f.count++; f.count == 1 || job.Seq > f.last.Seq {
		f.last = *job
	}
	if f.count == 1 {
		f.name = job.Name
	} else if f.name != job.Name {
		f.name = ""
	}
	f.first = job.RunSince()
	if job.Trigger != "" {
		f.triggers[job.Trigger] = true
	}
}

// readErrors reads the errors from the log.
func (h *failures) readErrors(ctx context.Context, r *request, shown []*failure) error {
	open, err := h.reader.read(ctx, r, func(st *projection.State) {
		for _, of := range shown {
			of.last = *st.Job(of.last.ID)
		}
	})
	log := eventlog.NewCached(h.log)
	for _, of := range shown {
		if err == nil {
			of.last, err = readEnded(ctx, log, of.last, open)
		}
	}
	return err
}

func (f *failure) show(st *projection.State) api.Failure {
	run := record.Run(&f.last, st)
	one := api.Failure{
		ID: failureKey{f.last.Target, f.last.Failure}.String(), Run: run.ID, Name: cmp.Or(f.name, run.Function.Name+run.Automation.Name), Function: run.Function, Automation: run.Automation, Count: f.count, First: f.first, Last: run.Finished,
		HasSteps: run.HasSteps || st.UsesSteps(f.last.Target), Triggers: []eventlog.Ref{}, ResolvedBy: f.resolved.By, ResolvedDate: f.resolved.Date,
	}
	if run.Error != nil {
		one.Error = eventlog.Error{Type: run.Error.Type, Message: run.Error.Message}
	}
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

// resolvedFailures lists what somebody is done with since a time, the latest first. If a failure has come again, it only
// notes that there.
func resolvedFailures(st *projection.State, since eventlog.Time, found map[failureKey]*failure) []api.ResolvedFailure {
	list := []api.ResolvedFailure{}
	for target, all := range resolutions(st) {
		for _, said := range all.Resolved {
			if again := found[failureKey{target, said.Failure}]; again != nil {
				again.resolved = said
			} else if said.Date >= since {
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

// resolves makes the verb by which somebody is done with a failure, or takes that back.
func (h *failures) resolves(done bool) verb {
	return decoded(h.reader, func(ctx context.Context, r *request, in api.Resolve) (any, error) {
		if in.ID == "" {
			return nil, api.Errorf(api.Invalid, "id", "id is missing: give the id of a run that failed, see run.failures")
		}
		v, open, err := h.failedRun(ctx, r, "id", in.ID)
		if err != nil {
			return nil, err
		}
		run, err := h.reader.showRun(ctx, v, open)
		if err != nil {
			return nil, err
		}
		c := command.Resolve{By: h.changer.by(r), Of: v.job.Target, Resolution: eventlog.Resolution{Failure: v.job.Failure, Run: run.ID, Error: shortError(run.Error)}}
		if done {
			c.Resolution.UntilSeq = v.job.Seq
		}
		answer, past, err := h.changer.do(ctx, r, nil, c)
		if err == nil && len(past) == 0 {
			err = answer.Results[0].Err
		}
		if err != nil {
			return nil, err
		}
		var now api.ResolvedFailure
		_, err = h.reader.read(ctx, r, func(st *projection.State) {
			said := projection.Resolution{Resolution: c.Resolution}
			if of := resolutions(st)[c.Of]; of != nil && of.Of(c.Resolution.Failure).UntilSeq > 0 {
				said = of.Of(c.Resolution.Failure)
			}
			now = showResolved(st, c.Of, said)
		})
		return now, err
	})
}

// shortError is the first line of an error.
func shortError(err *eventlog.Error) string {
	if err == nil {
		return ""
	}
	text, _, _ := strings.Cut(err.Type+": "+err.Message, "\n")
	return strings.ToValidUTF8(text[:min(len(text), api.FailureErrorMax)], "")
}
