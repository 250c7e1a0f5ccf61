package api

import "github.com/belfryhq/belfry/eventlog"

// Failures asks what has failed and needs attention.
type Failures struct {
	Since  string `json:"since,omitzero"` // runs that failed since then; default: FailuresDefault ago
	Limit  *int   `json:"limit,omitzero"` // at most so many; default: FailuresMax
	Strong bool   `json:"strong,omitzero"`
	// OverdueAfter is how late blocked work must be to need attention, such as "30s"; default: OverdueAfterDefault.
	OverdueAfter string `json:"overdue_after,omitzero"`
}

// FailuresView is the answer, the latest failure first.
type FailuresView struct {
	Failures []Failure     `json:"failures"`
	More     int           `json:"more"` // how many failures are left out
	Since    eventlog.Time `json:"since"`
	// Resolved are those that somebody is done with and that did not come again, the latest first.
	Resolved []ResolvedFailure `json:"resolved"`
	// Rules are those that have failed on a message since then, and since their last change.
	Rules []FailedRule `json:"rules,omitzero"`
	// HistorySince is when history begins. It is set only if a cut may have shortened this answer.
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
	Rule  eventlog.Ref  `json:"rule"`
	Count int           `json:"count"` // since its creation
	Last  eventlog.Time `json:"last"`
	Error string        `json:"error"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// Failure stands for all runs of one function that failed with the same error and need attention. The filter failure of run.list
// selects them by the id of any of them.
type Failure struct {
	// ID stands for the function and its error. It stays the same when more runs fail, and after run.resolve.
	ID  string `json:"id"`
	Run string `json:"run"` // the last one that failed
	// Name is that of all these runs, or of the function if they have several.
	Name       string       `json:"name"`
	Function   eventlog.Ref `json:"function,omitzero"` // or Automation
	Automation eventlog.Ref `json:"automation,omitzero"`
	// Error is that of Run, without the traceback.
	Error eventlog.Error `json:"error"`
	Count int            `json:"count"`
	First eventlog.Time  `json:"first"` // when the first of these runs was created
	Last  eventlog.Time  `json:"last"`  // when Run failed
	// HasSteps says that these runs may have finished steps, which a repetition does again unless it has KeepSteps.
	HasSteps bool `json:"has_steps,omitzero"`
	// Triggers are those whose runs failed: at most FailureTriggersMax.
	Triggers []eventlog.Ref `json:"triggers"`
	// ResolvedBy and ResolvedDate are set if the failure has come again since somebody was done with it.
	ResolvedBy   string        `json:"resolved_by,omitzero"`
	ResolvedDate eventlog.Time `json:"resolved_date,omitzero"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// ResolvedFailure is a failure that somebody is done with.
type ResolvedFailure struct {
	ID           string        `json:"id"` // as of Failure
	Run          string        `json:"run"`
	Function     eventlog.Ref  `json:"function,omitzero"`
	Automation   eventlog.Ref  `json:"automation,omitzero"`
	Hook         eventlog.Ref  `json:"hook,omitzero"` // or Rule: in place of these two, for lost deliveries or messages
	Rule         eventlog.Ref  `json:"rule,omitzero"`
	Error        string        `json:"error"`                // in short
	ResolvedBy   string        `json:"resolved_by,omitzero"` // "" after run.reopen
	ResolvedDate eventlog.Time `json:"resolved_date,omitzero"`
}

// Resolve names a failure by one of its runs. run.resolve covers the runs that failed until that one, run.reopen all.
// ID may also be that of an Attention.
type Resolve struct {
	ID  string `json:"id,omitzero"`  // the id of a failed run, or of an entry of attention in run.failures
	Key string `json:"key,omitzero"` // in place of ID
}
