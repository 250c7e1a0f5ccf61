package api

import "github.com/belfryhq/belfry/eventlog"

// Timeline asks for past runs and future starts, grouped for a drawing.
type Timeline struct {
	Since    string    `json:"since,omitzero"`    // default: TimelineDefault ago
	Until    string    `json:"until,omitzero"`    // default: in TimelineDefault
	Rows     *int      `json:"rows,omitzero"`     // at most; default: TimelineRowsDefault
	Trigger  string    `json:"trigger,omitzero"`  // only this one, by id or name
	Function *RefInput `json:"function,omitzero"` // only this function or automation
	Strong   bool      `json:"strong,omitzero"`
}

// TimelineView is the answer. Time is divided into steps that begin at multiples of StepMS, and what
// happens in one step is one entry.
type TimelineView struct {
	Now    eventlog.Time `json:"now"`
	Since  eventlog.Time `json:"since"`
	Until  eventlog.Time `json:"until"`
	StepMS int64         `json:"step_ms"`
	// Rows are first those with a run that is in progress or has failed, then those that start next.
	Rows []TimelineRow `json:"rows"`
	More int           `json:"more"` // how many rows are left out

	// These count all rows. Runs and DueItems are as many as run.count and item.count have.
	Runs     int             `json:"runs"`      // created in this time, whatever their status
	DueItems int             `json:"due_items"` // queued, and due before Until
	Ended    int             `json:"ended"`
	Failed   int             `json:"failed"`
	Older    int             `json:"older,omitzero"` // of Failed, those created before Since
	Running  int             `json:"running"`
	Due      int             `json:"due"`
	Busiest  *TimelineStarts `json:"busiest,omitzero"` // the step with the most starts
	// HistorySince is when history begins. It is set only if a cut may have shortened this answer.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// TimelineRow is a trigger, or a function or an automation with its items and calls.
type TimelineRow struct {
	Trigger    eventlog.Ref      `json:"trigger,omitzero"`
	Function   eventlog.Ref      `json:"function,omitzero"`
	Automation eventlog.Ref      `json:"automation,omitzero"`
	Past       []TimelineRuns    `json:"past"`
	Running    []TimelineRunning `json:"running"`          // at most TimelineRunningMax, the newest first
	Waiting    int               `json:"waiting,omitzero"` // how many runs wait in a step; they are not among Future
	Future     []TimelineStarts  `json:"future"`
	Next       eventlog.Time     `json:"next,omitzero"` // the next start, which may be after the period
}

// TimelineRuns are the runs that failed in a step, and the other ended runs that were created in it.
type TimelineRuns struct {
	From     eventlog.Time `json:"from"` // the first of them
	Count    int           `json:"count"`
	Failed   int           `json:"failed"`
	Canceled int           `json:"canceled"`
	Run      string        `json:"run,omitzero"` // the last one that failed, or the only one
}

// TimelineRunning is a run that is in progress.
type TimelineRunning struct {
	Run     string        `json:"run"`
	Name    string        `json:"name"`
	Started eventlog.Time `json:"started_date"`
}

// TimelineStarts are the starts that are due in a step.
type TimelineStarts struct {
	From  eventlog.Time `json:"from"` // the first of them
	Count int           `json:"count"`
}

// Recent asks for the newest runs of some triggers.
type Recent struct {
	Triggers []string `json:"triggers,omitzero"` // ids, at most RecentTriggersMax
	Limit    *int     `json:"limit,omitzero"`    // for each trigger; default: RecentDefault
	Strong   bool     `json:"strong,omitzero"`
}

// RecentRuns is the answer: for each trigger its runs, newest first.
type RecentRuns struct {
	Recent map[string][]LastRun `json:"recent"`
	// HistorySince is when history begins. It is set only if a cut may have shortened this answer.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}
