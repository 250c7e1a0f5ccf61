package record

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/encrypted"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/node/record/title"
	"github.com/belfryhq/belfry/projection"
)

// UTC is how records show the time zone that is stored as "".
const UTC = "UTC"

// Record is a record of the API: a pointer to a struct that embeds api.Meta.
type Record interface{ Header() *api.Meta }

// Of is the API's record of a definition or a trigger. last is the status of a trigger's newest run.
func Of(r projection.Record, last projection.Status, names *projection.State) Record {
	switch r := r.(type) {
	case *projection.Function:
		execute := signature.Of(&r.FunctionSpec)
		f := &api.Function{
			Meta: r.Meta, FunctionSpec: r.FunctionSpec, Parameters: execute.Named(), DataFields: execute.Fields,
			Paused: (*api.FunctionPaused)(r.Paused), BuiltIn: title.IsBuiltIn(r),
		}
		if r.OnFailure != nil {
			f.OnFailure = new(present(names, *r.OnFailure))
		}
		return f
	case *projection.User:
		return user(r)
	case *projection.Automation:
		a := &api.Automation{Meta: r.Meta, AutomationSpec: r.Spec}
		a.Steps = slices.Clone(a.Steps)
		for n := range a.Steps {
			step := &a.Steps[n]
			step.Function, step.Automation, step.Data = present(names, step.Function), present(names, step.Automation), step.Arguments()
			if encrypted.In(step.Data) {
				a.Masked = []string{"steps"}
			}
		}
		return a
	case *projection.Rule:
		return rule(r, names)
	case *projection.Hook:
		return &api.Hook{Meta: r.Meta, HookSpec: r.Spec.HookSpec, Sender: userRef(names, string(r.Spec.Sender))}
	case *projection.Limit:
		return limit(r, names)
	case *projection.Calendar:
		return &api.Calendar{Meta: r.Meta, CalendarSpec: r.Spec}
	case *projection.Secret:
		return new(r.Meta)
	case *projection.Variable:
		return &struct {
			eventlog.Meta
			eventlog.PlainValue
		}{r.Meta, r.Spec}
	case *projection.Trigger:
		return trigger(r, last, names)
	default: // its fields are those of the API
		return projection.Clone(r)
	}
}

func trigger(t *projection.Trigger, last projection.Status, names *projection.State) *api.Trigger {
	r := &api.Trigger{
		Meta: t.Meta, TriggerSpec: t.TriggerSpec, RunningUser: userRef(names, t.Runner()),
		PauseReason: t.PauseReason, PausedUntil: t.PausedUntil, DecidedUpTo: t.DecidedUpTo,
	}
	if c := names.Calendar(t.Calendar.ID); c != nil {
		r.Calendar.Name = c.Name
	}
	if b := &t.Backfill; b.Count > 0 {
		r.Backfill = &api.Backfill{
			Backfilled: Backfilled(b.Span), Started: b.Started, Ended: b.Ended, Failed: b.Failed, Canceled: b.Canceled, Skipped: b.Skipped,
			Next: b.Next, Run: b.Run, Finished: b.Finished, Reason: b.Reason,
		}
	}
	r.Function, r.Automation, r.Data = present(names, r.Function), present(names, r.Automation), orEmpty(r.Data)
	r.Masked = maskedData(r.Data)
	r.TimeZone = cmp.Or(r.TimeZone, UTC)
	if t.LastRun != "" {
		r.LastRun = &api.LastRun{ID: t.LastRun, Status: api.Status(last.String()), ScheduledFor: t.LastFor}
	}
	return r
}

// Backfilled is the occurrences of a backfill as the API shows them.
func Backfilled(s eventlog.Span) api.Backfilled {
	return api.Backfilled{Count: s.Count, First: s.From, Last: s.To}
}

func rule(of *projection.Rule, state *projection.State) *api.Rule {
	did := state.Tally(of.ID)
	r := &api.Rule{
		Meta: of.Meta, RuleSpec: of.RuleSpec, RunningUser: userRef(state, of.Runner()), PauseReason: of.PauseReason,
		Matched: did.Matched, Created: did.Created, Canceled: did.Canceled, Withheld: did.Withheld, Failed: did.Failed, Open: state.CountItemsOf(of.ID),
		LastMatchedDate: did.LastMatched, LastError: did.LastError, LastErrorDate: did.LastFailed,
		Signaled: did.Signaled, KeepMessages: of.KeepMessages, Note: pauseNote(of),
	}
	r.Function, r.Automation = Target(state, of.Target())
	if r.Data != nil {
		r.Masked = maskedData(*r.Data)
	}
	return r
}

