package projection

import (
	"cmp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/canvas"
)

// Kind is what a run came from.
type Kind uint8

// The kinds. An item and its run are one Job.
const (
	KindItem Kind = iota
	KindTrigger
	KindCall
)

// Job is whatever runs once: a scheduled item, or the run of a trigger or a call.
type Job struct {
	ID           string        `json:"id" cbor:"1,keyasint"`
	Target       string        `json:"target" cbor:"2,keyasint"` // id of a function or an automation
	Created      eventlog.Time `json:"created" cbor:"3,keyasint"`
	RunDateTime  eventlog.Time `json:"run_date_time" cbor:"4,keyasint"`
	FirstClaimed eventlog.Time `json:"first_claimed" cbor:"5,keyasint,omitempty"` // 0 unless its code may have begun
	Seq          uint64        `json:"seq" cbor:"6,keyasint"`                     // of the commit with the last event
	Revision     uint32        `json:"revision" cbor:"7,keyasint"`
	Status       Status        `json:"status" cbor:"9,keyasint"`
	Kind         Kind          `json:"kind" cbor:"11,keyasint,omitempty"`
	// Scheduled says that the code of a run created it: see ItemSpec.ScheduledBy.
	Scheduled bool `json:"scheduled" cbor:"14,keyasint,omitempty"`
	// Try says that somebody tried the function while writing it: see RunCreated.Try.
	Try bool `json:"try" cbor:"20,keyasint,omitempty"`
	// Backfill marks a run of a backfill. It is Manual, too.
	Backfill bool `json:"backfill" cbor:"33,keyasint,omitempty"`
	// CatchUpAll marks an occurrence of a trigger with catch_up all. Later occurrences do not resolve its failure.
	CatchUpAll bool `json:"catch_up_all" cbor:"60,keyasint,omitempty"`
	// Repeated says that this run is the Original of another one.
	Repeated bool `json:"repeated" cbor:"32,keyasint,omitempty"`
	// HandsOn says that the run has completed with a Successor, so its work is not done yet.
	HandsOn bool `json:"hands_on,omitzero" cbor:"61,keyasint,omitempty"`
	// Follows says that the job begins only when the other jobs of its key have ended.
	Follows bool `json:"follows,omitzero" cbor:"62,keyasint,omitempty"`
	// NamedByKey says that it was created with its key as its name. Such a name is content.
	NamedByKey bool `json:"named_by_key" cbor:"31,keyasint,omitempty"`
	// Failure is the same for runs that failed with the same error, and 0 for all others.
	Failure uint32 `json:"failure" cbor:"21,keyasint,omitempty"`
	// Took is how many milliseconds the last attempt took that has ended, at least 1. It is 0 if the code did not start,
	// or its executor was lost. For a run with steps, it is the sum of the attempts.
	Took   uint32 `json:"took" cbor:"22,keyasint,omitempty"`
	Name   string `json:"name" cbor:"17,keyasint"`
	Runner string `json:"runner" cbor:"18,keyasint"` // id of the user that it runs as
	Key    string `json:"key" cbor:"23,keyasint,omitempty"`
	Rule   string `json:"rule" cbor:"24,keyasint,omitempty"`   // id of the rule that made it
	Caller string `json:"caller" cbor:"25,keyasint,omitempty"` // id of the run whose step has started it
	// Trigger and Fired are of a trigger's run: the trigger's id, and the
	// sequence of the commit with its TriggerFired.
	Trigger string `json:"trigger" cbor:"12,keyasint,omitempty"`
	Fired   uint64 `json:"fired" cbor:"13,keyasint,omitempty"`
	// Live is nil only in an Entry.
	Live *LiveJob `json:"live" cbor:"10,keyasint,omitempty"`
	// RetryOf is the run that this one repeats; "" if it repeats none.
	RetryOf string `json:"retry_of" cbor:"16,keyasint,omitempty"`
	// Batch identifies the request that made a run with RetryOf: see BatchOf.
	Batch uint64 `json:"batch" cbor:"19,keyasint,omitempty"`
	// Arrival grows with the position of the job's creation in the log. Request is the same for the jobs of one request of
	// many. Both are 0 for the run of a trigger, in a row that an earlier release has restated, in an Entry, and from JobFromLog.
	Arrival uint64 `json:"arrival" cbor:"45,keyasint,omitempty"`
	Request uint32 `json:"request" cbor:"46,keyasint,omitempty"`
	// Counts is nil unless a rule has counted further messages in the item.
	Counts *Counts `json:"counts" cbor:"30,keyasint,omitempty"`
}

