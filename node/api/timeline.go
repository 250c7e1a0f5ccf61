package api

import "github.com/belfryhq/belfry/eventlog"

// Timeline asks for past runs and future starts, grouped for a drawing.
type Timeline struct {
	Since    string    `json:"since,omitzero"`    // the start of the period; default: TimelineDefault ago
	Until    string    `json:"until,omitzero"`    // the end of the period; default: in TimelineDefault
	Rows     *int      `json:"rows,omitzero"`     // the most rows to return, up to TimelineRowsMax; default: TimelineRowsDefault
	Trigger  string    `json:"trigger,omitzero"`  // selects the row of this schedule, by id or name
	Function *RefInput `json:"function,omitzero"` // selects the rows of this function or automation
	Strong   bool      `json:"strong,omitzero"`
}

// TimelineView has the runs of a period. Time is divided into intervals that begin at multiples of StepMS, and each
// interval is one entry.
type TimelineView struct {
	Now    eventlog.Time `json:"now"`     // when Belfry responded
	Since  eventlog.Time `json:"since"`   // the start of the period
	Until  eventlog.Time `json:"until"`   // the end of the period
	StepMS int64         `json:"step_ms"` // the length of an interval, in milliseconds
	// Rows are the rows: first those with a run that is in progress or has failed, then those that start next.
	// Other schedules with a key come last.
	Rows []TimelineRow `json:"rows"`
	More int           `json:"more"` // how many rows are left out

	// These count all rows. Runs and DueItems are as many as run.count and item.count have.
	Runs     int             `json:"runs"`             // how many runs were created in the period, as run.count counts them
	DueItems int             `json:"due_items"`        // how many queued items are due before Until
	Ended    int             `json:"ended"`            // how many runs have ended
	Failed   int             `json:"failed"`           // how many runs have failed
	Older    int             `json:"older,omitzero"`   // how many of the failed runs were created before Since
	Running  int             `json:"running"`          // how many runs are in progress
	Due      int             `json:"due"`              // how many starts are to come in the period
	Busiest  *TimelineStarts `json:"busiest,omitzero"` // the interval with the most starts

	// Late is how many runs and items are due or blocked, as run.queues counts them.
	Late          *int `json:"late,omitzero"`
	DueLate       int  `json:"due_late,omitzero"`       // how many of the starts in Due are late; the others are upcoming
	UpcomingItems int  `json:"upcoming_items,omitzero"` // how many queued items are first due after Now and before Until

	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// TimelineRow is a schedule, or a function or an automation with its items and calls.
type TimelineRow struct {
	Trigger    eventlog.Ref      `json:"trigger,omitzero"`     // the schedule of the row
	TriggerKey string            `json:"trigger_key,omitzero"` // the key of that schedule
	Function   eventlog.Ref      `json:"function,omitzero"`    // the function of the row
	Automation eventlog.Ref      `json:"automation,omitzero"`  // the automation of the row
	Past       []TimelineRuns    `json:"past"`                 // the runs that have ended, by interval
	Running    []TimelineRunning `json:"running"`              // the runs in progress: at most TimelineRunningMax, the newest first
	Waiting    int               `json:"waiting,omitzero"`     // how many runs wait in a step; they are not among Future
	Future     []TimelineStarts  `json:"future"`               // the starts to come, by interval
	Next       eventlog.Time     `json:"next,omitzero"`        // the next start, which may be after the period
	BuiltIn    bool              `json:"built_in,omitzero"`    // the row is that of a built-in task, or of its schedule
	Late       int               `json:"late,omitzero"`        // how many runs and items are due or blocked; they are also among Future or Waiting
	LateSince  eventlog.Time     `json:"late_since,omitzero"`  // since when the oldest of these has been due
}

// TimelineRuns are the runs that failed in an interval, and the other ended runs that were created in it.
type TimelineRuns struct {
	From     eventlog.Time `json:"from"`         // the time of the first one
	Count    int           `json:"count"`        // how many runs there are
	Failed   int           `json:"failed"`       // how many of them failed
	Canceled int           `json:"canceled"`     // how many of them were canceled
	Run      string        `json:"run,omitzero"` // the id of the last run that failed, or of the only run
}

// TimelineRunning is a run that is in progress.
type TimelineRunning struct {
	Run     string        `json:"run"`            // the id of the run
	Name    string        `json:"name"`           // the name of the run
	Title   string        `json:"title,omitzero"` // its name for people
	Started eventlog.Time `json:"started_date"`   // when it started
}

// TimelineStarts are the starts that are due in an interval.
type TimelineStarts struct {
	From  eventlog.Time `json:"from"`          // the time of the first one
	Count int           `json:"count"`         // how many starts are due
	Late  int           `json:"late,omitzero"` // how many of them were due before now
}

// Recent asks for the newest runs of some schedules.
type Recent struct {
	Triggers []string `json:"triggers,omitzero"` // the ids of the schedules, at most RecentTriggersMax
	Limit    *int     `json:"limit,omitzero"`    // the most runs for each schedule, up to RecentMax; default: RecentDefault
	Strong   bool     `json:"strong,omitzero"`
}

// RecentRuns has the newest runs of some schedules.
type RecentRuns struct {
	Recent map[string][]LastRun `json:"recent"` // by the id of the schedule: its runs, newest first
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}
