package api

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

const (
	// QueueHistoryDefault is how far run.queue_history reaches back by default.
	QueueHistoryDefault = time.Hour
	// QueueHistoryMax is how far it reaches back at most.
	QueueHistoryMax = 31 * 24 * time.Hour
	// QueueHistoryStepsMax is into how many whole intervals it divides that period at most.
	QueueHistoryStepsMax = 120
	// BackedUpAfter is how long the oldest work of a queue has waited when the queue counts as backed up.
	BackedUpAfter = 5 * time.Second
)

// QueueHistory asks how a queue has developed until now.
type QueueHistory struct {
	Pool   string `json:"pool,omitzero"`  // selects the work of this pool; default: all work
	Since  string `json:"since,omitzero"` // the start of the period, at most QueueHistoryMax ago; default: QueueHistoryDefault ago
	Strong bool   `json:"strong,omitzero"`
}

// QueueHistoryView has the arrivals, the completions, the backlog and the delay of a queue over time.
type QueueHistoryView struct {
	Since  eventlog.Time `json:"since"`   // the start of the period, rounded down to a multiple of StepMS
	Until  eventlog.Time `json:"until"`   // when Belfry responded
	StepMS int64         `json:"step_ms"` // the length of an interval, in milliseconds
	// Steps are all intervals, the earliest first. The last one ends at Until.
	Steps []QueueStep `json:"steps"`
	// BackedUpSince is when the current backlog began. Since then, each interval has ended with work that had waited for
	// BackedUpAfter or longer. If it is before Since, the backlog may be older still. It is absent if the queue keeps up.
	BackedUpSince eventlog.Time `json:"backed_up_since,omitzero"`
	Scanned       int           `json:"scanned"` // how many index entries of all pools Belfry has read; poll less often if these are many
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// QueueStep is a queue in one interval.
type QueueStep struct {
	From    eventlog.Time `json:"from"`    // when the interval begins
	Arrived int           `json:"arrived"` // how many runs and items became due for the first time
	Ended   int           `json:"ended"`   // how many of those that had arrived completed, failed or were canceled
	Backlog int           `json:"backlog"` // how many were due and had not started when the interval ended, blocked ones too
	// DelayMS is the longest time that work had been in the backlog when it started, or when the interval ended, in milliseconds.
	DelayMS int64 `json:"delay_ms"`
	// UnknownWaits counts the runs that were between their first and their last wait, of which Belfry keeps no times. If there
	// are any, the backlog and the delay may have been higher.
	UnknownWaits int `json:"unknown_waits,omitzero"`
}
