package eventlog

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json/jsontext"
	"slices"
)

// A run may have steps. Each one that has ended is an event. When the run goes on, its code begins anew and gets what its
// steps gave before.

// StepKind says which call of the code made a step.
type StepKind string

// The kinds. All but the first wait, which ends the attempt.
const (
	StepWork     StepKind = "step"
	StepSleep    StepKind = "sleep"
	StepWaitFor  StepKind = "wait_for"
	StepCall     StepKind = "call"
	StepCallEach StepKind = "call_each"
)

// RunStep is a step of a run that has ended, with a result or for good with an error.
type RunStep struct {
	Name     string         `json:"name"` // unique within the run
	Kind     StepKind       `json:"kind"`
	Thread   bool           `json:"thread,omitzero"` // not of the main thread, so the code may come to it at any time
	Tries    int            `json:"tries,omitzero"`  // of StepWork
	Started  Time           `json:"started_date,omitzero"`
	Finished Time           `json:"finished_date,omitzero"`
	Result   jsontext.Value `json:"result,omitzero"`
	Error    *Error         `json:"error,omitzero"`
	// Failures are the calls of a StepCallEach that have failed. Result has null at their places.
	Failures []CallFailure `json:"failures,omitzero"`
	Signal   string        `json:"signal,omitzero"` // the name of the one that a StepWaitFor has taken
	// Skipped says that somebody has cut the wait short, or that the condition of an automation's step was false.
	Skipped bool `json:"skipped,omitzero"`
	// Condition is the false condition of a skipped step with its values, as one line for people.
	Condition string    `json:"condition,omitzero"`
	Logs      []LogLine `json:"logs,omitzero"` // the beginning of its output
	// Choices says that this is no step of the code. Result has what timing has told the code, such as the winner of a race.
	Choices bool `json:"choices,omitzero" cbor:"choices,omitempty"`
	// Fingerprint is a checksum of what the step was given, for replays.
	Fingerprint int64 `json:"fingerprint,omitzero" cbor:"fingerprint,omitempty"`
	// Approval says that the step was a wait with By. Its answer is valid only for the data of the run.
	Approval bool `json:"approval,omitzero" cbor:"approval,omitempty"`
	// Checksums are those of its arguments. A step of a thread or from a release up to 0.7.0 has none.
	Checksums Checksums `json:"checksums,omitzero" cbor:"checksums,omitempty"`
	// InPlaceOf has the approvers that the code named, if a stand-in has answered for them after a hand-over.
	InPlaceOf []string `json:"in_place_of,omitzero" cbor:"in_place_of,omitempty"`
	// Masks are those of Result. Only events have them.
	Masks Masks `json:"masks,omitzero" cbor:"masks,omitempty"`
	// FanOut stands in place of Result, Failures and Masks if a StepCallEach is too large for them.
	FanOut FanOut `json:"fan_out,omitzero" cbor:"fan_out,omitzero"`
	// FromRule is the rule that has sent the signal, if a message has ended the wait. Events have only its id.
	FromRule Ref `json:"from_rule,omitzero" cbor:"from_rule,omitzero"`
}

// Size is about how many bytes the step takes in the message that lets its run go on.
func (s *RunStep) Size() int {
	size := textSize(s.Name) + len(s.Result) + s.Masks.Size()
	if s.Error != nil {
		size += textSize(s.Error.Type) + textSize(s.Error.Message)
	}
	for _, user := range s.InPlaceOf {
		size += textSize(user)
	}
	for _, f := range s.Failures {
		size += f.Size()
	}
	return size
}

// CallFailure is a call that has failed or was canceled.
type CallFailure struct {
	Index   int    `json:"index"`
	Type    string `json:"type"`
	Message string `json:"message"`
}

// Size is about how many bytes it has in JSON.
func (f CallFailure) Size() int {
	return len(`{"index":999,"type":"","message":""},`) + textSize(f.Type) + textSize(f.Message)
}

// textSize is at least how many bytes a text has in JSON, where a control character may take six.
func textSize(text string) int {
	size := len(text)
	for n := range len(text) {
		switch c := text[n]; {
		case c < ' ':
			size += 5
		case c == '"', c == '\\':
			size++
		}
	}
	return size
}

// StepEnded stores a step. An attempt stores those of StepWork; others end while the run is Queued, and make it due.
type StepEnded struct {
	RunAttempt
	Number int `json:"number"` // of the step in its run, from 1
	// Version is that of the function's code, or the revision of the automation. The run goes on with it from here on.
	Version int `json:"version"`
	// Strict is set on the first step or wait of a run that begins after release 0.7.0. Later checks of its code may fail it.
	Strict bool `json:"strict,omitzero"`
	RunStep
}

