package api

import (
	"encoding/json/jsontext"
	"reflect"

	"github.com/belfryhq/belfry/eventlog"
)

// Source says what caused a run: an item, a schedule or a call.
type Source struct {
	Kind string `json:"kind"` // item, trigger or call
	ID   string `json:"id"`   // the id of the item or the schedule; for a call, of the function or the automation
}

// Run is one execution, with its attempts.
type Run struct {
	Meta
	Title           string             `json:"title,omitzero"` // its name for people
	Source          Source             `json:"source"`
	ScheduledFor    eventlog.Time      `json:"scheduled_for"`
	Status          Status             `json:"status"`
	Attempt         int                `json:"attempt"`
	Priority        int                `json:"priority,omitzero"`
	Pool            string             `json:"pool,omitzero"`
	Manual          bool               `json:"manual,omitzero"`   // a manual run of a schedule
	Backfill        bool               `json:"backfill,omitzero"` // run of a backfill; it is Manual, too
	Function        eventlog.Ref       `json:"function,omitzero"` // or Automation
	Automation      eventlog.Ref       `json:"automation,omitzero"`
	FunctionVersion int                `json:"function_version,omitzero"` // known when an attempt has ended
	Data            jsontext.Value     `json:"data,omitzero"`             // its input; run.list has it only on request
	RunningUser     eventlog.Ref       `json:"running_user"`
	RetryOf         string             `json:"retry_of,omitzero"` // the run that this one reruns
	Try             bool               `json:"try,omitzero"`      // a test run
	Draft           bool               `json:"draft,omitzero"`    // it tests unsaved code
	Key             string             `json:"key,omitzero"`
	Rule            eventlog.Ref       `json:"rule,omitzero"` // that made its item
	CalledBy        *eventlog.CalledBy `json:"called_by,omitzero"`
	Trace           *eventlog.Trace    `json:"trace,omitzero"`
	About           string             `json:"about,omitzero"`  // in lists, and of a called run: the beginning of its data
	Match           *TextMatch         `json:"match,omitzero"`  // only in searches
	Called          Called             `json:"called,omitzero"` // only in lists with TopLevel
	Waiting         *Wait              `json:"waiting,omitzero"`
	TaskAliases     []string           `json:"task_aliases,omitzero"` // the other names of its task, after a rename with was
	Held            *Held              `json:"held,omitzero"`
	Progress        *eventlog.Progress `json:"progress,omitzero"`
	Signals         []string           `json:"signals,omitzero"`   // the names of those that it has not taken
	Steps           []RunStep          `json:"steps,omitzero"`     // not in lists
	HasSteps        bool               `json:"has_steps,omitzero"` // so each wait has ended an attempt
	Executor        string             `json:"executor,omitzero"`
	Started         eventlog.Time      `json:"started_date,omitzero"`
	Finished        eventlog.Time      `json:"finished_date,omitzero"`
	LatenessMS      *float64           `json:"lateness_ms,omitzero"`
	ColdStart       *ColdStart         `json:"cold_start,omitzero"`
	RetryAt         eventlog.Time      `json:"retry_at,omitzero"`
	Result          jsontext.Value     `json:"result,omitzero"`
	Error           *eventlog.Error    `json:"error,omitzero"`
	CanceledBy      string             `json:"canceled_by,omitzero"`
	CancelReason    string             `json:"cancel_reason,omitzero"`
	Logs            []eventlog.LogLine `json:"logs"`
	LogsTruncated   bool               `json:"logs_truncated,omitzero"` // run.logs has more
	Sandbox         eventlog.Sandbox   `json:"sandbox,omitzero"`        // level in which the last attempt ran
	Stopped         eventlog.Stop      `json:"stopped,omitzero"`        // of a run that was stopped or ran out of time
	FileCount       int                `json:"file_count,omitzero"`     // run.files lists them
	// Note says what a rerun does again, one sentence to a line. Only the response to run.retry has it.
	Note string `json:"note,omitzero"`
	// Warning says that a job of another function had the key. Only the response to a manual run has it.
	Warning string `json:"warning,omitzero"`

	DataFrom string `json:"data_from,omitzero"` // only in lists: see eventlog.ItemCreated

	// Choices are what a replay needs beside Steps, such as the answers of valstorm.patched. Their form may change.
	Choices []jsontext.Value `json:"choices,omitzero"`

	// Successor is the first item to which a completed task has handed its work on, as by Celery's replace.
	Successor string `json:"successor,omitzero"`
	// Outcome says how far the successors have come with the work. Only run.get and run.cancel have it, beside Successor.
	Outcome *WorkOutcome `json:"outcome,omitzero"`
	// FirstRun is the run whose work it continues as a successor.
	FirstRun string `json:"first_run,omitzero"`
	// RerunWarning says what a rerun cannot achieve. Only run.get has it.
	RerunWarning string `json:"rerun_warning,omitzero"`
	// Chord is set if it stands for a failed chord, so that its own rerun does not help. Only run.get has it.
	Chord ChordState `json:"chord,omitzero"`

	// LatestRerun is set if it has failed or was canceled, and has a rerun. Only run.get, lists and searches have it.
	LatestRerun *Rerun `json:"latest_rerun,omitzero"`
	// ResolvedBy is the id of the user who has resolved its failure. Only run.get has it.
	ResolvedBy string `json:"resolved_by,omitzero"`
	// ResolvedDate is when that user has resolved it.
	ResolvedDate eventlog.Time `json:"resolved_date,omitzero"`

	// HandledBy is the id of the run of its failure handler, or of the item until that begins. Only run.get has it.
	HandledBy string `json:"handled_by,omitzero"`
	// Handles is the failure for which a failure handler runs. Only run.get has it.
	Handles *eventlog.JobFailure `json:"handles,omitzero"`

	// Omitted names the fields that a list with Brief has left out or shortened.
	Omitted []string `json:"omitted,omitzero"`
	// ResultExcerpt is the beginning of the JSON of an omitted Result.
	ResultExcerpt string `json:"result_excerpt,omitzero"`

	Masked []string `json:"masked,omitzero"` // the fields that have *** in place of an encrypted value
	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
	// HistorySince is when history begins. It is set if pruning has removed the first Steps, or may have removed Logs.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// WorkOutcome is the state of the work that a run has handed on.
type WorkOutcome struct {
	Status Status `json:"status"`       // Processing until the last successor has ended, and then its status
	Run    string `json:"run,omitzero"` // the id of that successor's run, once it has ended
}

// Rerun is the latest rerun of a run. Reruns of its reruns count too, and so does a backfill or a successor that has done its work.
type Rerun struct {
	Run    string `json:"run"`    // its id
	Status Status `json:"status"` // its status, or that of its successors if it has handed its work on
}

// ColdStart says that a new worker had to load the function for the last attempt.
type ColdStart struct {
	eventlog.ColdStart
	Words string `json:"words"` // the reason and its remedy, for people
}

// Called counts the runs that the steps of a run have started.
type Called struct {
	Runs   int `json:"runs"`   // how many runs it has called
	Failed int `json:"failed"` // how many of them have failed
}

// Call asks for a run of a function or an automation, by id or unique name. For run.retry, ID names
// the run to rerun, and Data replaces its data.
type Call struct {
	ID   string         `json:"id,omitzero"`
	Data jsontext.Value `json:"data,omitzero"` // the arguments; in run.retry they replace those of the old run
	// DataOf names a run of the same function from which Data was copied. Its masked values keep their true values.
	DataOf string `json:"data_of,omitzero"`
	Wait   string `json:"wait,omitzero"` // how long the response may wait for the end of the run, such as 30s
	// Try marks a test run: run.failures leaves out its failure.
	Try bool `json:"try,omitzero"`
	// Once is the opposite of Repeat, and so the default.
	Once bool `json:"once,omitzero"`
	// Key is the idempotency key of the new run. In run.retry, it selects the old run in place of ID.
	Key string `json:"key,omitzero"`
	// Again says what happens while an unfinished item or run has the same key. Defaults to refuse.
	Again string `json:"again,omitzero"`
	// KeepSteps lets a rerun keep the steps that the old run has finished.
	KeepSteps bool `json:"keep_steps,omitzero"`
	// Restart lets a rerun do the finished steps again. After such steps, run.retry needs KeepSteps, Restart or Repeat.
	Restart bool `json:"restart,omitzero"`
	// Repeat lets run.retry repeat work that is done, or that another run or a user has taken care of. Without KeepSteps, all steps run again.
	Repeat bool `json:"repeat,omitzero"`
	// RunAs is the id or the name of the user as whom a rerun runs. Defaults to the user of the old run.
	RunAs string `json:"run_as,omitzero"`
}

// RunList filters runs.
type RunList struct {
	List
	Name     string    `json:"name,omitzero"`     // a part of the name, in upper or lower case
	Key      string    `json:"key,omitzero"`      // selects by key; with * at its end, by the beginning of the key
	Rule     *RefInput `json:"rule,omitzero"`     // selects the runs whose items this rule has made
	Status   Status    `json:"status,omitzero"`   // selects the runs with this status
	Trigger  string    `json:"trigger,omitzero"`  // selects the runs of this schedule, by id or name
	Item     string    `json:"item,omitzero"`     // selects the run of this item, by id or name
	Function *RefInput `json:"function,omitzero"` // selects the runs of this function or automation
	// RunningUser selects runs as this user.
	RunningUser  *RefInput `json:"running_user,omitzero"`
	Since        string    `json:"since,omitzero"`         // selects the runs that were created at or after this time
	Until        string    `json:"until,omitzero"`         // selects the runs that were created before this time
	DueAfter     string    `json:"due_after,omitzero"`     // selects the runs whose scheduled_for is at or after this time
	DueBefore    string    `json:"due_before,omitzero"`    // selects the runs whose scheduled_for is before this time
	EndedSince   string    `json:"ended_since,omitzero"`   // selects the runs that ended at or after this time
	EndedUntil   string    `json:"ended_until,omitzero"`   // selects the runs that ended before this time
	ExpiredSince string    `json:"expired_since,omitzero"` // selects the runs that missed their start_within since this time, and have no rerun or backfill
	// Unresolved selects failed runs that still need attention: their work is neither done nor waived, and no run of the
	// same schedule that began after the failure has completed.
	Unresolved bool `json:"unresolved,omitzero"`
	// Failure is the id of a failed run. It selects the unresolved runs that failed with the same function and the same
	// error. Without Since and EndedSince, it selects those that failed within FailuresDefault.
	Failure string `json:"failure,omitzero"`
	// SameMessage narrows Failure to the runs whose error has exactly the message of that run.
	SameMessage bool `json:"same_message,omitzero"`
	// ExceptMessages narrows Failure. It has ids of failed runs, separated by commas, and leaves out the runs with their messages.
	ExceptMessages string `json:"except_messages,omitzero"`

	CalledBy string `json:"called_by,omitzero"` // selects the runs that steps of the run with this id have started
	Waiting  bool   `json:"waiting,omitzero"`   // selects the runs that wait in a step
	// Approver selects the runs that wait for a signal from the user with this id.
	Approver string `json:"approver,omitzero"`
	// TopLevel leaves out the runs that steps have started. Their callers count them in the field called.
	TopLevel bool `json:"top_level,omitzero"`
	// WithoutBuiltIn leaves out the runs of built-in tasks, such as celery.chord_unlock, unless they have failed.
	WithoutBuiltIn bool `json:"without_built_in,omitzero"`
	// Untriggered selects the runs of items and calls.
	Untriggered bool   `json:"untriggered,omitzero"`
	InStats     bool   `json:"in_stats,omitzero"` // selects the runs that run.stats counts
	RetryOf     string `json:"retry_of,omitzero"` // selects the reruns of the run with this id
	// InTimeline selects the ended runs that run.timeline has in past. Since and Until then bound the end of a failed run.
	InTimeline bool `json:"in_timeline,omitzero"`
	// Batch selects the runs that one RetryMany started, by the value in its response.
	Batch string `json:"batch,omitzero"`
	// Pool selects by pool: the one in which a queued run would start now, or else that of the last attempt. app:POOL selects
	// only tasks, and code:POOL only stored code. It adds the queued items, as Unstarted does.
	Pool     string `json:"pool,omitzero"`
	Executor string `json:"executor,omitzero"` // selects the runs whose last attempt the executor of this name has or had
	// State selects the queued runs that run.queues counts as due, blocked, retrying or later. late is due or blocked,
	// and a reason such as no_executor selects the runs that it blocks. It adds the queued items, as Unstarted does.
	State QueueState `json:"state,omitzero"`
	// Unstarted adds the items that have no run: those that are queued, and those that were canceled before their start. Each
	// appears as a run with the id and the created_date of its item.
	Unstarted bool   `json:"unstarted,omitzero"`
	Order     string `json:"order,omitzero"` // oldest lists the oldest first; defaults to the newest first
	Where     *Where `json:"where,omitzero"` // selects by values in the data; only for list and count
	Data      bool   `json:"data,omitzero"`  // adds the data of each run to the response
	// Brief leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted.
	Brief bool `json:"brief,omitzero"`
}

// CancelRuns cancels the unfinished runs that a filter selects, and the items that have not begun. For these, Since and Until
// bound the time of their creation. It takes no Limit, Cursor, Data or Brief. With DryRun they are only counted.
type CancelRuns struct {
	RunList
	IDs *[]string `json:"ids,omitzero"` // selects these runs; an empty list selects none
	// RunsOnly spares the items that have not begun, so the request cancels only what run.list shows.
	RunsOnly bool `json:"runs_only,omitzero"`
	// Moved says that another broker now has these tasks, so their application is not told of a revoke. It needs the status Queued.
	Moved  bool   `json:"moved,omitzero"`
	Reason string `json:"reason,omitzero"`
	DryRun bool   `json:"dry_run,omitzero"`
}

// HasFilter reports whether a field is set that selects runs.
func (c CancelRuns) HasFilter() bool {
	return c.IDs != nil || RetryMany{RunList: c.RunList}.HasFilter()
}

// RetryMany reruns the failed runs that a filter selects, each once and with its own data. With another Status
// it reruns the completed or the canceled ones. It leaves out the runs whose work may have been done. It takes no Limit, Cursor, Data or Brief. With DryRun the runs are only
// counted.
type RetryMany struct {
	RunList
	IDs       []string `json:"ids,omitzero"` // selects these runs; an empty list selects none
	DryRun    bool     `json:"dry_run,omitzero"`
	KeepSteps bool     `json:"keep_steps,omitzero"` // each new run keeps the steps that the old one has finished
	// Restart lets each new run do the finished steps again. If a run has such steps, the request needs KeepSteps, Restart or Repeat.
	Restart bool `json:"restart,omitzero"`
	// Repeat also reruns the runs whose work is done or may have been done, such as after a timeout. Without KeepSteps, all steps run again.
	Repeat bool `json:"repeat,omitzero"`
	// RunAs is the id or the name of the user as whom the new runs run. Defaults to the user of each old run.
	RunAs string `json:"run_as,omitzero"`
	// Seq comes from the response to a dry run. With it, the request reruns only runs that the dry run counted, and leaves out
	// those that another request has rerun meanwhile.
	Seq uint64 `json:"seq,omitzero"`
	// SkipDoubtful also leaves out completed runs and those with finished steps, where the request would otherwise be refused.
	SkipDoubtful bool `json:"skip_doubtful,omitzero"`
}

// HasFilter reports whether a field is set that selects runs.
func (r RetryMany) HasFilter() bool {
	r.List, r.Data, r.DryRun, r.KeepSteps, r.Seq = List{}, false, false, false, 0
	r.SkipDoubtful = false
	r.Restart = false
	r.Repeat = false
	r.RunAs = ""
	r.Brief = false
	r.Unstarted = false
	r.Order = ""
	return !reflect.ValueOf(r).IsZero()
}

// RetriedMany counts the runs that were selected, rerun and left out. If some are left, send the request again with the
// same request id.
type RetriedMany struct {
	Matched  int `json:"matched"`  // how many runs the filters selected
	Retried  int `json:"retried"`  // how many of them were rerun
	Repeated int `json:"repeated"` // how many runs are left out because another run does their work
	Deleted  int `json:"deleted"`  // how many runs are left out because their function or user was deleted
	// Settled counts failed runs that are left out because they need no attention: a later run has completed, a user has
	// resolved them, or they were test runs.
	Settled int `json:"settled,omitzero"`
	// Called counts further runs that are left out because a step has called them, and their caller may call them again.
	Called int `json:"called,omitzero"`
	// Done counts completed runs that are left out because KeepSteps leaves them nothing to do. A dry run counts them in Matched.
	Done int `json:"done,omitzero"`
	// StepsGone counts runs that KeepSteps leaves out, as pruning has removed their first steps or the data of their calls.
	StepsGone int `json:"steps_gone,omitzero"`
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
	// RepeatedBatch is the Batch of the latest rerun of a run that Repeated counts.
	RepeatedBatch string `json:"repeated_batch,omitzero"`
	// Batch selects the new runs in run.list. It is absent in a dry run.
	Batch string `json:"batch,omitzero"`
	// Seq is set in a dry run: the last commit that it looked at. Pass it to the real request.
	Seq uint64 `json:"seq,omitzero"`
	// Doubtful counts the runs that are left out because their work may have been done.
	Doubtful int `json:"doubtful,omitzero"`
	// Doubts say why work may have been done. With Repeat, they cover the first DoubtsMax runs.
	Doubts *[]Doubt `json:"doubts,omitzero"`
	// Note has warnings, one to a line.
	Note string `json:"note,omitzero"`
}

func runKind() Kind {
	return Kind{
		Entity: eventlog.EntityRun, About: "executions, with their attempts", Record: Run{},
		Columns: []Column{
			{"ID", []string{"id"}}, {"STATUS", []string{"status"}}, {"ATTEMPT", []string{"attempt"}}, {"NAME", []string{"name"}}, {"FUNCTION", []string{"function", "automation"}},
			{"SCHEDULED", []string{"scheduled_for"}}, {"LATE", []string{"lateness_ms"}}, {"FINISHED", []string{"finished_date"}}, {"ERROR", []string{"error"}},
		},
		Fields: append([]Field{
			{Name: "source", Means: "the item, schedule or call that started it"},
			{Name: "scheduled_for", Means: "when it was due"}, {Name: "status", Means: "the state of the run"},
			{Name: "attempt", Means: "the number of the last attempt, from 1; 0 before the first"}, {Name: "manual", Means: "`true` for a manual run of a schedule"},
			{Name: "backfill", Means: "`true` for a run of a backfill, which is also `manual`"},
			{Name: "function", Means: "the function that it runs; absent for an automation"}, {Name: "automation", Means: "the automation that it runs; absent for a function"}, {Name: "function_version", Means: "the version of the code, once an attempt has ended"},
			{Name: "data", Means: "the arguments; `run.list` returns them only on request"}, {Name: "running_user", Means: "the user as whom it runs"},
			{Name: "trace", Means: "its [W3C trace context](../tracing.md)"},
			{Name: "retry_of", Means: "the id of the run that this one reruns"}, {Name: "try", Means: "`true` for a test run"},
			{Name: "draft", Means: "`true` if it tests unsaved code, which its event `belfry.run.created` contains; it then has no `function_version`"},
			{Name: "key", Means: "the idempotency key of its item, or of the request that started it"}, {Name: "rule", Means: "the rule that created its item"},
			{Name: "pool", Means: "the pool that its item has chosen; absent for that of the function"},
			{Name: "priority", Means: "the priority of its item, its schedule, its caller or the run that it reruns; absent if 0"},
			{Name: "called_by", Means: "the step of another run that started it"},
			{Name: "title", Means: "its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change"},
			{Name: "about", Means: "the first strings and numbers of its data, as a label; only in lists, and for a called run"},
			dataFromField(),
			{Name: "match", Means: "where `run.search` has found its text"},
			{Name: "called", Means: "counts the runs that it has called, except pruned ones; only in lists with `top_level`"},
			{Name: "waiting", Means: "the step in which it waits"},
			heldField(),
			{Name: "signals", Means: "the names of the signals that it has received and not yet taken"},
			{Name: "steps", Means: "its steps in their order; absent in lists"},
			{Name: "has_steps", Means: "`true` if it has steps, so that `attempt` also counts its waits"},
			{Name: "executor", Means: "the executor of the last attempt"}, {Name: "lateness_ms", Means: "how late the first attempt began, in milliseconds"}, {Name: "retry_at", Means: "when the next attempt begins"},
			{Name: "logs", Means: "the first 4 KiB of its output"}, {Name: "logs_truncated", Means: "`true` if `run.logs` has more output"},
			{Name: "file_count", Means: "how many files it has attached; `run.files` lists them"},
			{Name: "sandbox", Means: "the sandbox level in which the last attempt ran"}, {Name: "stopped", Means: "how a canceled or timed-out run ended: its code stopped when `asked`, or was `killed`. After `unconfirmed`, its executor was silent or stuck, so the code may have continued"},
			{Name: "note", Means: "what a rerun does again, one sentence to a line; only in the response to `run.retry`"},
			keyWarningField("`function.run` or `automation.run`"),
			{Name: "history_since", Means: "when history begins; set if pruning has removed the first `steps` of an ended run, or may have removed its `logs`"},
		}, endFields()...),
		Examples: []string{
			"belfry run list --trigger 'Weekly Report'",
			"belfry run list --waiting",
			"belfry run list --approver ada",
			"belfry run list --called-by run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
			"belfry run signal --key campaign/ann replied",
			`belfry run signal run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE approved --data '{"note": "fine"}'`,
			"belfry run signal --key expense/7 approved --step manager",
			"belfry run skip run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
			"belfry run skip run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --retry",
			"belfry run skip --key campaign/ann --step 'wait for replied'",
			"belfry run search ann@example.com",
			"belfry run count --status Failed --ended-since 12h",
			"belfry run get run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
			"belfry run get 7c9e6679-7425-40de-944b-e07fc1f90ae7",
			`belfry run cancel run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE --reason "wrong list"`,
		},
	}
}
