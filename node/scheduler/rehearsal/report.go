package rehearsal

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
)

// Verdict says how a rehearsal went.
type Verdict string

// The verdicts.
const (
	Passed  Verdict = "passed"  // the run has completed, and the plays agree
	Failed  Verdict = "failed"  // the run has failed
	Differs Verdict = "differs" // the code goes another way after a stop
	Stuck   Verdict = "stuck"   // a run waits for a signal that the script does not send
	Endless Verdict = "endless" // a run has reached Script.WaitsMax
	Missing Verdict = "missing" // the code calls a function that the script lacks
)

// Report is what a rehearsal has found.
type Report struct {
	Verdict Verdict `json:"verdict"`
	// Problem explains each verdict but Passed.
	Problem  string          `json:"problem,omitzero"`
	Start    eventlog.Time   `json:"start"`
	Timeline []Entry         `json:"timeline"` // of the first play
	Result   jsontext.Value  `json:"result,omitzero"`
	Error    *eventlog.Error `json:"error,omitzero"`
	// Stops is how often the second play has stopped the code and let it go on.
	Stops    int      `json:"stops"`
	Warnings []string `json:"warnings,omitzero"`
}

// Happening is the kind of an Entry.
type Happening string

// What can happen.
const (
	Printed   Happening = "printed"   // outside of steps
	Ended     Happening = "ended"     // a step, or without Entry.Step the run
	Waits     Happening = "waits"     // for Entry.Signals, for Entry.Calls, or until Entry.Until
	Retries   Happening = "retries"   // after Entry.Error, at Entry.Until
	Snoozes   Happening = "snoozes"   // until Entry.Until
	Signaled  Happening = "signaled"  // Entry.Name, with Entry.Result as its data
	Scheduled Happening = "scheduled" // the item Entry.Name for Entry.Until, with Entry.Result as its data; it is not stored
)

// Entry is something that happened. After and Until count from Report.Start.
type Entry struct {
	After   eventlog.Duration  `json:"after"`
	What    Happening          `json:"what"`
	Call    string             `json:"call,omitzero"` // the called run, such as "bill[3]"; "" for that of Script.Function
	Step    string             `json:"step,omitzero"`
	Kind    eventlog.StepKind  `json:"kind,omitzero"`
	Name    string             `json:"name,omitzero"` // of a signal or an item
	Until   *eventlog.Duration `json:"until,omitzero"`
	Signals []string           `json:"signals,omitzero"`
	Calls   int                `json:"calls,omitzero"`
	Result  jsontext.Value     `json:"result,omitzero"`
	Error   *eventlog.Error    `json:"error,omitzero"`
	Output  []string           `json:"output,omitzero"`
}

func (r *Report) find(verdict Verdict, format string, args ...any) {
	r.Verdict, r.Problem = verdict, fmt.Sprintf(format, args...)
}

func (r *Report) warn(format string, args ...any) {
	if warning := fmt.Sprintf(format, args...); !slices.Contains(r.Warnings, warning) {
		r.Warnings = append(r.Warnings, warning)
	}
}

// since is the time from the start to t.
func (r *Report) since(t eventlog.Time) eventlog.Duration {
	return eventlog.Duration(t.Std().Sub(r.Start.Std()))
}
