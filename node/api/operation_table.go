package api

import (
	"encoding/json/jsontext"
)

// Short names for the table: roles, traits, and the usual sets of traits.
const (
	none      = "none"
	viewer    = "viewer"
	sender    = "sender"
	editor    = "editor"
	superuser = "superuser"

	read   = TraitRead
	byName = TraitByName
	byKey  = TraitByKey
	waits  = TraitWaits
	dryRun = TraitDryRun

	operates = TraitOperates
	fenced   = TraitInProject
	scoped   = TraitScoped | fenced
	also     = TraitScopedAlso | fenced

	scan    = read | TraitLarge
	list    = scan | TraitPaged
	planned = dryRun | TraitPlanned
	bulk    = TraitBulk | dryRun | TraitSlow | fenced
)

// operations is the one table of the API. To add an operation, add its row here and its handler to node/service. Then run
// make generate.
var operations = []Operation{
	row[FunctionInput, Function]("function.create", editor, planned|TraitChecksCode,
		"Checks Python code, and stores it as a function.").
		requires("name"),
	row[Get, Function]("function.get", viewer, read|byName|fenced,
		"Returns a function."),
	row[NamedList, Page[Function]]("function.list", viewer, list|fenced,
		"Returns a page of functions, newest first."),
	row[NamedList, Counted]("function.count", viewer, scan|fenced,
		"Counts the functions that function.list would return."),
	row[FunctionInput, Function]("function.update", editor, byName|planned|TraitChecksCode|fenced,
		"Changes the given fields of a function; new code becomes a new version.").
		notNull("name", "code"),
	row[plannedDelete, Deleted]("function.delete", editor, byName|planned|fenced,
		"Deletes a function that is not in use."),
	row[CallersInput, FunctionCallers]("function.callers", viewer, read,
		"Returns the functions whose code may call or schedule a function or an automation."),
	row[HealthInput, HealthView]("function.health", viewer, scan|fenced,
		"Returns the runs, failures and durations of each function, in a period and in the one before."),
	row[VersionsInput, FunctionVersions]("function.versions", editor, list|byName|fenced,
		"Returns a page of the versions of a function's code, oldest first."),
	row[Call, Run]("function.run", editor, byName|waits|TraitLateName|scoped,
		"Runs a function now.").
		without("once", "keep_steps", "restart", "repeat", "run_as"),
	row[DraftRun, Run]("function.run_draft", editor, byName|waits|TraitChecksCode|fenced,
		"Runs unsaved code once with the settings of a function, whose saved version stays live."),
	row[ParametersInput, FunctionParameters]("function.parameters", editor, read,
		"Returns the parameters of code, without running or storing it.").
		optional("code"),
	row[TemplatesInput, FunctionTemplates]("function.templates", editor, read,
		"Returns the templates of functions, which send notifications or run jobs in other services."),
	row[LockInput, Locked]("function.lock", editor, read|TraitRunsCode,
		"Resolves the dependencies of code, and returns the lock without storing it.").
		optional("code"),
	row[Pause, Function]("function.pause", editor, byName|operates|fenced,
		"Pauses a function, so that its runs stay queued.").
		without("until", "keep_messages"),
	row[Pause, Function]("function.resume", editor, byName|operates|fenced,
		"Ends the pause or the snooze of a function, so that its runs start again.").
		without("until", "keep_messages"),

	row[TriggerInput, Trigger]("trigger.create", editor, planned|also,
		"Creates a schedule, which runs a function or an automation at the times of a cron expression.").
		requires("cron_schedule"),
	row[Get, Trigger]("trigger.get", viewer, read|byName|byKey|also,
		"Returns a schedule."),
	row[TriggerList, Page[Trigger]]("trigger.list", viewer, list|also,
		"Returns a page of schedules, newest first."),
	row[TriggerList, Counted]("trigger.count", viewer, scan|also,
		"Counts the schedules that trigger.list would return."),
	row[TriggerInput, Trigger]("trigger.update", editor, byName|byKey|TraitWholeRecord|planned|also,
		"Changes the given fields of a schedule.").
		notNull("name", "cron_schedule", "active").without("again"),
	row[triggerDelete, Deleted]("trigger.delete", editor, byName|byKey|planned|also,
		"Deletes a schedule, and cancels its queued runs."),
	row[triggerPause, Trigger]("trigger.pause", editor, byName|byKey|operates|also,
		"Pauses a schedule, until a given time or until it is resumed.").
		without("keep_messages"),
	row[triggerPause, Trigger]("trigger.resume", editor, byName|byKey|operates|also,
		"Resumes a paused schedule.").
		without("until", "keep_messages"),
	row[PauseTriggers, ChangedTriggers]("trigger.pause_many", editor, bulk|operates|also,
		"Pauses all schedules that match the filters."),
	row[ResumeTriggers, ChangedTriggers]("trigger.resume_many", editor, bulk|operates|also,
		"Resumes all paused schedules that match the filters."),
	row[DeleteTriggers, ChangedTriggers]("trigger.delete_many", editor, bulk|also,
		"Deletes all schedules that match the filters, and cancels their queued runs."),
	row[TriggerRun, Run]("trigger.run", editor, byName|byKey|waits|operates|also,
		"Starts a manual run of a schedule now."),
	row[Preview, Previewed]("trigger.preview", viewer, read|byName|byKey|also,
		"Returns the next due times of a schedule or of a cron expression.").
		optional("id"),
	row[TriggerLedger, Ledger]("trigger.ledger", viewer, list|byName|byKey|also,
		"Lists what became of each due time of a schedule in a period, with totals and all changes."),
	row[TriggerBackfill, Backfilled]("trigger.backfill", editor, byName|byKey|dryRun|operates|also,
		"Runs a schedule for the due times of a past period that are not done, or cancels such a backfill."),
	row[TriggerSettle, LedgerRow]("trigger.settle", editor, byName|byKey|operates|also,
		"Assigns a completed run to a due time of a schedule, or waives that time with a reason.").
		requires("time"),

	row[ItemInput, Item]("item.create", editor, waits|scoped,
		"Schedules one run of a function or an automation.").
		notNull("name"),
	row[ItemsInput, ItemResults]("item.create_many", editor, scoped,
		"Schedules many items, and returns a record or an error for each."),
	row[ItemsReplace, ItemResults]("item.replace_many", editor, scoped,
		"Schedules many items, each in place of a queued one that has not started."),
	row[Upload, Uploaded]("item.upload", editor, TraitSlow|scoped,
		"Stores a part of a value that is too large for the data of an item."),
	row[ItemGet, Item]("item.get", viewer, read|byName|byKey|waits|scoped,
		"Returns an item, or waits for its end."),
	row[ItemList, Page[Item]]("item.list", viewer, list|scoped,
		"Returns a page of the items that match the filters."),
	row[ItemSearch, Page[Item]]("item.search", editor, list|fenced,
		"Finds items by a text in their name, key, data, result, error or output.").
		requires("text"),
	row[ItemList, Counted]("item.count", viewer, scan|scoped,
		"Counts the items that item.list would return.").
		without("brief"),
	row[ItemInput, Item]("item.update", editor, byName|byKey|TraitWholeRecord|fenced,
		"Changes the given fields of a queued item.").
		notNull("name", "run_date_time").without("again", "rule"), // it refuses the rule as a response has it
	row[UpdateMany, UpdatedMany]("item.update_many", editor, bulk,
		"Moves all queued items that match the filters to another time.").
		requires("set"),
	row[ItemStart, Item]("item.start", editor, byName|byKey|operates|fenced,
		"Makes a queued item due now, and changes nothing else."),
	row[Cancel, Item]("item.cancel", editor, byName|byKey|operates|scoped,
		"Cancels a queued item."),
	row[CancelMany, CanceledMany]("item.cancel_many", editor, bulk|operates|scoped,
		"Cancels all queued items that match the filters."),

	row[RuleInput, Rule]("rule.create", editor, planned|fenced,
		"Creates a rule, which turns messages or events into items.").
		requires("name", "subject"),
	row[Get, Rule]("rule.get", viewer, read|byName|fenced,
		"Returns a rule."),
	row[NamedList, Page[Rule]]("rule.list", viewer, list|fenced,
		"Returns a page of rules, newest first."),
	row[NamedList, Counted]("rule.count", viewer, scan|fenced,
		"Counts the rules that rule.list would return."),
	row[RuleInput, Rule]("rule.update", editor, byName|planned|fenced,
		"Changes the given fields of a rule.").
		notNull("name", "subject", "active"),
	row[RuleDelete, Deleted]("rule.delete", editor, byName|planned|fenced,
		"Deletes a rule that is not in use, or cancels its queued items on request."),
	row[Pause, Rule]("rule.pause", editor, byName|operates|fenced,
		"Pauses a rule, which keeps its messages until it is resumed.").
		without("until"),
	row[Pause, Rule]("rule.resume", editor, byName|operates|fenced,
		"Resumes a paused rule.").
		without("until", "keep_messages"),
	row[RuleTest, RuleTested]("rule.test", editor, read|byName,
		"Shows what a stored or a new rule would do with a message.").
		without("if_revision", "dry_run", "assume", "applied"),
	row[RuleMessagesInput, RuleMessages]("rule.messages", editor, scan|byName,
		"Returns the latest messages of a rule, with their effects."),

	row[HookInput, Hook]("hook.create", editor, 0,
		"Creates a webhook, a URL that turns a vendor's requests into messages; only this response shows the URL.").
		requires("name"),
	row[Get, Hook]("hook.get", viewer, read|byName,
		"Returns a webhook."),
	row[NamedList, Page[Hook]]("hook.list", viewer, list,
		"Returns a page of webhooks, newest first."),
	row[NamedList, Counted]("hook.count", viewer, scan,
		"Counts the webhooks that hook.list would return."),
	row[HookInput, Hook]("hook.update", editor, byName,
		"Changes the given fields of a webhook.").
		notNull("name"),
	row[Delete, Deleted]("hook.delete", editor, byName,
		"Deletes a webhook, so that its URL stops working."),
	row[HookRenew, Hook]("hook.renew", editor, byName,
		"Replaces the URL of a webhook."),
	row[HookDeliveriesInput, HookDeliveries]("hook.deliveries", editor, read|byName,
		"Returns the latest deliveries to a webhook, accepted or refused."),

	row[LimitInput, Limit]("limit.create", editor, planned,
		"Creates a concurrency limit or a rate limit for some functions.").
		requires("name", "functions"),
	row[Get, Limit]("limit.get", viewer, read|byName|fenced,
		"Returns a limit with its current use."),
	row[NamedList, Page[Limit]]("limit.list", viewer, list|fenced,
		"Returns a page of limits, newest first."),
	row[NamedList, Counted]("limit.count", viewer, scan|fenced,
		"Counts the limits that limit.list would return."),
	row[LimitInput, Limit]("limit.update", editor, byName|planned|fenced,
		"Changes the given fields of a limit.").
		notNull("name", "functions"),
	row[plannedDelete, Deleted]("limit.delete", editor, byName|planned|fenced,
		"Deletes a limit."),
	row[LimitPause, Limit]("limit.pause", editor, byName|operates|fenced,
		"Keeps the runs of a limit, or of one of its groups, from starting."),
	row[LimitPause, Limit]("limit.resume", editor, byName|operates|fenced,
		"Resumes a limit, or one of its groups.").
		without("until"),

	row[CalendarInput, Calendar]("calendar.create", editor, planned,
		"Creates a calendar of closed days, for schedules.").
		requires("name"),
	row[Get, Calendar]("calendar.get", viewer, read|byName|fenced,
		"Returns a calendar."),
	row[NamedList, Page[Calendar]]("calendar.list", viewer, list|fenced,
		"Returns a page of calendars, newest first."),
	row[NamedList, Counted]("calendar.count", viewer, scan|fenced,
		"Counts the calendars that calendar.list would return."),
	row[CalendarInput, Calendar]("calendar.update", editor, byName|planned|fenced,
		"Changes the given fields of a calendar.").
		notNull("name"),
	row[plannedDelete, Deleted]("calendar.delete", editor, byName|planned|fenced,
		"Deletes a calendar that is not in use."),

	row[SecretSet, Secret]("secret.set", editor, TraitSlow|TraitConfidential,
		"Encrypts and stores the value of a secret, for the functions and webhooks that name it."),
	row[ReadInput, Secrets]("secret.list", editor, read,
		"Lists the secrets, without their values."),
	row[SecretCheck, Variables]("secret.check", editor, read,
		"Tells where the names that functions and webhooks use get their values, and which have none.").
		optional("id"),
	row[SecretDelete, Deleted]("secret.delete", editor, 0,
		"Deletes a secret."),
	row[SecretRekey, RekeyProgress]("secret.rekey", superuser, TraitSlow,
		"Encrypts a portion of the secrets and stored results with the first key of secrets.key."),

	row[VariableSet, StoredVariable]("variable.set", editor, 0,
		"Stores a plain variable, for the functions that name it."),
	row[ReadInput, StoredVariables]("variable.list", editor, read,
		"Lists the variables with their values."),
	row[VariableDelete, Deleted]("variable.delete", editor, 0,
		"Deletes a variable."),

	row[AutomationInput, Automation]("automation.create", editor, planned,
		"Creates an automation, a sequence of steps.").
		requires("name", "steps"),
	row[Get, Automation]("automation.get", viewer, read|byName|fenced,
		"Returns an automation."),
	row[NamedList, Page[Automation]]("automation.list", viewer, list|fenced,
		"Returns a page of automations, newest first."),
	row[NamedList, Counted]("automation.count", viewer, scan|fenced,
		"Counts the automations that automation.list would return."),
	row[AutomationInput, Automation]("automation.update", editor, byName|planned|fenced,
		"Changes the given fields of an automation.").
		notNull("name", "steps"),
	row[plannedDelete, Deleted]("automation.delete", editor, byName|planned|fenced,
		"Deletes an automation that is not in use."),
	row[Call, Run]("automation.run", editor, byName|waits|TraitLateName|fenced,
		"Runs an automation now.").
		without("once", "keep_steps", "restart", "repeat", "run_as"),

	row[UserInput, User]("user.create", superuser, 0,
		"Creates a user, with the role in access_role, or else as an editor.").
		requires("id").without("if_revision"),
	row[Get, User]("user.get", viewer, read,
		"Returns a user."),
	row[NamedList, Page[User]]("user.list", viewer, list,
		"Returns a page of users, newest first."),
	row[NamedList, Counted]("user.count", viewer, scan,
		"Counts the users that user.list would return."),
	row[UserInput, User]("user.update", superuser, 0,
		"Changes the given fields of a user.").
		requires("id").without("restore"),
	row[UserDelete, UserDeleted]("user.delete", superuser, dryRun|TraitSlow,
		"Deletes a user that is not in use, or first hands their work over to another user.").
		requires("id").notNull("hand_over_to"),
	row[TokenCreate, NewTokenInfo]("user.token_create", none, TraitGivesLogin|TraitSlow,
		"Creates a token; only this response shows it.").
		notNull("only", "functions"),
	row[TokenList, Tokens]("user.token_list", none, read,
		"Lists the tokens of a user, without their secrets."),
	row[TokenDelete, Deleted]("user.token_delete", none, 0,
		"Revokes one token of a user, or all of them.").
		notNull("id"),
	row[LinkCreate, Link]("user.link", none, TraitGivesLogin,
		"Creates a link that logs a user in to the web UI once."),
	row[SetRole, SetRole]("user.set_role", superuser, 0,
		"Sets the role of a user.").
		without("note"),
	row[RoleList, Roles]("user.roles", viewer, read,
		"Returns the roles of users."),
	row[IdentityLink, IdentityChange]("user.identity_link", superuser, TraitGivesLogin,
		"Lets a single sign-on account log in as an existing user."),
	row[IdentityList, Identities]("user.identity_list", superuser, read,
		"Lists the single sign-on accounts, each with the user that it logs in as."),
	row[IdentityUnlink, IdentityChange]("user.identity_unlink", superuser, 0,
		"Undoes the link of a single sign-on account, and ends the sessions that began with it."),
	row[ReadInput, User]("user.me", viewer, read,
		"Returns the calling user, such as the owner of the token."),

	row[GetEnded, Run]("run.get", viewer, read|byName|byKey|waits|scoped,
		"Returns a run with its steps and the beginning of its output, or waits for its end."),
	row[RunList, Page[Run]]("run.list", viewer, list|scoped,
		"Returns a page of the runs that match the filters, newest first."),
	row[RunSearch, Page[Run]]("run.search", editor, list|fenced,
		"Finds runs by a text in their name, key, data, result, error or output, newest first.").
		requires("text"),
	row[RunList, Counted]("run.count", viewer, scan|scoped,
		"Counts the runs that run.list would return.").
		without("brief"),
	row[Lineage, LineageView]("run.family", viewer, scan|scoped,
		"Returns the relatives of a run as a tree: what has started it, and what it has called or enqueued.").
		requires("id"),
	row[Timeline, TimelineView]("run.timeline", viewer, scan|fenced,
		"Returns past runs and future starts, grouped for a chart."),
	row[Recent, RecentRuns]("run.recent", viewer, scan|fenced,
		"Returns the newest runs of some schedules.").
		requires("triggers"),
	row[QueuesInput, Queues]("run.queues", viewer, read|scoped,
		"Returns the due, blocked, running and retrying runs of each pool, with its slots and a forecast."),
	row[QueueHistory, QueueHistoryView]("run.queue_history", viewer, scan|fenced,
		"Returns the arrivals, completions, backlog and delay of a queue over time."),
	row[Stats, StatsView]("run.stats", viewer, scan|fenced,
		"Returns the counts and durations of the runs of a schedule or a function."),
	row[Failures, FailuresView]("run.failures", viewer, scan|fenced,
		"Returns failures, grouped by error, and other work that needs attention."),
	row[Resolve, ResolvedFailure]("run.resolve", editor, byKey|operates|fenced,
		"Marks a failure, or another entry of run.failures, as resolved."),
	row[Resolve, ResolvedFailure]("run.reopen", editor, byKey|operates|fenced,
		"Reopens a resolved failure."),
	row[RunLogsInput, RunLogs]("run.logs", editor, scan|byName|byKey|waits|scoped,
		"Returns the output of a run, or waits for more."),
	row[Get, RunFiles]("run.files", editor, scan|byName|byKey|scoped,
		"Returns the files that a run has attached or returned."),
	row[ReadFile, FilePart]("run.read_file", editor, scan|scoped,
		"Returns a part of an attached file."),
	row[Cancel, Run]("run.cancel", editor, byName|byKey|operates|scoped,
		"Cancels a run, and stops its code."),
	row[CancelRuns, CanceledMany]("run.cancel_many", editor, bulk|operates|scoped,
		"Cancels all unfinished runs that match the filters.").
		without("brief", "order"),
	row[Signal, Run]("run.signal", sender, byName|byKey|TraitItemID|TraitSignals|also,
		"Sends a signal, such as an approval, to an unfinished run; an approver needs no role to send it by id."),
	row[Skip, Run]("run.skip", editor, byName|byKey|TraitItemID|operates|fenced,
		"Ends the current wait of a run early."),
	row[Call, Run]("run.retry", editor, byName|byKey|waits|operates|fenced,
		"Reruns a run that has ended, as a new run.").
		without("again"),
	row[RetryMany, RetriedMany]("run.retry_many", editor, bulk|operates,
		"Reruns the matching runs: unresolved failures, or all with a given status.").
		without("brief", "order", "state", "unstarted"),

	row[Message, Sent]("message.send", sender, 0,
		"Sends a message to the rules, and returns what they did."),
	row[Messages, SentMany]("message.send_many", sender, TraitSlow,
		"Sends many messages in order, and returns a result for each."),
	row[UnmatchedInput, Unmatched]("message.unmatched", editor, read,
		"Returns the subjects of recent messages that matched no rule."),

	row[ReadInput, Projects]("project.list", viewer, scan,
		"Lists the names of the projects."),
	row[Deploy, Deployed]("project.deploy", editor, dryRun|TraitSlow,
		"Stores several changes of a project in one commit: all of them, or none."),

	row[AuditEvents, AuditPage]("audit.events", editor, list|waits|scoped,
		"Returns a page of events in the order of the log; its cursor is the field after."),
	row[AuditRecords, AuditedRecords]("audit.records", editor, scan,
		"Finds records by name or id, including deleted ones, but no items or runs."),
	row[AuditAt, jsontext.Value]("audit.at", editor, scan,
		"Returns a record as it was at a time or a sequence.").
		requires("id"),
	row[AuditVerify, AuditVerdict]("audit.verify", editor, read|waits,
		"Starts a verification of the event log, or returns its progress and verdict."),
	row[AuditSeal, Seal]("audit.seal", editor, read,
		"Returns the log checksum, a running hash of all events, to prove later that it is unchanged."),

	row[HistorySet, HistoryLimits]("history.set", superuser, dryRun,
		"Sets the retention of history, by age or by size."),
	row[struct{}, HistoryErasing]("history.cut", superuser, 0,
		"Prunes all history up to now, and erases it from the disks."),

	row[ReadInput, ClusterStatus]("cluster.status", viewer, read|TraitLeaderless,
		"Returns the nodes, executors, size limits and problems of the cluster."),
	row[ExecutorsInput, Executors]("cluster.executors", viewer, scan,
		"Returns the executors, each with the runs that it executes now, the longest first."),
	row[ReadInput, ClusterSettings]("cluster.settings", superuser, read,
		"Returns the flags of a member whose settings most members share, without secrets."),
	row[ClusterRemove, Removal]("cluster.remove", superuser, 0,
		"Removes a node from the cluster, and returns the progress."),
	row[ClusterTransfer, Transferred]("cluster.transfer", superuser, TraitSlow|TraitElects,
		"Makes another node the leader."),
	row[ClusterDrain, Drains]("cluster.drain", superuser, 0,
		"Stops new runs on a node, an executor or the whole cluster, or undoes that."),
	row[ReadInput, Drains]("cluster.drains", superuser, read,
		"Returns the drains, and the runs for which they still wait."),
	row[ClusterResume, Resumed]("cluster.resume", superuser, 0,
		"Ends the recovery mode that follows a restore."),
	row[ClusterReload, Reloaded]("cluster.reload", superuser, waits|TraitSlow|fenced|TraitDeploys,
		"Makes all nodes and executors read their secrets again."),
	row[Backup, Backup]("cluster.backup", superuser, read,
		"Sends a stream to a NATS inbox, as a part of a backup.").
		optional("to"),
	row[RecordBackup, RecordBackup]("cluster.record_backup", superuser, 0,
		"Records a complete backup, which cluster.status then shows.").
		optional("bytes"),
}
