package api

import "github.com/belfryhq/belfry/eventlog"

// BackfillMax is the most due times of one backfill.
const BackfillMax = 100_000

// BackfillMissingMax is the most times of a backfill with missing. One event lists them.
const BackfillMissingMax = 3000

// BackfillYearsMax is how far back a backfill may begin. Under a calendar, the leader looks at each day.
const BackfillYearsMax = 50

// TriggerBackfill asks for a run for each past due time of a schedule, except those that are done, may be done, are open or are waived. From and To are inclusive. Without an
// offset they are local to the schedule. A date alone means that whole day. To defaults to now, and ends there at the latest.
type TriggerBackfill struct {
	ID     string `json:"id,omitzero"`
	Key    string `json:"key,omitzero"`     // in place of ID
	From   string `json:"from,omitzero"`    // the first time or day, inclusive
	To     string `json:"to,omitzero"`      // the last time or day, inclusive; default: now
	DryRun bool   `json:"dry_run,omitzero"` // counts the due times, and starts nothing
	Cancel bool   `json:"cancel,omitzero"`  // ends the backfill that is in progress, in place of From and To
	// IfMissed refuses the request unless From and To name exactly the latest expired times, or the rest of a backfill that a change has ended. So a duplicate runs nothing twice.
	IfMissed bool `json:"if_missed,omitzero"`
	// Missing runs only the rows of trigger.ledger that are neither done, open nor waived, and keeps their finished steps. If
	// there is none, the count is 0.
	Missing bool `json:"missing,omitzero"`
	// Repeat runs all due times from their beginning, even those that are done. With Missing, it starts although runs, such as
	// manual or timed-out ones, may have done the work. A dry run names them.
	Repeat bool `json:"repeat,omitzero"`
	// IgnoreOtherRuns needs Missing, and then means the same as Repeat.
	IgnoreOtherRuns bool `json:"ignore_other_runs,omitzero"`
	// Restart runs each time from its beginning, without its finished steps. With Missing, such steps need Repeat too.
	Restart bool `json:"restart,omitzero"`
}

// Backfilled describes the due times of a backfill.
type Backfilled struct {
	Count int           `json:"count"`          // how many due times get a run
	First eventlog.Time `json:"first,omitzero"` // the first due time
	Last  eventlog.Time `json:"last,omitzero"`  // the last due time
	// LeftOut counts the due times that get no run, since their work is done, may be done, is open or is waived.
	LeftOut int `json:"left_out,omitzero"`
	// Note names the times that are left out or run again, and the runs that may have done missing times.
	Note string `json:"note,omitzero"`
	// Doubts say why times may have been done. It lists at most DoubtsMax.
	Doubts *[]Doubt `json:"doubts,omitzero"`
	// Continued counts the times that continue after the finished steps of an earlier run.
	Continued int `json:"continued,omitzero"`
}

// Backfill is the progress of a schedule's last backfill.
type Backfill struct {
	Backfilled
	Started  int           `json:"started"`       // how many runs it has started
	Ended    int           `json:"ended"`         // how many of its runs have ended, including failed and canceled ones
	Failed   int           `json:"failed"`        // how many of its runs have failed
	Canceled int           `json:"canceled"`      // how many of its runs were canceled
	Next     eventlog.Time `json:"next,omitzero"` // the due time that runs next
	Run      string        `json:"run,omitzero"`  // the id of its newest run
	// Finished is when it has ended. Reason is set if that was before the last due time.
	Finished eventlog.Time `json:"finished_date,omitzero"`
	Reason   string        `json:"reason,omitzero"`
	// Skipped counts the times that needed no run at their turn. Count includes them.
	Skipped int `json:"skipped,omitzero"`
}
