package api

import "github.com/belfryhq/belfry/eventlog"

// The ids of queues. Stored code and tasks have different executors, so a pool has a queue for each.
const (
	QueueOfCode        = "code:" // precedes the name of the pool
	QueueOfTasks       = "app:"  // likewise
	QueueOfAutomations = "automations:"
)

// QueueState says why a queued run has not started. Each has one of the first four states. A filter also takes the
// HeldReason of blocked runs.
type QueueState string

// The states.
const (
	QueueDue      QueueState = "due"      // its time has come, and it waits only for a slot
	QueueBlocked  QueueState = "blocked"  // its time has come, and a free slot would not start it
	QueueRetrying QueueState = "retrying" // it waits for the time of its next attempt
	QueueLater    QueueState = "later"    // it waits for its first start, or in a step
	QueueLate     QueueState = "late"     // due or blocked
)

// OrderOldest lists the oldest run first.
const OrderOldest = "oldest"

// QueuesInput is the request of run.queues.
type QueuesInput struct {
	ReadInput
	// Pool selects the queues of one pool, as in run.list, and adds their functions and executors.
	// The pool belfry, in which applications hear of their aborted tasks, counts only if it is named.
	Pool string `json:"pool,omitzero"`
}

// Queues is the response of run.queues.
type Queues struct {
	Now    eventlog.Time `json:"now"`    // the time of the counts
	Queues []Queue       `json:"queues"` // sorted by pool; automations come last
	Total  QueueCounts   `json:"total"`  // the sum of the queues
	// Incomplete says that the node is still loading due runs, as after its start. It counts those as later or retrying.
	Incomplete bool `json:"incomplete,omitzero"`
}

// Queue has the unfinished runs of a pool: those of stored code, or those of tasks.
type Queue struct {
	// ID is code:POOL, app:POOL or automations:. As the pool of run.list, it selects the runs of this queue.
	ID    string `json:"id"`
	Pool  string `json:"pool,omitzero"`  // the name of the pool; absent for automations, which need no executor
	Tasks bool   `json:"tasks,omitzero"` // true if it has the tasks of applications
	QueueCounts
	ExecutorCount int `json:"executor_count"` // how many live executors take its runs; while some are due, only those that can start one
	Slots         int `json:"slots"`          // the slots of those executors
	Busy          int `json:"busy"`           // how many of these slots are in use, by any pool
	// AsyncRuns counts the async runs of those executors, in any pool. They are not among Busy, and can still fill a pool.
	AsyncRuns int `json:"async_runs,omitzero"`
	// Shared says that one of those executors also serves other pools, whose queues count the same slots.
	Shared bool `json:"shared,omitzero"`
	// Functions are those with unfinished or recent runs, the longest backlog first. Only a request with a pool gets them.
	Functions []QueueFunction `json:"functions,omitzero"`
	// Executors also lists the drained ones. Only a request with a pool gets them, unless its token is for some functions.
	Executors []QueueExecutor `json:"executors,omitzero"`
}

// QueueCounts counts unfinished runs, with the items that have not begun. Each of them is in exactly one of the five counts.
type QueueCounts struct {
	Due     int `json:"due"`     // their time has come, and they wait only for a slot
	Blocked int `json:"blocked"` // their time has come, and a free slot would not start them
	// Running counts the runs that executors have. Async runs use no slot, and a prefetched run waits up to a second for one.
	Running  int `json:"running"`
	Retrying int `json:"retrying"` // they wait for the time of their next attempt, after a failure or a snooze
	Later    int `json:"later"`    // they wait for the time of their first attempt, or in a step

	BlockedBy     map[HeldReason]int `json:"blocked_by,omitzero"`     // the blocked runs, by the reason in their field held
	OldestDue     eventlog.Time      `json:"oldest_due,omitzero"`     // since when the oldest of the due runs has been due
	OldestBlocked eventlog.Time      `json:"oldest_blocked,omitzero"` // the same for the blocked runs
	OldestID      string             `json:"oldest_id,omitzero"`      // the id of the older of these two; an item's id until it begins
	// Estimated says that a sample has divided thousands of runs into due and blocked. The sum of both is still exact.
	Estimated bool `json:"estimated,omitzero"`

	Forecast QueueForecast `json:"forecast"` // the backlog's trend at the recent rates
}

// QueueForecast says what becomes of a backlog at the recent rates. The backlog has the due runs, and those that wait for their
// turn in a limit or a key. It leaves out the runs that are stopped, as by a pause or a missing executor.
type QueueForecast struct {
	Trend       QueueTrend    `json:"trend"`                  // empty, draining, steady, growing, waiting, stalled or unknown
	DoneAt      eventlog.Time `json:"done_at,omitzero"`       // when a draining backlog will be gone
	Arrivals    float64       `json:"arrivals_per_minute"`    // runs that became due, also for a further attempt
	Completions float64       `json:"completions_per_minute"` // attempts that ended, with any outcome
	WindowMS    int64         `json:"window_ms"`              // the period of both rates; 0 while they are unknown
	Stopped     int           `json:"stopped,omitzero"`       // how many blocked runs the forecast leaves out
}

// QueueTrend is the direction of a backlog.
type QueueTrend string

// The trends.
const (
	TrendEmpty    QueueTrend = "empty"    // no run is due or blocked
	TrendDraining QueueTrend = "draining" // completions exceed arrivals
	TrendSteady   QueueTrend = "steady"   // both are about equal
	TrendGrowing  QueueTrend = "growing"  // arrivals exceed completions
	TrendWaiting  QueueTrend = "waiting"  // no run has ended in the window, but those in progress do not yet seem to hang
	TrendStalled  QueueTrend = "stalled"  // all runs are stopped, or none has ended in the window and those in progress may hang
	TrendUnknown  QueueTrend = "unknown"  // the backlog or the node is only seconds old, or its rates have just changed
)

// QueueFunction has the runs of one function or automation in a queue.
type QueueFunction struct {
	Function   eventlog.Ref `json:"function,omitzero"`   // absent for an automation
	Automation eventlog.Ref `json:"automation,omitzero"` // absent for a function
	App        string       `json:"app,omitzero"`        // the application of a task
	QueueCounts
}

// QueueExecutor is a live executor of a queue.
type QueueExecutor struct {
	Name      string `json:"name"`                // the name of the executor
	App       string `json:"app,omitzero"`        // the application whose tasks it runs
	Slots     int    `json:"slots"`               // how many runs it executes at once
	Busy      int    `json:"busy"`                // how many of its slots are in use, by any pool
	AsyncRuns int    `json:"async_runs,omitzero"` // how many runs it executes without a slot
	Shared    bool   `json:"shared,omitzero"`     // true if it also serves other pools
	Drained   bool   `json:"drained,omitzero"`    // true if it gets no new runs, so that its queue does not count its slots
}
