package projection

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Never is when a wait or a pause without an end is over: the last moment that events can name.
const Never eventlog.Time = 253_402_300_799_999

// Progress is how far a job has come with its steps and signals. The steps that have ended are rows of their own.
type Progress struct {
	// Version is that of the code, or the automation's revision, with which the run goes on; 0 before it has stored a step.
	Version int           `json:"version" cbor:"1,keyasint,omitempty"`
	Steps   int           `json:"steps" cbor:"2,keyasint,omitempty"` // how many have ended
	Bytes   int           `json:"bytes" cbor:"3,keyasint,omitempty"` // their sizes
	Last    eventlog.Time `json:"last" cbor:"4,keyasint,omitempty"`  // when the last one ended
	// LastError is set if the last one has failed as it was stored. Its executor may ask again.
	LastError *eventlog.Error `json:"last_error" cbor:"9,keyasint,omitempty"`
	// Wait is set from the end of an attempt in a wait, at Since, until the end of that step.
	Wait  *eventlog.Wait `json:"wait" cbor:"5,keyasint,omitempty"`
	Since eventlog.Time  `json:"since" cbor:"6,keyasint,omitempty"`
	Calls *Calls         `json:"calls" cbor:"7,keyasint,omitempty"` // of Wait
	// Signals wait for a step that takes them, the oldest first. An event replaces the list.
	Signals []Signal `json:"signals" cbor:"8,keyasint,omitempty"`
	// Partial is that of the run's eventlog.Journal.
	Partial *eventlog.Partial `json:"partial" cbor:"10,keyasint,omitempty"`
	// PlainKey is that of the last eventlog.Suspended.
	PlainKey bool `json:"plain_key" cbor:"50,keyasint,omitempty"`
	// KeptCalls are of the run that this one repeats, until this one makes the same calls. An event replaces the list.
	KeptCalls []eventlog.KeptCalls `json:"kept_calls" cbor:"55,keyasint,omitempty"`
	// FailedCalls are those of the main thread's last step, if that has failed.
	FailedCalls *eventlog.KeptCalls `json:"failed_calls" cbor:"56,keyasint,omitempty"`
	// CallRerun is the first rerun of a call that has ended since the run's last calls began. It may be pruned before the run.
	CallRerun string `json:"call_rerun,omitzero" cbor:"57,keyasint,omitempty"`
	// Choices is how many of Steps have choices, and ChoiceBytes their part of Bytes. They have limits of their own.
	Choices     int `json:"choices,omitzero" cbor:"71,keyasint,omitempty"`
	ChoiceBytes int `json:"choice_bytes,omitzero" cbor:"72,keyasint,omitempty"`
	// FailedSteps is how many of Steps have an error.
	FailedSteps int `json:"failed_steps,omitzero" cbor:"81,keyasint,omitempty"`
	// TaskRetries is how many of Steps are the retries of a Celery task.
	TaskRetries int `json:"task_retries,omitzero" cbor:"82,keyasint,omitempty"`
	// MaskBytes is the stored size of the masks of the steps that have ended.
	MaskBytes int `json:"mask_bytes,omitzero" cbor:"70,keyasint,omitempty"`
	// ChecksumBytes is the size of their checksums.
	ChecksumBytes int `json:"checksum_bytes,omitzero" cbor:"120,keyasint,omitempty"`
	// Strict is that of the run's first eventlog.StepEnded or eventlog.Suspended.
	Strict bool `json:"strict,omitzero" cbor:"125,keyasint,omitempty"`

	// FanOutBytes is the part of Bytes that call_each has returned. It does not count towards the limit of other steps.
	FanOutBytes int `json:"fan_out_bytes,omitzero" cbor:"110,keyasint,omitempty"`
	// CallRows is the highest number of an eventlog.CallRow.
	CallRows int `json:"call_rows,omitzero" cbor:"111,keyasint,omitempty"`
	// Large says that the run has had an eventlog.FanOut or a Copy.
	Large bool `json:"large,omitzero" cbor:"112,keyasint,omitempty"`
	// Staged lasts until the next wait, and Copy until it is done. An event replaces them.
	Staged *Staged   `json:"staged,omitzero" cbor:"113,keyasint,omitempty"`
	Copy   *WorkCopy `json:"copy,omitzero" cbor:"114,keyasint,omitempty"`
}

// Signal is a signal as code gets it.
type Signal struct {
	Name string         `json:"name"`
	Data jsontext.Value `json:"data"`
	User string         `json:"user"`
	Time eventlog.Time  `json:"time"`
	// FromRule has the id of the rule that has sent it. The step records it beside its result, so code does not get it.
	FromRule eventlog.Ref `json:"from_rule,omitzero" cbor:"from_rule,omitzero"`
}

// HasSteps says that a run has begun to store steps.
func (job *Job) HasSteps() bool { return job.Pinned() != 0 }