// LiveJob has the fields of a job that indexes lack. The references of its spec are empty:
// Job.Target says what it runs.
type LiveJob struct {
	Name string `json:"name"` // as Job.Name; here events can update it
	eventlog.ItemSpec
	eventlog.Merged
	eventlog.Provenance
	CreatedBy  string        `json:"created_by"`
	ModifiedBy string        `json:"modified_by"`
	Modified   eventlog.Time `json:"modified_date"`
	// SetRevision is that of the last event that changed a field callers set.
	SetRevision uint32 `json:"set_revision"`
	// Due is when the next attempt may begin.
	Due eventlog.Time `json:"due"`
	Run *Execution    `json:"run,omitempty"` // nil before the first claim
	// TimeZone is that of the trigger or the item whose work this is; "" is UTC.
	TimeZone string `json:"time_zone,omitempty"`
	// FirstDue is when the work of a rerun or a call was first due, or the time from which a calendar has moved it; else 0.
	FirstDue eventlog.Time `json:"first_due,omitempty"`
	// FirstTrigger is the trigger whose run this one repeats. Runs of earlier releases lack it.
	FirstTrigger string `json:"first_trigger,omitempty"`
	// DataFrom is that of the eventlog.ItemCreated, which reruns inherit.
	DataFrom string `json:"data_from,omitzero" cbor:"data_from,omitempty"`
	// Handles is nil unless the job is that of a failure handler.
	Handles *eventlog.JobFailure `json:"handles,omitzero" cbor:"handles,omitempty"`
	// Manual marks a run of a trigger by hand.
	Manual bool `json:"manual,omitempty"`
	// Forked says that the run is the Original of several. Rows that an earlier release has restated lack it.
	Forked bool `json:"forked,omitzero" cbor:"forked,omitempty"`
	// FiredBy is the trigger's revision that made the run.
	FiredBy uint64 `json:"fired_by,omitempty"`
	// Progress is nil for a job without steps and signals.
	Progress *Progress          `json:"progress" cbor:"progress,omitempty"`
	CalledBy *eventlog.CalledBy `json:"called_by" cbor:"called_by,omitempty"`
	Timeout  eventlog.Duration  `json:"timeout" cbor:"timeout,omitempty"` // 0: the function's
	// Successor is the first item to which the last attempt has handed its work on.
	Successor string `json:"successor,omitzero" cbor:"successor,omitempty"`
	// PartOf is that of the item's eventlog.Succession, or nil. Its value never changes.
	PartOf *eventlog.PartOf `json:"part_of,omitzero" cbor:"part_of,omitempty"`
	// Continues, FirstCaller and CallerKey are those of the run's eventlog.RunCreated. An item continues Succession.FirstRun.
	Continues   string            `json:"continues,omitzero" cbor:"continues,omitempty"`
	FirstCaller string            `json:"first_caller,omitzero" cbor:"first_caller,omitempty"`
	CallerKey   *eventlog.RuleKey `json:"caller_key,omitzero" cbor:"caller_key,omitempty"`
	// InheritedUser is the current_user of a run that continues the work of a departed user, or nil.
	InheritedUser *eventlog.FormerUser `json:"inherited_user,omitzero" cbor:"inherited_user,omitempty"`
	// Work and OtherUser are those of the run's eventlog.RunCreated. State.Work knows the work of every job.
	Work      string `json:"work,omitzero" cbor:"work,omitempty"`
	OtherUser bool   `json:"other_user,omitzero" cbor:"other_user,omitempty"`
	// WorkID is that of the run's eventlog.RunCreated. State.WorkID knows that of every job.
	WorkID string `json:"work_id,omitzero" cbor:"work_id,omitempty"`
	// KeepsSteps says that the run began with steps or calls of its Original.
	KeepsSteps bool `json:"keeps_steps,omitzero" cbor:"keeps_steps,omitempty"`
	// MessagePosition is that of the message from which a rule has made the item, as in MissedMessage. For a resend, it is that
	// of the original. It is 0 for other jobs, and where Job.Arrival is unknown.
	MessagePosition uint64 `json:"message_position,omitzero" cbor:"70,keyasint,omitempty"`
	// ReactsTo is the run on whose event a rule or an abort report has made the item. Rows that an earlier release has restated
	// lack it.
	ReactsTo string `json:"reacts_to,omitzero" cbor:"71,keyasint,omitempty"`
	// Canvas follows from the data of an item. It is nil unless that is a message in a Celery canvas.
	Canvas *canvas.Place `json:"canvas,omitzero" cbor:"72,keyasint,omitempty"`
	// WrittenBy is that of the eventlog.ItemCreated. Rows that an earlier release has restated lack it.
	WrittenBy string `json:"written_by,omitzero" cbor:"73,keyasint,omitempty"`
	// Draft is the unsaved code that the run tests, or nil.
	Draft *eventlog.Draft `json:"draft,omitzero" cbor:"draft,omitempty"`
	// Stopping is the reason of a CancelRequested; "" if there was none.
	Stopping string `json:"stopping" cbor:"stopping,omitempty"`
	// CancelReason is why it was canceled.
	CancelReason string `json:"cancel_reason" cbor:"cancel_reason,omitempty"`
	// ArrivedInHold is the Hold.Since of the last hold during which the job was created or counted a message; else 0.
	ArrivedInHold eventlog.Time `json:"arrived_in_hold" cbor:"arrived_in_hold,omitempty"`
	// Answers are those of valstorm.schedule, outside of finished steps. An event replaces the list, or appends to it.
	Answers []eventlog.ScheduleAnswer `json:"answers" cbor:"answers,omitempty"`
	// Files are those that the run has attached, oldest first. An event replaces the list.
	Files []File `json:"files,omitzero" cbor:"files,omitempty"`
}

