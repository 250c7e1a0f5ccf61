package access

import (
	"maps"
	"reflect"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// harmless lists the fields of answers that all roles may see: names, schedules, states and times. A field that is
// missing here counts as content, and so do all fields of a missing type.
func harmless() map[reflect.Type]string {
	const (
		meta  = "id name created_date modified_date created_by modified_by revision seq "
		owned = "applied changed_by_hand "
		job   = meta + "function automation running_user masked "
	)
	fields := map[reflect.Type]string{
		reflect.TypeFor[eventlog.Ref]():     "id name",
		reflect.TypeFor[eventlog.Retry]():   "max_attempts backoff multiplier max_backoff",
		reflect.TypeFor[eventlog.Applied](): "project file was pruned", // a hash would give a short value away
		reflect.TypeFor[eventlog.Trace]():   "traceparent",             // a caller may put any text into tracestate
		reflect.TypeFor[api.Counted]():      "count next searched history_since",

		reflect.TypeFor[api.User]():  meta + "first_name last_name is_superuser",
		reflect.TypeFor[api.Roles](): "roles",

		reflect.TypeFor[api.Function](): meta + owned + `description version timeout memory_limit retry retry_on no_retry_on confidential on_failure on_executor_loss pool isolation
			keep_worker runs_per_worker kill_after slots sandbox cpu_limit process_limit file_limit file_size_limit output_limit advice paused task built_in`,
		reflect.TypeFor[eventlog.Task]():      "name app module async hash types_hash model_fields schema on_abort code_pool", // the defaults in a signature are code
		reflect.TypeFor[api.FunctionPaused](): "since by",
		reflect.TypeFor[api.Automation]():     meta + owned + "description steps masked",
		reflect.TypeFor[eventlog.Step]():      "name function automation continue_on_error retry timeout wait",
		reflect.TypeFor[eventlog.StepWait]():  "for timeout",

		reflect.TypeFor[api.FunctionCallers](): "callers more",
		reflect.TypeFor[api.FunctionCaller]():  "function target in_code in_unfinished_runs last_call on_failure",

		reflect.TypeFor[api.Trigger](): job + owned + `description cron_schedule time_zone active overlap catch_up catch_up_window jitter
			starts_at ends_at retry anchor served_until next_run words note last_run decided_up_to priority start_within calendar on_closed
			pool timeout paused_until backfill seam`,
		reflect.TypeFor[api.Seam]():       "last next warning",
		reflect.TypeFor[api.Backfill]():   "count first last left_out note doubts continued started ended failed canceled skipped next run finished_date",
		reflect.TypeFor[api.Backfilled](): "count first last left_out note doubts continued",
		reflect.TypeFor[api.Calendar]():   meta + owned + "description closed dates note",
		reflect.TypeFor[api.LastRun]():    "id status scheduled_for",
		reflect.TypeFor[api.Previewed]():  "times words note",

		reflect.TypeFor[api.Rule](): job + owned + `description subject after cancel_on again at_most_every active matched created canceled
			withheld signaled failed open last_matched_date last_error_date one_at_a_time cancel_on_prune start_within keep_messages note`,
		reflect.TypeFor[eventlog.CancelOn](): "subject holds",
		reflect.TypeFor[api.Sent]():          "id repeated created canceled other dropped original error names",
		reflect.TypeFor[api.SentMany]():      "results partial names",
		reflect.TypeFor[eventlog.Effect]():   "rule did item run_date_time until times",
		reflect.TypeFor[api.Error]():         "code message field line file", // about the sender's own message

		reflect.TypeFor[api.Hook](): meta + "description sender",

		reflect.TypeFor[api.Limit](): meta + owned + `description functions concurrency rate burst group_by group_concurrency group_rate
			group_burst paused paused_groups use`,
		reflect.TypeFor[api.LimitPaused](): "since until",
		reflect.TypeFor[api.LimitUse]():    "running waiting groups unsorted snoozed_until done_at longest",
		reflect.TypeFor[api.GroupUse]():    "running waiting held",
		reflect.TypeFor[api.Held]():        "reason limit until behind",

		reflect.TypeFor[api.Item](): job + `title warning task_aliases data_from batch status run_date_time time_zone priority retry scheduled_by rule count led_by trace run waiting
			started_date finished_date canceled_by start_within pool timeout held progress cold_start omitted successor first_run latest_rerun`,
		reflect.TypeFor[api.Run](): job + `title warning task_aliases data_from source scheduled_for status attempt priority pool manual backfill function_version retry_of try draft rule called_by trace
			called waiting has_steps file_count executor started_date finished_date lateness_ms retry_at canceled_by sandbox stopped held progress cold_start history_since
			handled_by handles omitted successor outcome first_run rerun_warning chord latest_rerun resolved_by resolved_date`,
		reflect.TypeFor[api.WorkOutcome]():     "status run",
		reflect.TypeFor[eventlog.JobFailure](): "run function attempts first_scheduled_for",

		reflect.TypeFor[api.Source]():        "kind id",
		reflect.TypeFor[api.ColdStart]():     "reason load_ms words",
		reflect.TypeFor[eventlog.Progress](): "done total",
		reflect.TypeFor[api.Called]():        "runs failed",
		reflect.TypeFor[eventlog.CalledBy](): "run index depth",
		reflect.TypeFor[api.Wait]():          "kind since until by in_place_of calls calls_left",
	}
	maps.Copy(fields, harmlessInFailures())
	maps.Copy(fields, harmlessInStatistics())
	maps.Copy(fields, harmlessInLedger())
	maps.Copy(fields, harmlessInLineage())
	maps.Copy(fields, harmlessInStatus())
	return fields
}

// harmlessInFailures is the part of harmless for failures and attention.
func harmlessInFailures() map[reflect.Type]string {
	return map[reflect.Type]string{
		reflect.TypeFor[api.FailuresView]():    "failures more since resolved rules history_since attention more_attention attention_incomplete unanswered",
		reflect.TypeFor[api.Attention]():       "id kind reason function automation trigger rule hook limit user blocked_by count estimated since until message",
		reflect.TypeFor[api.Failure]():         "run function automation count first last has_steps rerunning chord triggers resolved_by resolved_date",
		reflect.TypeFor[api.ResolvedFailure](): "run function automation hook rule resolved_by resolved_date",
		reflect.TypeFor[api.FailedRule]():      "rule count last",
		reflect.TypeFor[api.Rerun]():           "run status",
	}
}

// harmlessInStatistics is the part of harmless for statistics and the timeline.
func harmlessInStatistics() map[reflect.Type]string {
	const sum = "completed failed typical_ms slowest_ms "
	const counts = "due blocked running retrying later blocked_by oldest_due oldest_blocked oldest_id estimated forecast "
	return map[reflect.Type]string{
		reflect.TypeFor[api.Queues]():           "now queues total incomplete",
		reflect.TypeFor[api.Queue]():            counts + "id pool tasks executor_count slots busy async_runs shared functions executors",
		reflect.TypeFor[api.QueueCounts]():      counts,
		reflect.TypeFor[api.QueueFunction]():    counts + "function automation app",
		reflect.TypeFor[api.QueueForecast]():    "trend done_at arrivals_per_minute completions_per_minute window_ms stopped",
		reflect.TypeFor[api.QueueExecutor]():    "name app slots busy async_runs shared drained",
		reflect.TypeFor[api.QueueHistoryView](): "since until step_ms steps backed_up_since scanned history_since",
		reflect.TypeFor[api.QueueStep]():        "from arrived ended backlog delay_ms unknown_waits",
		reflect.TypeFor[api.RecentRuns]():       "recent history_since",
		reflect.TypeFor[api.StatsView]():        sum + "since until slowest_run step_ms steps history_since",
		reflect.TypeFor[api.StatsStep]():        sum + "from",
		reflect.TypeFor[api.HealthView]():       "since until previous_since functions next history_since",
		reflect.TypeFor[api.HealthRow]():        "function current previous",
		reflect.TypeFor[api.HealthSum]():        "runs failed median_ms p95_ms",
		reflect.TypeFor[api.TimelineView]():     "now since until step_ms rows more runs due_items ended failed older running due busiest late due_late upcoming_items history_since",
		reflect.TypeFor[api.TimelineRow]():      "trigger function automation past running waiting future next built_in late late_since",
		reflect.TypeFor[api.TimelineRuns]():     "from count failed canceled run",
		reflect.TypeFor[api.TimelineRunning]():  "run name started_date",
		reflect.TypeFor[api.TimelineStarts]():   "from count late",
	}
}

// harmlessInLineage is the part of harmless for run.family. The subject of a message and the name of a step may have data.
func harmlessInLineage() map[reflect.Type]string {
	return map[reflect.Type]string{
		reflect.TypeFor[api.LineageView]():   "origin rows counts gaps note history_since",
		reflect.TypeFor[api.LineageOrigin](): "trigger rule hook user",
		reflect.TypeFor[api.LineageCounts](): "failed canceled processing queued completed to_come will_not_run failed_below",
		reflect.TypeFor[api.LineageRow](): `kind id depth follows relation parent asked title name function automation rule status waiting
			discarded fate replaced created_date scheduled_for started_date finished_date size counts page pages`,
	}
}

// harmlessInLedger is the part of harmless for trigger.ledger. Its changes and its seal are for readers of the audit log.
func harmlessInLedger() map[reflect.Type]string {
	return map[reflect.Type]string{
		reflect.TypeFor[api.Ledger]():       "trigger time_zone from to unknown totals rows manual namesakes names next",
		reflect.TypeFor[api.LedgerPeriod](): "from to",
		reflect.TypeFor[api.LedgerRow]():    "time outcome state settlement time_zone reason by moved_to unplanned missing run function_version seq runs more_runs",
		reflect.TypeFor[api.LedgerRun]():    "id kind status function automation function_version by created_date started_date finished_date seq continues successor other_user",
		reflect.TypeFor[api.Doubt]():        "time run reason",
		reflect.TypeFor[api.Settlement]():   "run by date",
		reflect.TypeFor[api.LedgerTotals](): `rows completed rerun backfilled failed canceled open skipped paused closed unknown
			assigned waived succeeded missing duplicated until`,
	}
}

// harmlessInStatus is the part of harmless for cluster.status.
func harmlessInStatus() map[reflect.Type]string {
	const executor = "name pool slots busy alive python drained app tasks async_runs reload_failed stopping release "
	return map[reflect.Type]string{
		reflect.TypeFor[api.ClusterStatus](): `node partial problems problem_kinds notes leader nodes removed external_nats executors
			more_executors stream history items limits hold drained last_backup closed insecure without_token`,
		reflect.TypeFor[api.Projects]():      "projects",
		reflect.TypeFor[api.Tokenless]():     "node door host name last connected",
		reflect.TypeFor[api.NodeStatus]():    "name role alive partitions nats raft http version tzdata clock_offset_ms fsync_ms disk_slow",
		reflect.TypeFor[api.ExecStatus]():    executor,
		reflect.TypeFor[api.StreamStatus]():  "messages bytes last_seq replicas leader current_replicas meta_leader",
		reflect.TypeFor[api.HistoryStatus](): "first_seq since bytes disk_bytes file_bytes file_bytes_max keep keep_bytes limited_by disk_full erasure",
		reflect.TypeFor[api.Erasure]():       "seq cut_at done pending unchecked",
		reflect.TypeFor[api.Hold]():          "since reason runs triggers waiting backfills",
		reflect.TypeFor[api.OverdueWaits]():  "count runs",

		reflect.TypeFor[api.AppRelease]():  "hash directory loaded tasks task",
		reflect.TypeFor[api.Executors]():   "executors more",
		reflect.TypeFor[api.Executor]():    executor + "silent_ms starting runs more_runs",
		reflect.TypeFor[api.ExecutorRun](): "id name title function attempt since async before_reload may_hang slowest_ms progress",

		reflect.TypeFor[api.OverdueBackfills](): "count triggers",
		reflect.TypeFor[api.Limits](): `request_bytes data_bytes code_bytes result_bytes output_bytes create_many page_records
			page_bytes trigger_open_runs`,
	}
}
