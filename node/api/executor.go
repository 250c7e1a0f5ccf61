package api

import "github.com/belfryhq/belfry/eventlog"

// AppRelease is the code that an executor of an application has loaded.
type AppRelease struct {
	// Hash changes with the tasks and the modules of the application. Executors with the same hash have the same code.
	Hash string `json:"hash"`
	// Directory is the real path from which it was imported, such as that of a release.
	Directory string        `json:"directory,omitzero"`
	Loaded    eventlog.Time `json:"loaded,omitzero"` // when it was imported, by the executor's clock
	// Tasks compares its tasks with those of the last apply. It is absent if Belfry cannot tell.
	Tasks TasksState `json:"tasks,omitzero"`
	// Task is an example of a task that differs, or is not applied.
	Task string `json:"task,omitzero"`
}

// TasksState says how the tasks of an executor compare with the applied ones.
type TasksState string

// The states of an executor's tasks.
const (
	TasksApplied   TasksState = "applied"   // it has exactly the applied tasks
	TasksDiffer    TasksState = "differ"    // an applied task has other code there, or is missing
	TasksUnapplied TasksState = "unapplied" // it has a task that no apply has stored
)

// ExecutorsInput is the request of cluster.executors.
type ExecutorsInput struct {
	Name string `json:"name,omitzero"` // only the executor with this name
	// Limit is the most runs in the response, up to 1,000; default: 1,000. The longest come first.
	Limit int `json:"limit,omitzero"`
	// PerExecutor is the most runs of each executor; default: no other bound than limit.
	PerExecutor int  `json:"per_executor,omitzero"`
	Strong      bool `json:"strong,omitzero"`
}

// Executors is the response of cluster.executors.
type Executors struct {
	// Executors are those that send heartbeats, and the silent ones that still have runs, by name. A request with a
	// name also gets an executor without runs that has lately fallen silent.
	Executors []Executor `json:"executors"`
	// More counts the executors that are left out, as the response would be too long.
	More int `json:"more,omitzero"`
}

// Executor is an executor with its runs. Of a silent one, the node may know only the name.
type Executor struct {
	ExecStatus

	// SilentMS is for how many milliseconds it has sent no heartbeat. It is absent while heartbeats arrive.
	SilentMS int64 `json:"silent_ms,omitzero"`
	// Starting counts its claims whose code had not begun at its last heartbeat, such as prefetched ones.
	Starting int `json:"starting,omitzero"`
	// Runs are those whose code it runs, the longest first. Of a silent executor, they are all its claims.
	Runs []ExecutorRun `json:"runs"`
	// MoreRuns counts those that are left out.
	MoreRuns int `json:"more_runs,omitzero"`
}

// ExecutorRun is a run in progress on an executor.
type ExecutorRun struct {
	ID       string       `json:"id"`       // the id of the run
	Name     string       `json:"name"`     // its stored name
	Title    string       `json:"title"`    // its name for people
	Function eventlog.Ref `json:"function"` // the function that it runs
	Attempt  int          `json:"attempt"`  // the number of the attempt
	// Since is when the executor got this attempt. After a wait in a step, that is when the run continued.
	Since eventlog.Time `json:"since"`
	Async bool          `json:"async,omitzero"` // it shares a worker, and uses no slot
	// BeforeReload says that it began before the executor loaded its present release, so it still runs the earlier code.
	// The two times come from the clocks of the leader and of the executor.
	BeforeReload bool `json:"before_reload,omitzero"`
	// MayHang says that it has run for 5 minutes, and twice as long as slowest_ms. Without an earlier run and without a
	// timeout, that takes an hour.
	MayHang bool `json:"may_hang,omitzero"`
	// SlowestMS is how long the slowest of the function's last 100 completed runs took. Only a run that may hang has it.
	SlowestMS int64              `json:"slowest_ms,omitzero"`
	Progress  *eventlog.Progress `json:"progress,omitzero"` // the last progress that its code has reported

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}