// RunID is the id of the job's run.
func (job *Job) RunID() string {
	if job.Kind == KindItem {
		return eventlog.RunOfItem(job.ID)
	}
	return job.ID
}

// Original is the run that the job reruns, or that it continues as a call, in a backfill or as a successor; else "". Live must be set.
func (job *Job) Original() string { return cmp.Or(job.RetryOf, job.Live.Continues) }

// RunSince is when the job's run was created. For an item that is its first claim, 0 before it.
func (job *Job) RunSince() eventlog.Time {
	if job.Kind == KindItem {
		return job.FirstClaimed
	}
	return job.Created
}

// Runner is the user that the job runs as.
func (l *LiveJob) Runner() string { return cmp.Or(string(l.RunningUser), l.CreatedBy) }

// RetryOr is the job's retry, or else that of its function.
func (l *LiveJob) RetryOr(of eventlog.Retry) eventlog.Retry {
	if l.Retry != nil {
		return *l.Retry
	}
	return of
}

// TimeoutOr is the job's timeout, or else that of its function. It is 0 for a task without a limit.
func (l *LiveJob) TimeoutOr(of eventlog.Duration) eventlog.Duration { return cmp.Or(l.Timeout, of) }

// Size is about how many bytes callers stored with the job, and its code returned. Live must be set.
func (job *Job) Size() int {
	size := len(job.Live.Data)
	if job.Live.Run != nil {
		size += len(job.Live.Run.Result)
	}
	return size
}

// Copy is a copy that later events do not change.
func (job *Job) Copy() Job {
	c := *job
	if job.Live != nil {
		live := *job.Live
		live.Answers = slices.Clip(live.Answers)
		if live.Run != nil {
			run := *live.Run
			live.Run = &run
		}
		if live.Progress != nil {
			if live.Progress = new(*live.Progress); live.Progress.Calls != nil {
				live.Progress.Calls = new(*live.Progress.Calls)
				live.Progress.Calls.Results = slices.Clone(live.Progress.Calls.Results)
				live.Progress.Calls.Runs = slices.Clone(live.Progress.Calls.Runs)
				live.Progress.Calls.HandedOn = slices.Clone(live.Progress.Calls.HandedOn)
			}
		}
		c.Live = &live
	}
	return c
}

// JobFromLog folds the events of one job, oldest first, into its record as it was then.
// seqs are the sequences of their commits. A trigger's run begins with its TriggerFired. See also Base.
func JobFromLog(events []eventlog.Event, seqs []uint64) Job {
	var job Job
	if _, base := Base(events); base != nil {
		job, events, seqs = *base, events[1:], seqs[1:]
	}
	for n := range events {
		if d, ok := events[n].Data.(*eventlog.TriggerFired); ok {
			job.fired(&events[n], d, seqs[n])
		} else {
			job.apply(&events[n], seqs[n])
		}
	}
	return job
}

