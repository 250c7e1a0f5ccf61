package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// Event is an event as callers get it. The events of a page, of a follower and of GET /api/events are its JSON.
type Event struct {
	ID       string          `json:"id"`       // the id of the event
	Type     eventlog.Type   `json:"type"`     // what happened, such as belfry.item.completed
	Entity   eventlog.Entity `json:"entity"`   // the kind of the record, such as item
	Subject  string          `json:"subject"`  // the id of the record
	Time     eventlog.Time   `json:"time"`     // when it happened
	Revision uint64          `json:"revision"` // the revision of the record after the event
	Actor    string          `json:"actor"`    // the id of the user who caused it; belfry for Belfry itself
	Cause    string          `json:"cause"`    // the id of the request
	Data     jsontext.Value  `json:"data"`     // the payload, whose fields depend on the type
	// Seq is the sequence of the commit. All events of a commit have the same.
	Seq uint64 `json:"seq"`
	// Place is the exact position of the event in the log, such as 4711.00002. The field after of audit.events takes it.
	Place string `json:"place"`
	EventWork
}

// EventWork names the work of an outcome: the event completed, failed or canceled of an item or a run. Other events have
// none of these fields.
type EventWork struct {
	Function   string `json:"function,omitzero"`   // of an outcome: the current name of the function; absent for an automation
	FunctionID string `json:"functionid,omitzero"` // of an outcome: the id of the function
	Key        string `json:"key,omitzero"`        // of an outcome: the key as it was given, without a number such as ~2; a rerun has its original's
	Trigger    string `json:"trigger,omitzero"`    // of an outcome: the id of the schedule, also for a rerun
	TriggerKey string `json:"triggerkey,omitzero"` // of an outcome: the key of the schedule, unless that was deleted
	CalledBy   string `json:"calledby,omitzero"`   // of an outcome: the id of the run whose step has called the function
}