// Wait is a step that has begun, and for whose end a run waits.
type Wait struct {
	Step    string   `json:"step"` // its name
	Kind    StepKind `json:"kind"`
	Until   Time     `json:"until,omitzero"` // absent: without an end
	Signals []string `json:"signals,omitzero"`
	// By has the ids of the users whose signals end the wait. Without it, each user's signals do.
	By []string `json:"by,omitzero"`
	// InPlaceOf has the approvers that the code named, if a hand-over has replaced them.
	InPlaceOf []string `json:"in_place_of,omitzero" cbor:"in_place_of,omitempty"`
}

// Admits says whether the signals of a user may end the wait.
func (w *Wait) Admits(user string) bool { return len(w.By) == 0 || slices.Contains(w.By, user) }

// Suspended ends an attempt in a wait. The run is Queued, and has no process.
type Suspended struct {
	RunAttempt
	Ended
	Wait  Wait   `json:"waiting"`
	Calls *Calls `json:"calls,omitzero"` // of StepCall and StepCallEach
	// PlainKey says that the expressions of an automation's run see run.key as Python does. In a run that began under an
	// earlier release, the key keeps its number.
	PlainKey bool `json:"plain_key,omitzero"`
	// Strict is set on the first step or wait of a run that begins after release 0.7.0. Later checks of its code may fail it.
	Strict bool `json:"strict,omitzero"`
}

// Calls are the runs that a step starts. Each is created by a RunCreated that follows, in their order.
type Calls struct {
	Function   Ref      `json:"function,omitzero"` // either this or Automation is set
	Automation Ref      `json:"automation,omitzero"`
	Retry      *Retry   `json:"retry,omitzero"`
	Timeout    Duration `json:"timeout,omitzero"`
	List       []Call   `json:"list"`

	Fingerprint int64     `json:"fingerprint,omitzero" cbor:"fingerprint,omitempty"` // for the RunStep
	Checksums   Checksums `json:"checksums,omitzero" cbor:"checksums,omitempty"`     // likewise
	// Trace is the W3C trace context of the span that calls. Without it, the calls get that of their caller.
	Trace *Trace `json:"trace,omitzero" cbor:"trace,omitempty"`

	// Spills lets the results move into rows when they outgrow the run's steps. Without it, the step fails then.
	Spills bool `json:"spills,omitzero" cbor:"spills,omitempty"`
	// Staged stands in place of List: the CallsStaged events of the attempt have that many calls.
	Staged int `json:"staged,omitzero" cbor:"staged,omitempty"`
}

// Call is one of Calls. It has Data, or the Result that it gave in the run that this one repeats: then it does not run.
type Call struct {
	Data   jsontext.Value `json:"data,omitzero"`
	Result jsontext.Value `json:"result,omitzero"`
	Masks  Masks          `json:"masks,omitzero" cbor:"masks,omitempty"` // of Result
	Kept   string         `json:"mark,omitzero"`                         // in place of Data: its Mark
	// Run has done this call for the run that this one repeats, without a result. The new run keeps its finished work.
	Run string `json:"run,omitzero" cbor:"run,omitempty"`
	// Row is the number of the CallRow with the true Result and Masks of a kept call. Result is null then.
	Row int `json:"row,omitzero" cbor:"row,omitempty"`
}

// KeptCalls are the calls of a step that has failed or was canceled, as a rerun keeps them. Each has its mark, and a Result
// or a Run if it was started.
type KeptCalls struct {
	Step string `json:"step"` // "" for calls that their step has left out
	List []Call `json:"list"`
	// Target is the id of their function or automation. It is "" for the calls of a Partial.
	Target string `json:"target,omitzero"`
	// FanOut stands in place of List in the record of the run that has made the calls.
	FanOut FanOut `json:"fan_out,omitzero" cbor:"fan_out,omitzero"`
}

// Mark is a short text that is the same for calls with the same data.
func (c Call) Mark() string {
	if c.Result != nil {
		return c.Kept
	}
	return shortHash(c.Data)
}

func shortHash(data []byte) string {
	sum := sha256.Sum256(data)
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}

// CalledBy names the step of a run that has started another one. The events of both have the same partition.
type CalledBy struct {
	Run   string `json:"run"`
	Step  string `json:"step"`
	Index int    `json:"index"` // the position among the calls of that step, from 0
	Depth int    `json:"depth"` // 1 if Run has no caller itself
}

// Signaled gives a signal to an open item or run. It is kept until a StepWaitFor takes it.
type Signaled struct {
	Name string         `json:"name"`
	Data jsontext.Value `json:"data,omitzero"`
	// PassedOn is set if a run has ended without taking the signal, and this is its successor or its rerun. Else the event's actor has sent it.
	PassedOn *PassedOn `json:"passed_on,omitzero"`
	// FromRule has the id of the rule that has sent the signal for a message.
	FromRule Ref `json:"from_rule,omitzero"`
}

// PassedOn says which run had a signal before, and who sent it at what time.
type PassedOn struct {
	Run  string `json:"run"`
	User string `json:"user"`
	Time Time   `json:"time"`
}

func (*StepEnded) verb() string { return "step_ended" }
func (*Suspended) verb() string { return "suspended" }
func (*Signaled) verb() string  { return "signaled" }