func (job *Job) apply(e *eventlog.Event, seq uint64) {
	if job.Live == nil {
		job.Live = new(LiveJob)
	}
	job.noteCount(e)
	job.applyToAnswers(e)
	job.Seq, job.Revision = seq, uint32(e.Revision)
	job.Live.Modified, job.Live.ModifiedBy = e.Time, e.Actor
	switch d := e.Data.(type) {
	case *eventlog.ItemCreated:
		job.created(e, d)
	case *eventlog.RunCreated:
		job.called(e, d)
	case *eventlog.Updated:
		_ = d.Apply(job.Live) // a field that cannot be read stays as it was: a fold never refuses
		job.specChanged(e)
		if r := job.Live.Run; r != nil {
			r.Declined = nil
		}
	case *eventlog.Claimed:
		job.claimed(e, d, seq)
	case *eventlog.Interrupted:
		job.interrupted(e, d)
	// If the clock went back, the job is still not due earlier than before.
	case *eventlog.RetryScheduled:
		job.Status, job.Live.Due = Queued, max(d.RetryAt, job.Live.Due)
		job.ended(d.Ended, &d.Error)
		r := job.run()
		r.RetryAt = d.RetryAt
		r.Snoozes = 0
		if !d.ByTask {
			r.Failures++
		}
	case *eventlog.Snoozed:
		job.Status, job.Live.Due = Queued, max(d.Until, job.Live.Due)
		job.ended(d.Ended, nil)
		r := job.run()
		r.RetryAt, r.Snoozes = d.Until, r.Snoozes+1
		r.DoubtfulError = cmp.Or(d.DoubtfulError, r.DoubtfulError)
	case *eventlog.RetryAdvanced:
		job.Live.Due = d.RetryAt
		job.run().RetryAt = d.RetryAt
	case *eventlog.Suspended:
		job.suspended(e, d)
	case *eventlog.StepEnded:
		job.stepEnded(e, d)
	case *eventlog.CallsStaged:
		job.callsStaged(d)
	case *eventlog.WorkCopied:
		job.workCopied(d)
	case *eventlog.FileAttached:
		job.fileAttached(e, d)
	case *eventlog.Signaled:
		job.signaled(e, d)
	case *eventlog.HandedOver:
		job.handedOver(e, d)
	case *eventlog.CancelRequested:
		job.Live.Stopping = d.Reason
	case *eventlog.Completed:
		job.Status = Completed
		job.ended(d.Ended, nil)
		job.run().Result = d.Result
		job.run().Masks = d.Masks
		job.HandsOn = d.Successor != ""
		job.Live.Successor = d.Successor
	case *eventlog.Failed:
		job.Status, job.Failure = Failed, failureOf(&d.Error)
		job.ended(d.Ended, &d.Error)
	case *eventlog.Canceled:
		job.Status, job.Live.CancelReason = Canceled, d.Reason
		if job.Live.Run != nil && job.Live.Run.Open { // else its last attempt ended before
			job.ended(d.Ended, nil)
		}
	}
}

func (job *Job) created(e *eventlog.Event, d *eventlog.ItemCreated) {
	job.ID, job.Created, job.Status, job.Scheduled = e.Subject, e.Time, Queued, d.ScheduledBy != ""
	job.Live.Name, job.Live.ItemSpec, job.Live.CreatedBy = d.Name, d.ItemSpec, e.Actor
	job.Live.Timeout = d.Timeout
	job.Live.TimeZone = d.TimeZone
	job.Live.Merged = d.Merged
	job.Live.Provenance = d.Provenance
	job.Live.DataFrom = d.DataFrom
	job.Live.Handles = d.Handles
	job.Live.WrittenBy = d.WrittenBy
	job.Live.InheritedUser = d.InheritedUser
	if d.AbortOf != "" {
		job.Live.ReactsTo = eventlog.RunOfItem(d.AbortOf)
	}
	job.succeed(d.Succession)
	job.Follows = d.Follows
	job.Key, job.Rule, job.NamedByKey = d.Key, string(d.Rule), namedByKey(d.Name, d.Key)
	job.specChanged(e)
}