// BeganEarlier says that a run has stored its first step or wait under release 0.7.0, or before it.
func (job *Job) BeganEarlier() bool { return job.HasSteps() && !job.Live.Progress.Strict }

// Pinned is Progress.Version; 0 for a job without steps.
func (job *Job) Pinned() int {
	if job.Live == nil || job.Live.Progress == nil {
		return 0
	}
	return job.Live.Progress.Version
}

// Waiting is the step for which an open job waits; nil if there is none.
func (job *Job) Waiting() *eventlog.Wait {
	if job.Live == nil || job.Live.Progress == nil || job.Status.Final() {
		return nil
	}
	return job.Live.Progress.Wait
}

// WaitsWithoutEnd says that a job has no due time: only a signal or the end of its calls makes it due.
func (job *Job) WaitsWithoutEnd() bool { return job.Waiting() != nil && job.Live.Due == Never }

// Progress is a copy of the job's Progress. It is empty for a job without steps and signals.
func (job *Job) Progress() Progress {
	if job.Live == nil || job.Live.Progress == nil {
		return Progress{}
	}
	return *job.Live.Progress
}

func (job *Job) progress() *Progress {
	if job.Live.Progress == nil {
		job.Live.Progress = new(Progress)
	}
	return job.Live.Progress
}

func (job *Job) suspended(e *eventlog.Event, d *eventlog.Suspended) {
	ended := d.Ended
	ended.Logs = nil // it may wait for months, and the log has them
	job.ended(ended, nil)
	l := job.progress()
	l.Version, l.Wait, l.Since = d.FunctionVersion, new(d.Wait), e.Time
	l.PlainKey = d.PlainKey
	l.Strict = l.Strict || d.Strict
	job.Status, job.Live.Due = Queued, cmp.Or(d.Wait.Until, Never)
	if d.Calls != nil {
		job.awaitCalls(d.Wait.Step, d.Calls)
		job.Live.Due = e.Time // to start them
	}
	l.Staged = nil
}

// stepEnded also ties the run to its code, and starts the counts of failures and losses again. Choices do neither.
func (job *Job) stepEnded(e *eventlog.Event, d *eventlog.StepEnded) {
	l, r := job.progress(), job.run()
	l.Steps = d.Number
	l.Bytes += d.Size()
	l.MaskBytes += d.Masks.StoredSize()
	l.countKind(&d.RunStep)
	if d.Choices {
		l.LastError = nil
		return
	}

	l.Version = d.Version
	l.Strict = l.Strict || d.Strict
	l.Last = d.Finished
	if n := slices.IndexFunc(l.Signals, func(s Signal) bool { return s.Name == d.Signal && (l.Wait == nil || l.Wait.Admits(s.User)) }); n >= 0 {
		l.Signals = slices.Concat(l.Signals[:n], l.Signals[n+1:])
	}
	l.endCalls(&d.RunStep)
	r.noteStep(&d.RunStep)
	l.Wait, l.Since, l.Calls, l.LastError = nil, 0, nil, nil
	if d.Replaces(l.Partial) {
		l.Partial = nil
	}
	r.Failures, r.Losses, r.Snoozes, r.Error, r.RetryAt, r.Expires = 0, 0, 0, nil, 0, 0
	r.PlannedLosses = 0
	r.WorkerLosses = 0
	if job.Status == Queued {
		job.Live.Due = e.Time
	} else {
		l.LastError = d.Error
	}
}

func (job *Job) signaled(e *eventlog.Event, d *eventlog.Signaled) {
	l, signal := job.progress(), Signal{Name: d.Name, Data: d.Data, User: e.Actor, Time: e.Time, FromRule: d.FromRule}
	if d.PassedOn != nil {
		signal.User, signal.Time = d.PassedOn.User, d.PassedOn.Time
	}
	l.Signals = append(slices.Clip(l.Signals), signal)
}

// countKeptSteps counts the steps that a new run keeps of the one that it repeats.
func (job *Job) countKeptSteps(steps []eventlog.RunStep, partial *eventlog.Partial, calls []eventlog.KeptCalls) {
	if len(steps) == 0 && partial == nil && len(calls) == 0 {
		return
	}
	job.Live.KeepsSteps = true

	l := job.progress()
	l.Partial = partial
	l.KeptCalls = calls
	for n := range steps {
		l.Steps++
		l.Bytes += steps[n].Size()
		l.MaskBytes += steps[n].Masks.StoredSize()
		l.countKind(&steps[n])
	}
}

func (l *Progress) countKind(step *eventlog.RunStep) {
	l.ChecksumBytes += step.Checksums.Size()
	if step.Kind == eventlog.StepCallEach {
		returned := eventlog.RunStep{Result: step.Result, Failures: step.Failures, Masks: step.Masks}
		l.FanOutBytes += returned.Size()
	}

	switch {
	case step.Choices:
		l.Choices++
		l.ChoiceBytes += step.Size()
	case step.Error != nil:
		l.FailedSteps++
	case IsTaskRetry(step):
		l.TaskRetries++
	}
}
