package api

import (
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

// OverdueAfterDefault is how late blocked work must be to need attention. A restart or a deploy takes less time.
const OverdueAfterDefault = 5 * time.Minute

// AttentionPrefix begins the ID of an Attention.
const AttentionPrefix = "att_"

// AttentionKind says in which way work is not being done. Later releases may add kinds.
type AttentionKind string

// The kinds.
const (
	AttentionOverdue       AttentionKind = "overdue"        // due runs are blocked
	AttentionBehind        AttentionKind = "behind"         // due times of a schedule wait
	AttentionSkipping      AttentionKind = "skipping"       // a schedule keeps skipping due times, or has skipped a day
	AttentionExpired       AttentionKind = "expired"        // runs or due times were dropped for being late
	AttentionBackfillEnded AttentionKind = "backfill_ended" // a change or a restore has ended a backfill early
	AttentionRefused       AttentionKind = "refused"        // a webhook has refused deliveries
	AttentionDropped       AttentionKind = "dropped"        // accepted messages did not reach their rule
	AttentionUnreadable    AttentionKind = "unreadable"     // the node cannot decrypt secrets
	AttentionStranded      AttentionKind = "stranded"       // no user can answer an approval, or a hand-over was interrupted
	AttentionBackup        AttentionKind = "backup"         // a scheduled backup has failed or is overdue
	AttentionOutbox        AttentionKind = "outbox"         // committed jobs stay in the database of an application
)

// AttentionKinds lists the kinds in the order of a response: blocked runs come first, since they often cause the others.
func AttentionKinds() []AttentionKind {
	return []AttentionKind{AttentionOverdue, AttentionStranded, AttentionBehind, AttentionSkipping, AttentionExpired, AttentionBackfillEnded, AttentionUnreadable, AttentionOutbox, AttentionRefused, AttentionDropped, AttentionBackup}
}

// Attention is work that is not being done, with its cause and its remedy.
type Attention struct {
	// ID is set if the entry is about the past. run.resolve then dismisses it, and run.reopen takes that back.
	ID     string        `json:"id,omitzero"`
	Kind   AttentionKind `json:"kind"`   // in which way the work is not being done
	Reason string        `json:"reason"` // the cause; for AttentionOverdue, a HeldReason

	Function   eventlog.Ref `json:"function,omitzero"`   // the function concerned
	Automation eventlog.Ref `json:"automation,omitzero"` // the automation concerned
	Trigger    eventlog.Ref `json:"trigger,omitzero"`    // the schedule concerned
	Rule       eventlog.Ref `json:"rule,omitzero"`       // the rule concerned
	Hook       eventlog.Ref `json:"hook,omitzero"`       // the webhook concerned
	Limit      eventlog.Ref `json:"limit,omitzero"`      // the limit concerned
	Group      *string      `json:"group,omitzero"`      // the group of Limit
	User       string       `json:"user,omitzero"`       // the id of the user whose work needs a hand-over
	// BlockedBy is the id of the item or the run for which the oldest work waits.
	BlockedBy string `json:"blocked_by,omitzero"`

	Count     int           `json:"count"`              // how many runs, due times, deliveries, messages, secrets or backups are affected
	Estimated bool          `json:"estimated,omitzero"` // Count follows from a sample of a large backlog
	Since     eventlog.Time `json:"since"`              // when the problem began
	Until     eventlog.Time `json:"until,omitzero"`     // when a pause or a snooze ends

	Message string `json:"message"`         // one line for people; it quotes no payload, since viewers see it
	Detail  string `json:"detail,omitzero"` // the payload that Message leaves out
	Remedy  string `json:"remedy"`          // a command for a POSIX shell that fixes or shows the cause

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}
