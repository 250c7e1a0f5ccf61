package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// LedgerTotalsMax is the most rows that one request counts. It covers a year of a schedule that is due every minute.
const LedgerTotalsMax = 530_000

// TriggerLedger asks what became of each time of a schedule in a period. From and To are inclusive. Without an offset they
// are local to the schedule. A date alone means that whole day.
type TriggerLedger struct {
	ID     string `json:"id,omitzero"`
	Key    string `json:"key,omitzero"`  // in place of ID
	From   string `json:"from,omitzero"` // the first time or day, inclusive; default: the first day of the month of To
	To     string `json:"to,omitzero"`   // the last time or day, inclusive; default: now
	Limit  *int   `json:"limit,omitzero"`
	Cursor string `json:"cursor,omitzero"`
	Strong bool   `json:"strong,omitzero"`
}

// Ledger is a page of a schedule's ledger. Rows, Manual and Changes have the oldest first. Each continues on the next page.
type Ledger struct {
	Trigger  eventlog.Ref  `json:"trigger"`   // the schedule
	TimeZone string        `json:"time_zone"` // the schedule's current time zone
	From     eventlog.Time `json:"from"`      // the start of the period
	To       eventlog.Time `json:"to"`        // the end of the period; at the latest, the time of the first page
	// Unknown is the part of the period before the retained history. It has no rows.
	Unknown *LedgerPeriod `json:"unknown,omitzero"`
	// Totals are the counts of the rows of all pages. Only the first page has them.
	Totals *LedgerTotals `json:"totals,omitzero"`
	Rows   []LedgerRow   `json:"rows"` // one row for each due time
	// Manual are the runs that users started outside the schedule, each followed by its reruns. They belong to no row.
	Manual []LedgerRun `json:"manual"`
	// Changes are the changes of the schedule in the period, and of its function, automation and calendar while it used them.
	Changes []LedgerChange `json:"changes"`
	// Namesakes are the ids of the schedules with the same name that were deleted since From. Each has a ledger of its own.
	Namesakes []string `json:"namesakes,omitzero"`
	// Names are the names of the users on this page, by id. Deleted users have their last name.
	Names map[string]string `json:"names"`
	// Seal is the log checksum of the events from which this page follows. audit.verify checks it.
	Seal   string   `json:"seal"`
	Next   string   `json:"next"`            // the cursor of the next page; "" on the last page
	Hidden []string `json:"hidden,omitzero"` // the fields that the caller's role may not see
}

// LedgerPeriod includes both of its ends.
type LedgerPeriod struct {
	From eventlog.Time `json:"from"` // the start of the period
	To   eventlog.Time `json:"to"`   // the end of the period
}

// The outcomes of a LedgerRow. The first four are successes.
const (
	LedgerCompleted  = "completed"  // the schedule's own run has completed
	LedgerRerun      = "rerun"      // a rerun has completed
	LedgerBackfilled = "backfilled" // the run of a backfill has completed
	LedgerAssigned   = "assigned"   // By has said that Run did the work
	LedgerWaived     = "waived"     // By has said that it needs no run
	LedgerFailed     = "failed"     // its last run has failed
	LedgerCanceled   = "canceled"   // its last run was canceled
	LedgerOpen       = "open"       // a run has not ended, or the schedule has yet to start one
	LedgerSkipped    = "skipped"    // Reason says why
	LedgerPaused     = "paused"     // By has paused the schedule
	LedgerClosed     = "closed"     // the calendar had closed that day
	LedgerUnknown    = "unknown"    // no event accounts for it, as after a correction of the zone database
)

// LedgerRow is one time of the schedule as it was then.
type LedgerRow struct {
	Time eventlog.Time `json:"time"` // the due time
	// Outcome is completed, rerun, backfilled, assigned, waived, failed, canceled, open, skipped, paused, closed or unknown.
	Outcome string `json:"outcome"`
	// State is that of its work: open, done, failed, never_begun, possibly_begun or waived. It is absent on a closed day.
	State string `json:"state,omitzero"`
	// Doubt says why the state is possibly_begun.
	Doubt *Doubt `json:"doubt,omitzero"`
	// Settlement is set if a user has assigned a run to this time, or waived it.
	Settlement *Settlement `json:"settlement,omitzero"`
	// TimeZone is the zone that this time had then. It is absent if that is the schedule's current zone.
	TimeZone string `json:"time_zone,omitzero"`
	// Reason is why the schedule started no run: paused, closed, or the reason of a skip, such as overlap. It stays after a backfill.
	Reason string `json:"reason,omitzero"`
	// By is the user who paused the schedule, canceled the run, settled the time, or asked for the rerun or the backfill.
	By   string `json:"by,omitzero"`
	Note string `json:"note,omitzero"` // the reason given for the pause, the cancellation or the settlement, or the run's error
	// MovedTo is the time to which the calendar has moved it. A closed row with MovedTo shares the run of another row.
	MovedTo eventlog.Time `json:"moved_to,omitzero"`
	// Unplanned marks a time that only a backfill has made due, such as one before the schedule's creation.
	Unplanned bool `json:"unplanned,omitzero"`
	// Missing says that trigger.backfill with missing would run this time.
	Missing bool `json:"missing,omitzero"`
	// Run decides the outcome: the first success, or else an unfinished run, or else the last one.
	Run             string `json:"run,omitzero"`
	FunctionVersion int    `json:"function_version,omitzero"` // the version of the code of Run
	// Seq is the commit that proves the outcome: the last event of Run, the skip, the pause, or the calendar's last change.
	Seq uint64 `json:"seq,omitzero"`
	// Runs are the runs for this time, the oldest first. MoreRuns counts those beyond the first 20.
	Runs     []LedgerRun `json:"runs,omitzero"`
	MoreRuns int         `json:"more_runs,omitzero"`
}

