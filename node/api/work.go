package api

import "github.com/belfryhq/belfry/eventlog"

// DoubtsMax is the most doubts that a response lists.
const DoubtsMax = 1000

// Doubt says why work may have been done, wholly or in part, although it has no success.
type Doubt struct {
	Time   eventlog.Time `json:"time,omitzero"` // the due time; absent for other work, and if Run may stand for any time
	Run    string        `json:"run,omitzero"`  // the run to check; absent if Belfry has no record of one
	Reason string        `json:"reason"`        // a few words for people
}

// TriggerSettle says that a due time needs no further run. With Run, that run has done its work. With Reason alone, the due
// time is waived.
type TriggerSettle struct {
	ID     string `json:"id,omitzero"`
	Key    string `json:"key,omitzero"`    // in place of ID
	Time   string `json:"time,omitzero"`   // the time of a row of trigger.ledger, or a day with one row; local to the schedule without an offset
	Run    string `json:"run,omitzero"`    // the id of a completed run that has done the work, such as a manual one
	Reason string `json:"reason,omitzero"` // why the due time needs no run; optional beside Run
	Undo   bool   `json:"undo,omitzero"`   // takes the settlement back, in place of Run and Reason
}

// Settlement is a person's statement that a due time needs no further run.
type Settlement struct {
	Run    string        `json:"run,omitzero"`    // the run that has done the work; absent if the due time is waived
	Reason string        `json:"reason,omitzero"` // the reason that the user gave
	By     string        `json:"by"`              // the id of the user
	Date   eventlog.Time `json:"date"`            // when the user settled it
}