// ruleOf is the rule that made a job. It is empty for other jobs, and has no name if the rule was deleted.
func ruleOf(job *projection.Job, names *projection.State) eventlog.Ref {
	if r := names.Rule(job.Rule); r != nil {
		return eventlog.Ref{ID: r.ID, Name: r.Name}
	}
	return eventlog.Ref{ID: job.Rule}
}

func user(u *projection.User) *api.User {
	r := &api.User{Meta: u.Meta, Permissions: []string{}, Further: maps.Clone(map[string]jsontext.Value(u.Fields))}
	for name, field := range map[string]any{
		"email": &r.Email, "first_name": &r.FirstName, "last_name": &r.LastName,
		"organization_id": &r.OrganizationID, "organization_name": &r.OrganizationName,
		"permissions": &r.Permissions, projection.FieldSuperuser: &r.IsSuperuser,
	} {
		value, set := r.Further[name]
		if !set {
			continue
		}
		// The field was checked when it was set. If the log holds a value of another kind all the
		// same, the field stays empty.
		_ = json.Unmarshal(value, field)
		delete(r.Further, name)
	}
	return r
}

// UserJSON is the record of a user in JSON, as the code of functions gets it.
func UserJSON(u *projection.User) (jsontext.Value, error) {
	return json.Marshal(user(u), json.Deterministic(true))
}

// present returns a reference to a function or an automation with its present name.
func present(names *projection.State, ref eventlog.Ref) eventlog.Ref {
	ref.Name = ""
	for _, entity := range []eventlog.Entity{eventlog.EntityFunction, eventlog.EntityAutomation} {
		if r := names.Record(entity, ref.ID, true); r != nil && ref.ID != "" {
			ref.Name = r.Header().Name
		}
	}
	return ref
}

func userRef(names *projection.State, id string) eventlog.Ref {
	ref := eventlog.Ref{ID: id}
	if u := names.Record(eventlog.EntityUser, id, true); u != nil {
		ref.Name = u.Header().Name
	}
	return ref
}

// Target is what a job runs: one of the references is empty.
func Target(names *projection.State, id string) (function, automation eventlog.Ref) {
	ref := present(names, eventlog.Ref{ID: id})
	if strings.HasPrefix(id, eventlog.PrefixAutomation) {
		return eventlog.Ref{}, ref
	}
	return ref, eventlog.Ref{}
}

// Item is the record of an item. The job must be whole, not an entry of an index.
func Item(job *projection.Job, names *projection.State) *api.Item {
	l := job.Live
	r := &api.Item{Meta: meta(job), Status: api.Status(job.Status.String()), ItemSpec: l.ItemSpec, RunningUser: userRef(names, l.Runner())}
	r.Function, r.Automation = Target(names, job.Target)
	r.Title = title.Of(job, names)
	r.TaskAliases = taskAliases(names, job.Target)
	r.Data, r.Finished, r.Rule = orEmpty(l.Data), finished(job), ruleOf(job, names)
	r.Masked = maskedFields(l)
	r.TimeZone = l.TimeZone
	r.Timeout = l.Timeout
	r.Successor, r.FirstRun = succession(job)
	r.Trace = l.Trace
	if job.FirstClaimed != 0 {
		r.Run, r.Started = eventlog.RunOfItem(job.ID), started(job, l.Run)
		r.Result, r.Error, r.Waiting = l.Run.Result, l.Run.Error, Waiting(job)
		r.ColdStart = coldStart(l.Run, names.FunctionOf(job))
		r.Progress = Progress(job)
	}
	r.CanceledBy, r.CancelReason = canceled(job)
	return r
}

func meta(job *projection.Job) api.Meta {
	return api.Meta{
		ID: job.ID, Name: job.Live.Name, CreatedDate: job.Created, ModifiedDate: job.Live.Modified,
		CreatedBy: job.Live.CreatedBy, ModifiedBy: job.Live.ModifiedBy, Revision: uint64(job.Revision), Seq: job.Seq,
	}
}

// canceled names the user that canceled a job, and the reason. A cancel is a job's last change.
func canceled(job *projection.Job) (by, reason string) {
	if job.Status != projection.Canceled {
		return "", ""
	}
	return job.Live.ModifiedBy, job.Live.CancelReason
}

// succession names the item to which a job has handed its work on, and the run whose work it continues.
func succession(job *projection.Job) (successor, firstRun string) {
	if job.HandsOn {
		successor = job.Live.Successor
	}
	if job.Kind == projection.KindItem {
		firstRun = job.Live.Continues
	}
	return successor, firstRun
}