// The kinds of a LedgerRun.
const (
	LedgerRunScheduled = "scheduled"
	LedgerRunRerun     = "rerun"
	LedgerRunBackfill  = "backfill"
	LedgerRunManual    = "manual"
	LedgerRunSuccessor = "successor"
)

// LedgerRun is a run in a ledger.
type LedgerRun struct {
	ID              string        `json:"id"`                        // the id of the run
	Kind            string        `json:"kind"`                      // scheduled, rerun, backfill, manual or successor
	Status          string        `json:"status"`                    // the status of the run
	Function        eventlog.Ref  `json:"function,omitzero"`         // the function that it ran
	Automation      eventlog.Ref  `json:"automation,omitzero"`       // the automation that it ran
	FunctionVersion int           `json:"function_version,omitzero"` // the version of the code
	By              string        `json:"by,omitzero"`               // the user who asked for it; absent for a scheduled run
	Created         eventlog.Time `json:"created_date"`              // when it was created
	Finished        eventlog.Time `json:"finished_date,omitzero"`    // when it ended
	Seq             uint64        `json:"seq"`                       // the commit with its last event
	Started         eventlog.Time `json:"started_date,omitzero"`     // when its first attempt began
	// Continues is the run whose finished steps it has kept.
	Continues string `json:"continues,omitzero"`
	// Successor is the item to which it has handed its work on. Its own completion does not settle the time.
	Successor string `json:"successor,omitzero"`
	// OtherUser is set for a rerun that did not run as the schedule's user: the id of its user. It does not settle the time.
	OtherUser string `json:"other_user,omitzero"`
}

// LedgerTotals count rows by their outcome. The outcomes add up to Rows.
type LedgerTotals struct {
	Rows       int `json:"rows"`              // how many rows the period has
	Completed  int `json:"completed"`         // the rows whose scheduled run has completed
	Rerun      int `json:"rerun"`             // the rows of which a rerun has completed
	Backfilled int `json:"backfilled"`        // the rows of which a backfill's run has completed
	Failed     int `json:"failed"`            // the rows whose last run has failed
	Canceled   int `json:"canceled"`          // the rows whose last run was canceled
	Open       int `json:"open"`              // the rows whose run is unfinished, or yet to start
	Skipped    int `json:"skipped"`           // the rows that were skipped
	Paused     int `json:"paused"`            // the rows within a pause
	Closed     int `json:"closed"`            // the rows on a closed day
	Unknown    int `json:"unknown"`           // the rows for which no event accounts
	Assigned   int `json:"assigned,omitzero"` // the rows to which a user has assigned a run
	Waived     int `json:"waived,omitzero"`   // the rows that a user has waived

	Succeeded  int `json:"succeeded"`  // Completed, Rerun, Backfilled and Assigned together
	Missing    int `json:"missing"`    // the rows with Missing
	Duplicated int `json:"duplicated"` // the rows with more than one completed run
	// Until is set if the period has too many rows to count at once. The totals then end with this time. The pages continue.
	Until eventlog.Time `json:"until,omitzero"`
}

// LedgerChange is an event that has changed a schedule, or a record that it used.
type LedgerChange struct {
	Time   eventlog.Time   `json:"time"`   // when it happened
	Seq    uint64          `json:"seq"`    // the commit with its event
	By     string          `json:"by"`     // the id of the user, or belfry
	Entity eventlog.Entity `json:"entity"` // trigger, function, automation or calendar
	ID     string          `json:"id"`     // the id of the record
	Name   string          `json:"name"`   // the record's name at that time
	// Verb is created, updated, deleted, paused, resumed, settled, backfill_started or backfill_ended.
	Verb   string        `json:"verb"`
	Fields []LedgerField `json:"fields,omitzero"` // the fields that changed
}

// LedgerField is a field of a change. Only an update has Old.
type LedgerField struct {
	Field string         `json:"field"`        // the name of the field
	Old   jsontext.Value `json:"old,omitzero"` // its value before the change
	New   jsontext.Value `json:"new,omitzero"` // its value after the change
	// Omitted says that Old or New is left out, since it is code or very long. audit.at has the whole record.
	Omitted bool `json:"omitted,omitzero"`
}
