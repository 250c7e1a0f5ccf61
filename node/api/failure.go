package api

import "github.com/belfryhq/belfry/eventlog"

// Failures asks what has failed and needs attention.
type Failures struct {
	Since  string `json:"since,omitzero"` // selects the runs that failed since this time; default: FailuresDefault ago
	Limit  *int   `json:"limit,omitzero"` // the most failures to return; default: FailuresMax
	Strong bool   `json:"strong,omitzero"`
	// OverdueAfter is how late blocked work must be to need attention, such as "30s"; default: OverdueAfterDefault.
	OverdueAfter string `json:"overdue_after,omitzero"`
}

// FailuresView lists failures, and other work that needs attention.
type FailuresView struct {
	Failures []Failure     `json:"failures"` // the unresolved failures, the latest first
	More     int           `json:"more"`     // how many failures are left out
	Since    eventlog.Time `json:"since"`    // the start of the period
	// Resolved are the failures that a user has resolved and that did not come back, the latest first.
	Resolved []ResolvedFailure `json:"resolved"`
	// Rules are the rules that have failed on a message in this period, and since their last change.
	Rules []FailedRule `json:"rules,omitzero"`
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
	// Attention is the work that is not being done. MoreAttention counts the entries beyond the limit.
	Attention     []Attention `json:"attention"`
	MoreAttention int         `json:"more_attention,omitzero"`
	// AttentionIncomplete says that the backlog was too large to examine each run: entries may be missing, and counts inexact.
	AttentionIncomplete bool `json:"attention_incomplete,omitzero"`
	// Unanswered names the nodes whose refused deliveries and dropped messages are missing in Attention.
	Unanswered []string `json:"unanswered,omitzero"`
}

// FailedRule is a rule that could not act on a message.
type FailedRule struct {
	Rule  eventlog.Ref  `json:"rule"`  // the rule
	Count int           `json:"count"` // how often it has failed since its creation
	Last  eventlog.Time `json:"last"`  // when it last failed
	Error string        `json:"error"` // why it last failed

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// Failure stands for all runs of one function that failed with the same error at the same place, and need attention. The filter
// failure of run.list selects them by the id of any of them.
type Failure struct {
	// ID stands for the function, its error and the place. It stays the same when more runs fail, and after run.resolve.
	ID  string `json:"id"`
	Run string `json:"run"` // the id of the last run that failed
	// Name is the name of all these runs, or of the function if they have several.
	Name string `json:"name"`
	// Title is the title of Run, or the name of the function if several runs of it have no name in common.
	Title      string       `json:"title,omitzero"`
	Function   eventlog.Ref `json:"function,omitzero"`   // the function of the runs
	Automation eventlog.Ref `json:"automation,omitzero"` // the automation of the runs, in place of Function
	// Error is the error of Run, without the traceback.
	Error eventlog.Error `json:"error"`
	Count int            `json:"count"` // how many runs have failed in this way
	First eventlog.Time  `json:"first"` // when the first of these runs was created
	Last  eventlog.Time  `json:"last"`  // when Run failed
	// Place is where Run failed in the function's own code, such as "lib/crm.py, line 7, in fetch".
	Place string `json:"place,omitzero"`
	// Messages are the different messages of these runs, the newest first: at most FailureMessagesMax. They are absent if all
	// runs have the same message.
	Messages  []FailureMessage `json:"messages,omitzero"`
	OtherRuns int              `json:"other_runs,omitzero"` // how many runs have a message that Messages leaves out
	// HasSteps says that these runs may have finished steps, which a rerun runs again unless it has KeepSteps.
	HasSteps bool `json:"has_steps,omitzero"`
	// Rerunning is how many of these runs have a rerun that is queued or in progress.
	Rerunning int `json:"rerunning,omitzero"`
	// Chord is set if Run stands for a failed chord, so that its own rerun does not help.
	Chord ChordState `json:"chord,omitzero"`
	// Triggers are the schedules whose runs failed: at most FailureTriggersMax.
	Triggers []eventlog.Ref `json:"triggers"`
	// ResolvedBy and ResolvedDate are set if the failure has come back after a user resolved it.
	ResolvedBy   string        `json:"resolved_by,omitzero"`
	ResolvedDate eventlog.Time `json:"resolved_date,omitzero"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// ChordState says what finishes a failed Celery chord.
type ChordState string

// The states.
const (
	ChordWaits ChordState = "waits" // for the reruns of its failed members, which run.retry_many starts
	ChordLost  ChordState = "lost"  // its results are missing or have expired, so the application must send it again
)

// FailureMessage stands for the runs of a failure that have exactly the same message.
type FailureMessage struct {
	Message string `json:"message"` // the message of the error, shortened
	Count   int    `json:"count"`   // how many runs have it
	Run     string `json:"run"`     // the id of the newest of them
}

// ResolvedFailure is a failure that a user has resolved.
type ResolvedFailure struct {
	ID           string        `json:"id"`                     // the id of the failure
	Run          string        `json:"run"`                    // the id of the last run that failed, or of the entry that needed attention
	Function     eventlog.Ref  `json:"function,omitzero"`      // the function of the runs
	Automation   eventlog.Ref  `json:"automation,omitzero"`    // the automation of the runs
	Hook         eventlog.Ref  `json:"hook,omitzero"`          // the webhook, for lost deliveries
	Rule         eventlog.Ref  `json:"rule,omitzero"`          // the rule, for lost messages
	Error        string        `json:"error"`                  // the error, shortened
	ResolvedBy   string        `json:"resolved_by,omitzero"`   // the id of the user who resolved it; absent after run.reopen
	ResolvedDate eventlog.Time `json:"resolved_date,omitzero"` // when it was resolved
}

// Resolve names a failure by one of its runs. run.resolve covers the runs that failed until that one, run.reopen all.
// ID may also be that of an Attention.
type Resolve struct {
	ID  string `json:"id,omitzero"`  // the id of a failed run, or of an entry of attention in run.failures
	Key string `json:"key,omitzero"` // in place of ID
}
