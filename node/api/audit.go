package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// AuditEvents asks for single events, in the order of the log. The page begins after the position in After:
// that of an event, the Next of the page before, or a sequence, which means all events of its commit.
// With Newest the order is reversed, and the page has what is older than After.
type AuditEvents struct {
	Entity string `json:"entity,omitzero"` // selects the events of one entity, such as item
	ID     string `json:"id,omitzero"`     // selects the events of one record
	Actor  string `json:"actor,omitzero"`  // the id of the user who caused it
	// ByUsers leaves out deliveries to webhooks, and what Belfry did by itself, such as the runs of schedules.
	ByUsers bool `json:"by_users,omitzero"`
	// Verbs selects events by the last word of their type, such as "paused". Defaults to all.
	Verbs []string `json:"verbs,omitzero"`
	// Function selects the outcomes of this function or automation.
	Function *RefInput `json:"function,omitzero"`
	// Key selects the outcomes with this key, or of the schedule with this key. A final * matches any rest.
	Key string `json:"key,omitzero"`
	// Upkeep includes the events that only keep a pruned log complete, such as restated. Verbs may name them, too.
	Upkeep bool   `json:"upkeep,omitzero"`
	Newest bool   `json:"newest,omitzero"` // lists the newest events first
	Names  bool   `json:"names,omitzero"`  // adds the names of the records to the response
	Since  string `json:"since,omitzero"`  // selects the events from this time on
	Until  string `json:"until,omitzero"`  // selects the events before this time
	After  string `json:"after,omitzero"`  // the position of an event, or the field next of the previous page
	Limit  *int   `json:"limit,omitzero"`
	Strong bool   `json:"strong,omitzero"`
	// Wait is how long to wait for an event that matches, such as 30s. With it, the field next of the response is never empty.
	Wait string `json:"wait,omitzero"`
}

// AuditPage is a page of events. Each of its events is the JSON of an Event. Without wait, Next is "" when the log has no
// more yet: the position of the last event then tells where to continue later.
type AuditPage struct {
	Events []jsontext.Value `json:"events"` // the events of this page
	Next   string           `json:"next"`   // the field after of the next request; without wait, "" when the log has no more events yet
	// LastSeq is the last commit that was searched. The last page in the order of the log has it, once the log has a retention
	// boundary. A follower continues after it, so that pruning of events that it has skipped does not concern it.
	LastSeq uint64 `json:"last_seq,omitzero"`
	// Names are the names of the records that the events are about, and of the functions, automations and
	// webhooks that they name, by id. Deleted records have their last name.
	Names map[string]string `json:"names,omitzero"`
	// Titles come with Names. They are those of the items and runs whose title differs from their name.
	Titles map[string]string `json:"titles,omitzero"`
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// AuditRecords asks for the records whose events a person may look for, whether they exist or were deleted.
type AuditRecords struct {
	Text   string `json:"text,omitzero"`   // a part of the name or of a user's id, or a whole id, in any case; defaults to all records
	Entity string `json:"entity,omitzero"` // selects one kind of record, such as trigger or secret
	Limit  *int   `json:"limit,omitzero"`
	Strong bool   `json:"strong,omitzero"`
}

// AuditedRecords is the response to audit.records.
type AuditedRecords struct {
	Records []AuditedRecord `json:"records"` // whole matches first, and then by name
	Count   int             `json:"count"`   // how many records match, which may be more than the limit
}

// AuditedRecord names a record that has events.
type AuditedRecord struct {
	Entity  string `json:"entity"`  // the kind of the record, such as trigger
	ID      string `json:"id"`      // the id, which audit.events takes
	Name    string `json:"name"`    // the last name of the record
	Deleted bool   `json:"deleted"` // true if the record is deleted now
}

// AuditAt asks for a record as it was at a time, or right after the commit with a sequence. The
// response is the record.
type AuditAt struct {
	Entity string `json:"entity,omitzero"` // the kind of the record, such as trigger
	ID     string `json:"id,omitzero"`     // the id of the record
	Time   string `json:"time,omitzero"`   // the time at which to show the record; give this or Seq
	Seq    uint64 `json:"seq,omitzero"`    // the sequence of a commit, in place of Time
	Strong bool   `json:"strong,omitzero"`
}
