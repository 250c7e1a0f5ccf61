"""Why a way differs, in words for users. Rows refer to these with Differs."""

from table import REFUSED, UNAVAILABLE, Differs, failed

NO_STEPS = "A worker with `runs_per_worker` has no durable steps, because it cannot suspend one of its runs."
NO_NODE = "A test has no node. It applies no timeouts or limits, and cannot cancel, rerun or look up a run."
NO_SIGNALS = "`inline` sends no signals. Pass the task to `play` instead."
NO_HANDLER_IN_PLAY = "`play` runs one function. Test its failure handler with `play(handler, failure=…)`."
IN_THE_TESTS_PROCESS = "A job runs in the process of your test, so a crash ends the test."
PLAY_LOADS_AGAIN = "`play` loads a file again for each attempt, which reveals code that relies on a global."
WORKER_REPLACED = "An exception ends the worker of stored code, so no half-done work reaches the next run."
CLEAN_DIRECTORY = "Runs share their working directory, except for stored code without `keep_worker`."
EXIT_FAILS = "`sys.exit` counts as a crash in a sync task, as in Celery, and in a task with `runs_per_worker`."
HOOK_STAYS = "A hook that a task registers stays for all later runs of its worker. Register hooks at the top level."
TYPED_RESULT = "A typed task converts its result to the annotated type, and fails with `InvalidResult` if it cannot."
TYPED_ARGUMENTS = "A typed task checks its arguments before it starts, and is not retried if they do not fit."
CELERY_RESULT = "Celery's result backend has the exact value. Belfry keeps its `repr` if it cannot store the value."
CELERY_ERRORS = "If an attempt fails outside of its task, Celery's handlers and Sentry get an exception of Celery."
EXCEPTHOOK = "Stored code passes each exception but `Snooze` to `sys.excepthook`, so Sentry also gets each `Retry`."
CELERY_CONNECTIONS = "Celery itself closes Django's connections around each task, whatever `CONN_MAX_AGE` says."
TASK_WAIT = "A wait ends a task's worker, which discards half-done work. Typed tasks can set `keep_worker=True`."
ASYNC_WAIT = "A wait in async stored code ends the worker, unless the function has `keep_worker`."
NO_STORED_SECRETS = "All tasks of a worker share one environment, so they get no stored secrets. Use `--secrets-file`."
NO_SECRETS_IN_TESTS = "A test has its own environment variables. It reads no stored secrets, and masks nothing."
NO_SENTRY_IN_TESTS = "A test gets the error itself, and reports nothing to Sentry."
CANCELLED_ERROR = "A timeout or a cancel reaches code that awaits as `CancelledError`, as usual in asyncio."
CONNECTIONS_OF_TESTS = "A test keeps Django's connections open, because its own transaction needs them."

# Differences that many rows have:
NEEDS_STEPS = Differs("stored_loop", [REFUSED], NO_STEPS), Differs("typed_loop", [failed("StepsUnavailable")], NO_STEPS)
NEEDS_NODE = Differs("TESTS", [UNAVAILABLE], NO_NODE)
