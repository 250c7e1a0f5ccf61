package api

import "github.com/belfryhq/belfry/eventlog"

// Lineage asks for the family of a run: what has started it, and what it has called or enqueued.
type Lineage struct {
	// ID is that of a run or an item, a task id, or the id of a Celery group or of the result of a chain or a chord.
	ID string `json:"id,omitzero"`
	// Pages opens folded rows. It has the number of a page, from 1, by the id of the row.
	Pages  map[string]int `json:"pages,omitzero"`
	Strong bool           `json:"strong,omitzero"`
}

// LineageView is a family as a tree, in the order in which it is read.
type LineageView struct {
	Origin LineageOrigin `json:"origin,omitzero"` // the cause of the first row; absent if that is unknown
	Rows   []LineageRow  `json:"rows"`            // a run without relatives has one
	Counts LineageCounts `json:"counts"`          // of all its runs and items
	// Gaps say why relatives may be missing: pruned, token (for other functions), encoded (the body of a message), distance
	// or size.
	Gaps []string `json:"gaps,omitzero"`
	Note string   `json:"note,omitzero"` // the gaps in words, one to a line
	// HistorySince is when history begins. It is set with the gap pruned.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
	Hidden       []string      `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// LineageOrigin is a schedule, a rule or a user.
type LineageOrigin struct {
	Trigger eventlog.Ref `json:"trigger,omitzero"` // the schedule
	Rule    eventlog.Ref `json:"rule,omitzero"`    // the rule
	Subject string       `json:"subject,omitzero"` // that of the rule's message or event
	Hook    eventlog.Ref `json:"hook,omitzero"`    // the webhook at which the message has arrived
	User    eventlog.Ref `json:"user,omitzero"`    // the user who has sent the request or the message
}

// LineageRow is a member of a family, or stands for several.
type LineageRow struct {
	// Kind is run, item (it has not begun), unsent (a task that a message names), group, chord, step (its calls) or folded.
	Kind string `json:"kind"`
	// ID is that of the run or the item, or Celery's id. A step and a folded row have one that only Pages knows. A task or a
	// group that was not sent has one only if run.family finds it.
	ID    string `json:"id,omitzero"`
	Depth int    `json:"depth"` // from 0. A row belongs to the nearest one above it with a lower depth
	// Follows says that it continues the rows above it with the same depth, as the links of a chain do.
	Follows bool `json:"follows,omitzero"`
	// Relation says how it came about: call, enqueue, rule, handler, report (of an abort), rerun, successor, link (of a chain),
	// body (of a chord), callback, errback, member or poll (of a group). The first row has none.
	Relation string `json:"relation,omitzero"`
	Parent   string `json:"parent,omitzero"` // the id of the run that has led to it
	Asked    bool   `json:"asked,omitzero"`  // the request names it

	Title      string       `json:"title,omitzero"`      // as that of a run; for an unsent task, its name
	Name       string       `json:"name,omitzero"`       // of the run or the item
	Function   eventlog.Ref `json:"function,omitzero"`   // the function that it runs
	Automation eventlog.Ref `json:"automation,omitzero"` // in place of Function
	Rule       eventlog.Ref `json:"rule,omitzero"`       // the rule that has made it
	Step       string       `json:"step,omitzero"`       // the step that has called it

	Status  Status `json:"status,omitzero"`  // of a run or an item
	Waiting bool   `json:"waiting,omitzero"` // a queued run waits in a step
	// Discarded is revoked or expired if a run has completed without starting its Celery task. It counts as canceled.
	Discarded string `json:"discarded,omitzero"`
	// Fate is to_come or will_not_run for a task or a group that has not been sent. A rerun of the failed run can change it.
	Fate     string `json:"fate,omitzero"`
	Replaced bool   `json:"replaced,omitzero"` // it has failed or was canceled, and a later run does its work or that of its caller
	Error    string `json:"error,omitzero"`    // the first line of the error of a failed run

	// Created is when it was created. The times of a group, a step or a folded row span all that it counts.
	Created      eventlog.Time `json:"created_date,omitzero"`
	ScheduledFor eventlog.Time `json:"scheduled_for,omitzero"` // when a queued run or item is due
	Started      eventlog.Time `json:"started_date,omitzero"`  // when its first attempt began
	Finished     eventlog.Time `json:"finished_date,omitzero"` // when it ended

	Size int `json:"size,omitzero"` // how many members, calls or folded entries it has; a chain is one member
	// Counts are of the members of a group with their links, of the calls of a step, or of the folded entries. They leave out
	// other work that these have started, except in FailedBelow.
	Counts LineageCounts `json:"counts,omitzero"`
	Page   int           `json:"page,omitzero"`  // the page of a folded row that follows it
	Pages  int           `json:"pages,omitzero"` // how many pages a folded row has
}

// LineageCounts counts runs and items by their status. It leaves out those that a later run has replaced. The polls of a
// chord, abort reports and the runs that stand for an unsent task count only if they fail.
type LineageCounts struct {
	Failed     int `json:"failed,omitzero"`     // how many have failed
	Canceled   int `json:"canceled,omitzero"`   // how many were canceled
	Processing int `json:"processing,omitzero"` // how many run
	Queued     int `json:"queued,omitzero"`     // how many are queued, or wait in a step
	Completed  int `json:"completed,omitzero"`  // how many have completed
	// ToCome counts the calls of a step that have no run yet, and the unsent links in a folded part of a chain.
	ToCome     int `json:"to_come,omitzero"`
	WillNotRun int `json:"will_not_run,omitzero"` // how many such links will not run
	// FailedBelow counts the failures in other work that the entries of a folded row have started.
	FailedBelow int `json:"failed_below,omitzero"`
}