func maskedData(data jsontext.Value) []string {
	if encrypted.In(data) {
		return []string{"data"}
	}
	return nil
}

func maskedFields(l *projection.LiveJob) []string {
	fields := maskedData(l.Data)
	if l.Run != nil && len(l.Run.Masks) > 0 {
		fields = append(fields, "result")
	}
	return fields
}

func orEmpty(d jsontext.Value) jsontext.Value {
	if d == nil {
		return jsontext.Value("{}")
	}
	return d
}

// started is when the last attempt began. For an open attempt it is the time of the claim, as an
// executor has a free slot then. A run with steps goes on in each attempt, so it began with the first.
func started(job *projection.Job, r *projection.Execution) eventlog.Time {
	if job.HasStepsOfCode() {
		return job.FirstClaimed
	}
	if r.Open {
		return r.Claimed
	}
	return r.Ended.Started
}

// finished is when the last attempt ended. If no attempt ever began, it is when the job ended.
func finished(job *projection.Job) eventlog.Time {
	switch {
	case !job.Status.Final():
		return 0
	case job.Live.Run == nil || job.Live.Run.Ended.Finished == 0 || job.Progress().Wait != nil:
		return job.Live.Modified
	}
	return job.Live.Run.Ended.Finished
}

// coldStart is that of the last attempt. It is nil while an attempt is open, as Ended is then about the one before.
// f is nil if the run has no function.
func coldStart(r *projection.Execution, f *projection.Function) *api.ColdStart {
	cold := r.Ended.ColdStart
	if cold == nil || r.Open {
		return nil
	}

	keeps := f != nil && f.KeepsWorker()
	return &api.ColdStart{ColdStart: *cold, Words: ColdWords(cold.Reason, keeps)}
}

// Progress is the stored progress that still applies to a job, or nil. A run with steps continues in each attempt, while
// other runs start over.
func Progress(job *projection.Job) *eventlog.Progress {
	run := job.Live.Run
	if run != nil && (job.Status.Final() || run.RetryAt != 0 || job.HasSteps()) {
		return run.Ended.Progress
	}

	return nil
}

// SourceOf says what caused a run: an item, a trigger or a call.
func SourceOf(job *projection.Job) api.Source {
	switch job.Kind {
	case projection.KindTrigger:
		return api.Source{Kind: "trigger", ID: job.Trigger}
	case projection.KindCall:
		return api.Source{Kind: "call", ID: job.Target}
	case projection.KindItem:
	}
	return api.Source{Kind: "item", ID: job.ID}
}

// Run is the record of a run. Live must be set, and for the run of an item also Live.Run.
func Run(job *projection.Job, names *projection.State) *api.Run {
	l, run := job.Live, job.Live.Run
	if run == nil {
		run = new(projection.Execution)
	}
	r := &api.Run{
		Meta: meta(job), Source: SourceOf(job), Manual: l.Manual, Backfill: job.Backfill, Priority: l.Priority, Pool: l.Pool,
		ScheduledFor: job.RunDateTime, Status: api.Status(job.Status.String()), Attempt: run.Attempts(),
		FunctionVersion: cmp.Or(job.Pinned(), run.Ended.FunctionVersion), Data: orEmpty(l.Data),
		RunningUser: userRef(names, l.Runner()), RetryOf: job.RetryOf, Try: job.Try, Key: job.Key, Rule: ruleOf(job, names), Executor: run.Executor,
		Started: started(job, run), Finished: finished(job), LatenessMS: run.Lateness, RetryAt: run.RetryAt,
		Result: run.Result, Error: run.Error, Masked: maskedFields(l),
		Logs: append([]eventlog.LogLine{}, run.Ended.Logs...), LogsTruncated: run.Ended.LogsTruncated,
		CalledBy: l.CalledBy, About: about(l), Waiting: Waiting(job), Signals: keptSignals(job), HasSteps: job.HasStepsOfCode(), FileCount: len(l.Files),
		Sandbox: run.Ended.Sandbox, Stopped: run.Ended.Stopped, ColdStart: coldStart(run, names.FunctionOf(job)),
		Progress: Progress(job),
	}
	if l.Draft != nil {
		r.Draft = true
		r.FunctionVersion = 0
		r.ColdStart = nil // each draft has one, and no setting of the function avoids it
	}

	r.Successor, r.FirstRun = succession(job)
	r.ID, r.CreatedDate = job.RunID(), job.RunSince()
	r.Trace = l.Trace
	r.Function, r.Automation = Target(names, job.Target)
	r.Title = title.Of(job, names)
	r.TaskAliases = taskAliases(names, job.Target)
	r.CanceledBy, r.CancelReason = canceled(job)
	return r
}