// specChanged notes what follows from the fields that callers set.
func (job *Job) specChanged(e *eventlog.Event) {
	l := job.Live
	if target := l.Target(); target != "" {
		job.Target = target
	}
	l.Function, l.Automation = eventlog.Ref{}, eventlog.Ref{}
	if job.RunDateTime != l.RunDateTime {
		job.RunDateTime, l.Due = l.RunDateTime, l.RunDateTime
	}
	job.Name, job.Runner = l.Name, l.Runner()
	l.SetRevision = uint32(e.Revision)
	job.noteCanvas()
}

// fired makes the run of a trigger. It has no event of its own yet.
func (job *Job) fired(e *eventlog.Event, d *eventlog.TriggerFired, seq uint64) {
	*job = Job{
		ID: d.Run, Kind: KindTrigger, Trigger: e.Subject, Fired: seq, Backfill: d.Backfill != nil,
		Target: d.Function.ID + d.Automation.ID, Created: e.Time, RunDateTime: d.ScheduledFor,
		Name: d.Name, Runner: cmp.Or(d.RunningUser, e.Actor), Seq: seq,
		Live: &LiveJob{
			ItemSpec: eventlog.ItemSpec{Data: d.Data, RunningUser: eventlog.UserID(d.RunningUser), Retry: d.Retry, Priority: d.Priority, StartWithin: d.StartWithin},
			Name:     d.Name, CreatedBy: e.Actor, ModifiedBy: e.Actor, Modified: e.Time,
			Due: max(d.ScheduledFor, d.Due), TimeZone: d.TimeZone, FirstDue: d.MovedFrom, Manual: d.Manual, FiredBy: e.Revision,
			Continues: d.Continues, Answers: slices.Clip(d.Answers), InheritedUser: d.InheritedUser,
		},
	}
	job.Live.Pool = d.Pool
	job.Live.Timeout = d.Timeout
	job.Live.Trace = d.Trace
	job.countKeptSteps(d.Steps, nil, d.KeptCalls)
	job.beginCopy(d.CopyFrom)
}

// called makes the run of a call.
func (job *Job) called(e *eventlog.Event, d *eventlog.RunCreated) {
	job.ID, job.Kind, job.Created, job.Status = e.Subject, KindCall, e.Time, Queued
	job.Target, job.RunDateTime, job.Name = d.Function.ID+d.Automation.ID, d.ScheduledFor, d.Name
	l := job.Live
	l.Name, l.Data, l.CreatedBy, l.RunningUser = d.Name, d.Data, e.Actor, eventlog.UserID(d.RunningUser)
	l.Due, l.Retry, l.TimeZone, l.FirstDue = d.ScheduledFor, d.Retry, d.TimeZone, d.FirstScheduledFor
	l.FirstTrigger = d.FirstTrigger
	l.Priority = d.Priority
	l.Pool = d.Pool
	l.Draft = d.Draft
	l.Merged = d.Merged
	l.Provenance = d.Provenance
	l.DataFrom = d.DataFrom
	l.Handles = d.Handles
	l.InheritedUser = d.InheritedUser
	job.Key, l.Key, l.Rule, l.Count, l.LedBy = d.Key, cmp.Or(d.Key, d.FirstKey), d.Rule, d.Count, d.LedBy
	job.RetryOf, job.Try, job.Runner, job.NamedByKey = d.RetryOf, d.Try, l.Runner(), namedByKey(d.Name, l.Key)
	if l.CalledBy, l.Timeout = d.CalledBy, d.Timeout; d.CalledBy != nil {
		job.Caller = d.CalledBy.Run
		l.Continues = d.Continues
	}

	job.Follows = d.Follows
	l.FirstCaller = d.FirstCaller
	l.CallerKey = d.CallerKey
	if d.CallerKey != nil { // the code of a call sees no key, also in a rerun that queues
		l.Key = ""
	}

	l.Work = d.Work
	l.WorkID = d.WorkID
	l.OtherUser = d.OtherUser
	job.countKeptSteps(d.Steps, d.Partial, d.KeptCalls)
	job.beginCopy(d.CopyFrom)
	if d.RetryOf != "" {
		job.Batch = BatchOf(e.Cause, e.Actor)
	}
}
