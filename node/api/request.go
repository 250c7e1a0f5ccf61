package api

import "github.com/belfryhq/belfry/eventlog"

// Get names one record. Strong makes the read linearizable without conditions.
type Get struct {
	ID     string `json:"id,omitzero"`
	Name   string `json:"name,omitzero"` // the whole name, in place of ID
	Key    string `json:"key,omitzero"`  // in place of ID: selects the schedule with this key, or the unfinished item or run, or else the newest
	Strong bool   `json:"strong,omitzero"`
}

// GetEnded asks for an item or a run when it has ended, or when Wait, a duration, is over.
type GetEnded struct {
	Get
	Wait string `json:"wait,omitzero"`
}

// ItemGet is the request of item.get.
type ItemGet struct {
	GetEnded
	// Decrypt asks for the true data and result of a task. Only the user who has created the item gets them.
	Decrypt bool `json:"decrypt,omitzero"`
}

// Delete names the record to delete.
type Delete struct {
	ID         string  `json:"id,omitzero"`          // the id of the record
	IfRevision *uint64 `json:"if_revision,omitzero"` // refuses the request if the record has changed since this revision
}

// plannedDelete is the request to delete a record that a project may own.
type plannedDelete struct {
	Delete
	DryRun bool     `json:"dry_run,omitzero"` // checks the request, and stores nothing
	Assume []string `json:"assume,omitzero"`  // ids of functions, automations and calendars that a dry run treats as existing
}

// ReadInput is the request of a read without parameters.
type ReadInput struct {
	Strong bool `json:"strong,omitzero"`
}

// Cancel stops an item before its run, or a run.
type Cancel struct {
	ID     string `json:"id,omitzero"`
	Key    string `json:"key,omitzero"` // in place of ID
	Reason string `json:"reason,omitzero"`
}

// List asks for a page, newest first.
type List struct {
	Limit  *int   `json:"limit,omitzero"`
	Cursor string `json:"cursor,omitzero"`
	Strong bool   `json:"strong,omitzero"`
}

// NamedList asks for a page of functions, automations or users.
type NamedList struct {
	List
	Name string `json:"name,omitzero"` // a part of the name, in upper or lower case
}

// Counted is the response of a count, which takes the request of its list. It ignores the limit. Without
// the filter "where" it also ignores the cursor.
type Counted struct {
	Count int `json:"count"` // how many records match
	// Next is set if a count with the filter "where" has not reached the end. Send it as the cursor, and add up.
	// The Go client does that itself.
	Next     string `json:"next,omitzero"`
	Searched int    `json:"searched,omitzero"` // how many records a count with the filter "where" has looked at
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// RetryInput says how often, and after which delays, a failed attempt is retried.
type RetryInput struct {
	MaxAttempts *int     `json:"max_attempts,omitzero"` // the most attempts, from 1 to 100; default: 1, which means no retry
	Backoff     *string  `json:"backoff,omitzero"`      // the wait before the second attempt; default: 10s
	Multiplier  *float64 `json:"multiplier,omitzero"`   // the factor by which each further wait grows, from 1 to 100; default: 2
	MaxBackoff  *string  `json:"max_backoff,omitzero"`  // the longest wait, at most 30d; default: 10m
}
