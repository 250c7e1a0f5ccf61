package reference_test

// runError is a type of error that Belfry itself gives to a run or a step.
type runError struct {
	name    string
	meaning string
	remedy  string
	guide   string // a page of the manual
}

// runErrors is the catalogue from which reference/run-errors.md is written, in alphabetical order.
func runErrors() []runError {
	return []runError{
		{
			name:    "AutomationDeleted",
			meaning: "The run's automation was deleted while the run was waiting to start.",
			remedy:  "If the work is still needed, create the automation again and start a new run.",
			guide:   "automations.md",
		},
		{
			name:    "CallsFailed",
			meaning: "At least one of the runs that a fan-out step started has failed, and the caller did not handle the failure. The message says how many calls failed, and shows the first error.",
			remedy:  "Fix the cause, then rerun the caller with `belfry run retry RUN_ID --keep-steps`. To continue with the successful calls instead, catch `valstorm.CallsFailed` and read its `results` and `errors`.",
			guide:   "steps.md",
		},
		{
			name:    "ChordResultsLost",
			meaning: "A Celery chord has failed, and its result backend is missing the result of a member. That member ignores its result or was canceled, or the result has expired.",
			remedy:  "Send the chord again, and resolve this failure.",
			guide:   "celery.md",
		},
		{
			name:    "CPULimitExceeded",
			meaning: "The run used more processor time than the function's `cpu_limit` allows.",
			remedy:  "Look for an endless loop, or raise `cpu_limit`.",
			guide:   "retries.md",
		},
		{
			name:    "DirectoryHidden",
			meaning: "The code has searched a directory that the sandbox hides, with `glob`, `pathlib` or `os.walk`. These would have found nothing there.",
			remedy:  "Start the executor with `--read` for that directory. If the code can do without it, list it with `os.listdir`, and catch `PermissionError`.",
			guide:   "executors.md",
		},
		{
			name:    "ExecuteMissing",
			meaning: "After Belfry loaded the code, the name `execute` was missing or was not a function. Or `execute` is empty, and the work is under `if __name__ == \"__main__\"`, which Belfry never runs.",
			remedy:  "Define `execute(current_user, **kwargs)` at the top level, put the work into it, and do not assign another value to that name.",
			guide:   "functions.md",
		},
		{
			name:    "ExecutorLost",
			meaning: "Belfry lost the executor four times during this run. With `--on-executor-loss fail`, one loss is enough, and so is a shutdown that ends the run because its `--grace` period is over. An attempt whose Python process cannot start also counts as a loss.",
			remedy:  "Read the executor's log, and check whether the function brings its machine down, for example by using too much memory. Before you stop an executor, [drain it](../maintenance.md). The run may have done a part of its work, so check that before you rerun it.",
			guide:   "executors.md",
		},
		{
			name:    "FileError",
			meaning: "`valstorm.attach` has reached a limit, or `valstorm.open` has found its file expired or damaged.",
			remedy:  "Raise the limit that the message names, or rerun the run that has attached the file.",
			guide:   "files.md",
		},
		{
			name:    "FunctionDeleted",
			meaning: "The run's function was deleted while the run was waiting to start.",
			remedy:  "If the work is still needed, create the function again and start a new run.",
			guide:   "functions.md",
		},
		{
			name:    "Internal",
			meaning: "A defect in Belfry interrupted the run of an automation. The node has logged the details.",
			remedy:  "Keep the node's log, and report the defect.",
			guide:   "troubleshooting.md",
		},
		{
			name:    "InvalidArguments",
			meaning: "The data of the run does not fit the parameters of its typed task. The task has not started, and the run is not retried.",
			remedy:  "Correct the data where it comes from. If you have changed the parameters while items were queued, let the task accept the old data too, and rerun.",
			guide:   "tasks.md",
		},
		{
			name:    "InvalidResult",
			meaning: "A typed task returned a value that does not fit its annotation. The code has already done its work, so the run is not retried.",
			remedy:  "Correct the value or the annotation. A rerun does the work again, so it needs `--repeat`.",
			guide:   "tasks.md",
		},
		{
			name:    "InvalidStep",
			meaning: "A wait or a call is invalid. For example, it names a function that does not exist, or an expression in an automation's step cannot be evaluated.",
			remedy:  "Correct what the message names, then rerun the run.",
			guide:   "steps.md",
		},
		{
			name:    "MemoryLimitExceeded",
			meaning: "A process of the run needed more memory than the function's `memory_limit` allows. Or the executor was about to run out of memory, and this was its largest run. Belfry also reports Python's `MemoryError` under this name.",
			remedy:  "Process the data in smaller parts, or raise `memory_limit`. If the message names the executor, give it more memory, or lower the function's `slots`.",
			guide:   "retries.md",
		},
		{
			name:    "NotAsync",
			meaning: "The function has `runs_per_worker`, but is not `async`. Belfry did not call it, and does not retry.",
			remedy:  "Write `async def`, also for the wrappers of its decorators, or remove the setting.",
			guide:   "async.md",
		},
		{
			name:    "PackagesUnavailable",
			meaning: "The executors of the pool have tried for ten minutes to install the function's packages, and have failed. The message contains the last error of the installation.",
			remedy:  "Check that the executors can reach the package index. If the lock does not suit their Python or platform, make a new one with `belfry lock` in a project, or with `belfry function update NAME --lock ''`. Then rerun the run.",
			guide:   "packages.md",
		},
		{
			name:    "ProcessLimitExceeded",
			meaning: "The run had more processes and threads than the function's `process_limit` allows.",
			remedy:  "Use a smaller pool of threads or processes, or raise `process_limit`.",
			guide:   "retries.md",
		},
		{
			name:    "ReplayDiffers",
			meaning: "When a run resumes, Belfry replays its code with the stored results of its steps. This replay reached a different step than the first execution did, gave a finished round of a [loop](../steps.md#loop-over-a-list) another element, or is blocked before a future that had ended. The code is not deterministic, or its steps have changed since the run began.",
			remedy:  "Move clocks, random numbers and all reading of outside data into steps. `belfry function rehearse` [finds such code](../testing.md) before you deploy it. If you changed the steps on purpose, put the change under [`valstorm.patched`](../steps.md#change-the-steps-of-a-task), deploy it, and rerun with `--keep-steps`.",
			guide:   "steps.md",
		},
		{
			name:    "ResultNotJSON",
			meaning: "The function or a step returned a value that cannot be stored as JSON. The code has already done its work.",
			remedy:  "Convert the value to dictionaries, lists, strings, numbers, booleans or `None`. A rerun does the work again, so it needs `--repeat`.",
			guide:   "functions.md",
		},
		{
			name:    "ResultTooLarge",
			meaning: "The result of the function or of a step exceeds a [size limit](size-limits.md), or is nested too deeply. The results of all steps of a run count together. The code has already done its work.",
			remedy:  "Store large values elsewhere, and return a reference such as an id or a URL. A rerun does the work again, so it needs `--repeat`.",
			guide:   "functions.md",
		},
		{
			name:    "RuleFailed",
			meaning: "A rule could not act on a message, often because a field is missing from the message. No run exists for that message. You see this type in the event `belfry.feed.rule.*.failed`, and in notifications about it.",
			remedy:  "Find the message with `belfry rule messages NAME`, and fix the rule or the sender. Then `belfry rule replay NAME` lets the rule process the failed messages again.",
			guide:   "rules.md",
		},
		{
			name:    "RunTooLarge",
			meaning: "The code with its files and lock, the data, the steps, the secrets and the user do not fit into one message to the executor. Belfry also reports this error if the steps and errors that end an attempt are too large to store together.",
			remedy:  "Pass less data, return smaller results from steps, or move files into a package.",
			guide:   "reference/size-limits.md",
		},
		{
			name:    "SandboxUnavailable",
			meaning: "The function asks for a higher `sandbox` level than the executor can provide. The message says what the executor's machine is missing.",
			remedy:  "Lower the function's `sandbox`, or move the function to a pool whose executors provide that level.",
			guide:   "executors.md",
		},
		{
			name:    "ScheduleRefused",
			meaning: "Belfry refused the item that the code passed to `valstorm.schedule`, and the code did not catch the exception. For example, the function does not exist, or the time is invalid.",
			remedy:  "Correct what the message names. To handle a refusal, catch `valstorm.ScheduleRefused`, whose `code` is one of the API's [error codes](error-codes.md).",
			guide:   "scheduled-items.md",
		},
		{
			name:    "SecretInData",
			meaning: "The name of a step, a call, a wait or a file contains a secret. Until all nodes are upgraded, this also applies to a stored secret in the data of a call or a scheduled item. Belfry refuses to write that value to the audit log, and does not retry the run.",
			remedy:  "Use an id in its place. If the value is not confidential, store it as a plain [variable](../secrets.md#variables), or move it to `--env-file`.",
			guide:   "secrets.md",
		},
		{
			name:    "SecretInGroup",
			meaning: "The function's limit groups runs by a field of their data, and in this run that field contains a secret or is confidential. Belfry cannot count the run in its group, so it has not started the code.",
			remedy:  "Set the limit's `group_by` to a field without a secret, such as a customer's id. Then rerun the run.",
			guide:   "rate-limits.md",
		},
		{
			name:    "SecretsTooLarge",
			meaning: "The stored secrets that the function names in its `env` exceed 100 KiB together.",
			remedy:  "Remove the names that the function does not need from its `env`.",
			guide:   "secrets.md",
		},
		{
			name:    "SecretUnreadable",
			meaning: "Belfry cannot decrypt a secret that the function needs. Either the stored value is damaged, or the executor lost its own value for that name while the leader did not have the right `secrets.key`. The error also occurs if the true value of a secret in its data or steps is damaged, or was lost by an earlier release.",
			remedy:  "Copy the right [`secrets.key`](../security.md) to the node in the message, or set the secret again. Then rerun the run. For data or a step, follow the message.",
			guide:   "secrets.md",
		},
		{
			name:    "StepCanceled",
			meaning: "The run's own code has canceled a step, as `asyncio.wait_for` does at its timeout. The step is not retried. If a replay no longer cancels it, the step raises `StepFailed` with this type.",
			remedy:  "None, if you meant to cancel it. Otherwise rerun with `--restart`.",
			guide:   "steps.md",
		},
		{
			name:    "StepFailed",
			meaning: "A step or a call has failed and has no attempts left, and the code did not catch the exception. `belfry run get RUN_ID` shows the step's own error.",
			remedy:  "Fix the cause, then continue from the failed step with `belfry run retry RUN_ID --keep-steps`.",
			guide:   "steps.md",
		},
		{
			name:    "StepRefused",
			meaning: "The leader did not store a step, because the run has reached its size limit or another attempt has taken over. The message says which.",
			remedy:  "If the run is too large, split the work as for [TooManySteps](#toomanysteps). The step's code has already run, so a rerun executes it again, and needs `--repeat`.",
			guide:   "steps.md",
		},
		{
			name:    "StepsUnavailable",
			meaning: "The function has `runs_per_worker`, and used a step, a wait or a call. Belfry does not retry.",
			remedy:  "Remove the setting, or move the steps to a function that calls this one.",
			guide:   "async.md",
		},
		{
			name:    "SuccessorNotSent",
			meaning: "A Celery task has finished, and its callback, the next task of its chain or the body of its chord could not be sent.",
			remedy:  "Fix the cause in the message, and rerun this run. That sends the successor, and does not repeat the finished task.",
			guide:   "celery.md",
		},
		{
			name:    "Timeout",
			meaning: "The attempt ran longer than the function's `timeout`, or its executor hung. Some libraries raise an exception of the same name; Belfry's own message begins with `no result within`.",
			remedy:  "Read the traceback to see where the code was waiting. Raise the limit with `belfry function update NAME --timeout 10m`. If the message says that the executor did not stop the run, restart that executor.",
			guide:   "retries.md",
		},
		{
			name:    "TooManySteps",
			meaning: "The run has reached 1,000 steps, or the results of its steps have filled the space that a run has for them.",
			remedy:  "Let the run schedule a successor with `valstorm.schedule`, and pass on the position at which the work continues.",
			guide:   "steps.md",
		},
		{
			name:    "Unknown",
			meaning: "The executor reported a failed attempt without an error. This is a defect.",
			remedy:  "Keep the executor's log, and report the defect.",
			guide:   "troubleshooting.md",
		},
		{
			name:    "UserDeleted",
			meaning: "The user that the run was to run as was deleted while the run was waiting to start.",
			remedy:  "If the work is still needed, start a new run as another user. When you delete a user, name a successor who takes over the work.",
			guide:   "roles.md",
		},
		{
			name:    "VariableMissing",
			meaning: "The function's `env` names a variable that has no value on the executor.",
			remedy:  "Store the value with `belfry secret set` or `belfry variable set`, or correct the name in `env`. If the code can do without it, write `NAME?` there. Then rerun the run.",
			guide:   "secrets.md",
		},
		{
			name:    "WorkerCrashed",
			meaning: "The Python process ended during the run. Common causes are `os._exit`, a crash in a C extension, and a machine or container that has run out of memory.",
			remedy:  "Look at the exit status or the signal in the message, and at the run's output. If the process was killed, check the memory of the machine.",
			guide:   "workers.md",
		},
		{
			name:    "WorkerStartFailed",
			meaning: "The executor could not start a Python process. Belfry treats this as a lost attempt and starts the run again, so a run that never gets a process fails as [ExecutorLost](#executorlost).",
			remedy:  "Read the executor's log. Check its `--python`, its sandbox, its temporary directory and its free memory.",
			guide:   "executors.md",
		},
	}
}
