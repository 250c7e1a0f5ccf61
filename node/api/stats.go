package api

import "github.com/belfryhq/belfry/eventlog"

// Stats asks how often runs succeed and how long they take. Runs that were canceled, that repeat another one or that
// somebody tried in an editor do not count.
type Stats struct {
	Trigger  string    `json:"trigger,omitzero"`  // only its runs, by id or name
	Function *RefInput `json:"function,omitzero"` // only the runs of this function or automation
	Since    string    `json:"since,omitzero"`    // runs that ended since then; default: StatsDefault days, which begin at midnight UTC
	Strong   bool      `json:"strong,omitzero"`
}

// StatsView is the answer. It divides the time since the first run into at most StatsStepsMax steps.
type StatsView struct {
	Since eventlog.Time `json:"since"`
	Until eventlog.Time `json:"until"` // when Belfry answered
	StatsSum
	SlowestRun string `json:"slowest_run,omitzero"` // its id
	StepMS     int64  `json:"step_ms"`
	// Steps are those with runs, the earliest first.
	Steps []StatsStep `json:"steps"`
	// HistorySince is when history begins. It is set only if a cut may have shortened this answer.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// StatsStep sums up the runs that ended in a step.
type StatsStep struct {
	From eventlog.Time `json:"from"` // when the step begins: a multiple of StepMS after the start of the period
	StatsSum
}

// StatsSum sums up runs. They took as long as their last attempts, in milliseconds. A run with steps took as long as
// all its attempts, without its waits.
type StatsSum struct {
	Completed int `json:"completed"`
	Failed    int `json:"failed"`
	// TypicalMS is the median: half of the runs took longer. It is 0 if no code ran.
	TypicalMS int64 `json:"typical_ms"`
	SlowestMS int64 `json:"slowest_ms"`
}
