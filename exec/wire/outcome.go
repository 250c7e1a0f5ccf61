package wire

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"time"
)

// ReportType is the CloudEvents type of a report.
const ReportType = "belfry.run.reported"

// Report tells the leader how an attempt ended, as a CloudEvent 1.0 in structured
// JSON. The executor repeats it until Stored acknowledges it.
type Report struct {
	SpecVersion string    `json:"specversion"` // "1.0"
	ID          string    `json:"id"`          // <incarnation>/<run>/<attempt>
	Source      string    `json:"source"`      // /belfry/exec/<executor>
	Type        string    `json:"type"`        // ReportType
	Subject     string    `json:"subject"`     // the run's id
	Time        time.Time `json:"time"`
	Data        Outcome   `json:"data"`
}

// Reports are those of one message: a Report alone, or a list in the batch format of CloudEvents. The subject of a list has the
// partition of its first report.
type Reports []Report

// UnmarshalJSONFrom reads both forms.
func (r *Reports) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	if d.PeekKind() == jsontext.KindBeginArray {
		return json.UnmarshalDecode(d, (*[]Report)(r))
	}
	*r = make(Reports, 1)
	return json.UnmarshalDecode(d, &(*r)[0])
}

// OutcomeKind says how an attempt ended.
type OutcomeKind string

// How an attempt can end on an executor.
const (
	Completed OutcomeKind = "completed" // Result is set
	Failed    OutcomeKind = "failed"    // the code raised, or broke a limit; Error is set
	TimedOut  OutcomeKind = "timed_out" // Error is set
	Canceled  OutcomeKind = "canceled"  // stopped by Cancel
	Waiting   OutcomeKind = "waiting"   // the code waits in a step; Wait is set
	// HandedBack means that the attempt never began (see Outcome.Unstarted), or that its executor stops and has ended it
	// between two steps. No work was broken off.
	HandedBack OutcomeKind = "handed_back"
	// CodeMissing means that the executor lacks this version of the code. The attempt stays open.
	CodeMissing OutcomeKind = "code_missing"
	// Lost means that the executor or its runtime failed or was stopped. The code may have run.
	Lost OutcomeKind = "lost"
)

// ErrorExecutorStopped is the Error.Type of a Lost attempt whose executor was told to stop.
const ErrorExecutorStopped = "ExecutorStopped"

// Values of Outcome.Stopped. Belfry first asks the code of an attempt to end, then kills it.
const (
	StoppedAsked  = "asked"  // the code ended after it was asked to
	StoppedKilled = "killed" // the processes were killed
)

// Snooze says which other runs wait with one that has snoozed.
type Snooze string

// The kinds of snoozes.
const (
	SnoozeGroup Snooze = "group" // its group, else its limit, else its function
	SnoozeLimit Snooze = "limit" // its limit, else its function
	SnoozeRun   Snooze = "run"   // no others
)

