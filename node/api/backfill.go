package api

import "github.com/belfryhq/belfry/eventlog"

// BackfillMax is the most occurrences of one backfill.
const BackfillMax = 100_000

// BackfillMissingMax is the most times of a backfill with missing. One event lists them.
const BackfillMissingMax = 3000

// BackfillYearsMax is how far back a backfill may begin. Under a calendar, the leader looks at each day.
const BackfillYearsMax = 50

// TriggerBackfill asks for a run for each occurrence of a trigger in a past time. From and To are inclusive. Without an
// offset they are local to the trigger. A date alone means that whole day. To defaults to now, and ends there at the latest.
type TriggerBackfill struct {
	ID     string `json:"id,omitzero"`
	From   string `json:"from,omitzero"`    // the first time or day, inclusive
	To     string `json:"to,omitzero"`      // the last time or day, inclusive; default: now
	DryRun bool   `json:"dry_run,omitzero"` // only count
	Cancel bool   `json:"cancel,omitzero"`  // end the backfill that is under way, in place of From and To
	// IfMissed refuses the request unless From and To are those of a current remedy in run.failures. So a duplicate runs nothing twice.
	IfMissed bool `json:"if_missed,omitzero"`
	// Missing runs only the rows of trigger.ledger that have neither a success nor an open run. If there is none, the count is 0.
	Missing bool `json:"missing,omitzero"`
	// IgnoreOtherRuns lets Missing start although other runs, such as those by hand, may have done the work. A dry run names them.
	IgnoreOtherRuns bool `json:"ignore_other_runs,omitzero"`
}

// Backfilled is the answer: how many occurrences there are, and the first and the last of them.
type Backfilled struct {
	Count int           `json:"count"`
	First eventlog.Time `json:"first,omitzero"`
	Last  eventlog.Time `json:"last,omitzero"`
	// Note names other runs that may have done the work of missing times. Only the response to a dry run has it.
	Note string `json:"note,omitzero"`
}

// Backfill is the progress of a trigger's last backfill.
type Backfill struct {
	Backfilled
	Started  int           `json:"started"`       // runs
	Ended    int           `json:"ended"`         // of those
	Failed   int           `json:"failed"`        // of those
	Canceled int           `json:"canceled"`      // of those
	Next     eventlog.Time `json:"next,omitzero"` // the occurrence that runs next
	Run      string        `json:"run,omitzero"`  // its newest run
	// Finished is when it has ended. Reason is set if that was before the last occurrence.
	Finished eventlog.Time `json:"finished_date,omitzero"`
	Reason   string        `json:"reason,omitzero"`
	// Skipped counts the times of a backfill with missing that got another run before their turn.
	Skipped int `json:"skipped,omitzero"`
}
