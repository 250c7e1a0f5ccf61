package api

import "github.com/belfryhq/belfry/eventlog"

// Stats asks how often runs succeed and how long they take. Runs that were canceled, reruns and test runs
// do not count.
type Stats struct {
	Trigger  string    `json:"trigger,omitzero"`  // selects the runs of this schedule, by id or name
	Function *RefInput `json:"function,omitzero"` // selects the runs of this function or automation
	Since    string    `json:"since,omitzero"`    // selects the runs that ended since this time; default: StatsDefault days, which begin at midnight UTC
	Strong   bool      `json:"strong,omitzero"`
}

// StatsView has the statistics of runs. It divides the time since the first run into at most StatsStepsMax intervals.
type StatsView struct {
	Since eventlog.Time `json:"since"` // the start of the period
	Until eventlog.Time `json:"until"` // when Belfry responded
	StatsSum
	SlowestRun string `json:"slowest_run,omitzero"` // the id of the slowest run
	StepMS     int64  `json:"step_ms"`              // the length of an interval, in milliseconds
	// Steps are the intervals that have runs, the earliest first.
	Steps []StatsStep `json:"steps"`
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// StatsStep sums up the runs that ended in an interval.
type StatsStep struct {
	From eventlog.Time `json:"from"` // when the interval begins: a multiple of StepMS after the start of the period
	StatsSum
}

// StatsSum sums up runs. They took as long as their last attempts, in milliseconds. A run with steps took as long as
// all its attempts, without its waits.
type StatsSum struct {
	Completed int `json:"completed"` // how many runs completed
	Failed    int `json:"failed"`    // how many runs failed
	// TypicalMS is the median: half of the runs took longer. It is 0 if no code ran.
	TypicalMS int64 `json:"typical_ms"`
	SlowestMS int64 `json:"slowest_ms"` // the duration of the slowest run, in milliseconds
}