// Outcome is how an attempt ended. The Runtime sets the fields from Kind on. The executor sets the
// fields above.
type Outcome struct {
	Stream          string `json:"stream"`
	Incarnation     string `json:"incarnation"`
	Partition       int    `json:"partition"`
	Run             string `json:"run"`
	Attempt         int    `json:"attempt"`
	FunctionVersion int    `json:"function_version"`
	// Logs are the first lines of output. If LogsTruncated is true, there are more, and the log
	// stream has all of them.
	Logs          []LogLine `json:"logs,omitzero"`
	LogsTruncated bool      `json:"logs_truncated,omitzero"`
	// Progress is the last value that the code has reported, or nil.
	Progress *Progress `json:"progress,omitzero"`

	Kind     OutcomeKind    `json:"kind"`
	Started  time.Time      `json:"started,omitzero"` // when the function was called; zero if it never was
	Finished time.Time      `json:"finished"`
	Result   jsontext.Value `json:"result,omitzero"`
	Error    *Error         `json:"error,omitzero"`
	Wait     *Wait          `json:"wait,omitzero"`
	// Unmasked is set if Result is masked.
	Unmasked *Unmasked `json:"unmasked,omitzero"`
	// Secrets occur in the calls of Wait. The leader encrypts them, as it does the stored ones.
	Secrets []Secret `json:"secrets,omitzero"`
	// Steps are those that were in progress when the attempt failed or timed out. For each it was a try.
	Steps []Step `json:"steps,omitzero"`
	// Sandbox is the level in which the attempt ran; "" if it never began.
	Sandbox string `json:"sandbox,omitzero"`
	// ColdStart is nil if a warm worker served the attempt.
	ColdStart *ColdStart `json:"cold_start,omitzero"`
	// Stopped is set if Belfry stopped the attempt: StoppedAsked or StoppedKilled.
	Stopped string `json:"stopped,omitzero"`
	// Final says that a failed attempt must not be retried, whatever `retry` says. Either the code
	// did its work and only its result cannot be stored, or the code asked for it.
	Final bool `json:"final,omitzero"`
	// Recorded says that the application of a task has recorded this failure itself.
	Recorded bool `json:"recorded,omitzero"`
	// Redeliver says that a task has crashed, and that its application wants it to run again, whatever `retry` says.
	Redeliver bool `json:"redeliver,omitzero"`
	// UnfitVersions is set if a Failed task leaves the run to one of RunSpec.OtherVersions. It has RunSpec.AppDigest, and then
	// the ids of the others that cannot take it. Only with ReplayDiffers has the task begun.
	UnfitVersions []string `json:"unfit_versions,omitzero"`
	// ReplayAgain says that a replay has Failed, and has stored another answer of valstorm.patched for the next one to try.
	ReplayAgain bool `json:"replay_again,omitzero"`
	// Tries is how often the Steps have failed, if the worker counts that for concurrent steps. It then decides on the retry and
	// its backoff, in place of the failures of the run.
	Tries int `json:"tries,omitzero"`
	// RetryAfterMS is the delay before the next attempt that the code asked for. With 0, `retry`
	// decides.
	RetryAfterMS int64 `json:"retry_after_ms,omitzero"`
	// Snooze is set if the code has raised Snooze. The outcome is Failed.
	Snooze Snooze `json:"snooze,omitzero"`
	// RetryByTask says of a Snooze that the task's framework retries after Error.
	RetryByTask bool `json:"retry_by_task,omitzero"`
	// SharedBy is set if the attempt is Lost because its worker died: it is how many attempts that worker had, at least 2.
	// Any of them may be the cause. Error says how the worker died.
	SharedBy int `json:"shared_by,omitzero"`
	// Preparing says that the attempt is HandedBack because the executor has yet to install its packages.
	Preparing bool `json:"preparing,omitzero"`
	// Signaled says that the attempt's process got a signal to end from another program. A service
	// manager sends such signals to all processes of a service.
	Signaled bool `json:"signaled,omitzero"`
}

// Unstarted says that the attempt is handed back or declined, and none of its code has run. Code that runs while it is loaded
// has a Sandbox and no Started.
func (o *Outcome) Unstarted() bool {
	if len(o.UnfitVersions) > 0 {
		return o.Error == nil || o.Error.Type != "ReplayDiffers"
	}
	return o.Kind == HandedBack && o.Started.IsZero() && o.Sandbox == ""
}

// Error is why an attempt failed.
type Error struct {
	Type      string `json:"type"` // the exception's class, or a type of Belfry's: Timeout, WorkerCrashed, ResultNotJSON, ResultTooLarge …
	Message   string `json:"message"`
	Traceback string `json:"traceback,omitzero"`
	// ClassPath is the module and the qualified name of the exception's class. Built-in exceptions and Belfry's own have none.
	ClassPath string `json:"class_path,omitzero"`
	// Place is the last frame of an application's own code, such as "shop/tasks.py, line 7, in charge". Only tasks have it.
	Place string `json:"place,omitzero"`
}

// ExtraBytesMax bounds LogLine.Extra.
const ExtraBytesMax = 4 << 10

// LogLine is one line that code printed or logged.
type LogLine struct {
	Time   time.Time `json:"time"`
	Stream string    `json:"stream"` // stdout, stderr or log
	Text   string    `json:"text"`
	// N is the number of the line in the attempt's output, from 1. In the log stream, only the
	// first line of each message has it. A gap means that messages were lost. An empty message
	// marks the end of the output.
	N int `json:"n,omitzero"`
	// Last marks the end too, and saves that message.
	Last bool `json:"last,omitzero"`
	// LeftOut and LeftOutBytes are set in the line that stands in place of the middle of a long output.
	// They say how much that was. Line numbers do not count what was left out.
	LeftOut      int   `json:"left_out,omitzero"`
	LeftOutBytes int64 `json:"left_out_bytes,omitzero"`
	// Extra is an object with the `extra` fields of Python's logging. It is a pointer, so that lines stay comparable.
	Extra *jsontext.Value `json:"extra,omitzero"`
	// Level is that of Python's logging, such as 30 for a warning. 0 counts as INFO. It stays in the executor.
	Level int `json:"-"`
}

// ExtraJSON returns Extra, or nil.
func (l LogLine) ExtraJSON() jsontext.Value {
	if l.Extra == nil {
		return nil
	}
	return *l.Extra
}
