"""What differs in a way and why, in words for users. Rows refer to these with Differs.

differences_page.py makes the manual's page from them, in this order. Run make generate after a change.
"""

from table import REFUSED, UNAVAILABLE, Differs, Reason, failed

WORKERS = "Workers and waits"
ERRORS = "Errors and timeouts"
VALUES = "Arguments, results and secrets"
LIBRARIES = "Sentry and Django"
TESTS = "Tests"

WORKER_REPLACED = Reason(
    WORKERS,
    "An exception ends the [worker](../workers.md), so the next attempt finds no globals of the failed one.",
    "No half-done work, such as an open transaction, reaches the next run.",
)
CLEAN_DIRECTORY = Reason(
    WORKERS,
    "Belfry removes the files that a run leaves in its working directory. Other code finds them in later runs.",
    "A script may expect that a file or folder does not exist yet.",
)
THREADS_CONTINUE = Reason(
    WORKERS,
    "A run completes without waiting for its threads and its jobs of pools, which continue. Other code waits for them.",
    "The worker stays, and such a thread may serve later runs.",
)
HOOK_STAYS = Reason(
    WORKERS,
    "A hook that a task registers while it runs stays for all later runs of its worker. "
    "Register hooks at the top level.",
    "A module may register its hook only once, in a lazy setup, so Belfry cannot remove it after the run.",
)
TASK_WAIT = Reason(
    WORKERS,
    "A [durable wait](../steps.md) ends the worker. A typed task keeps it with `keep_worker=True`.",
    "That discards what the task has left half done, such as a transaction or a lock.",
)
ASYNC_WAIT = Reason(
    WORKERS,
    "A durable wait ends the worker, unless the function has `keep_worker`.",
    "No `finally` or `with` may run at a wait. Without `keep_worker`, the event loop's own `try` counts as one.",
)
NO_STEPS = Reason(
    WORKERS,
    "There are no durable steps. Belfry refuses such a stored function, and a task fails with `StepsUnavailable`.",
    "A wait skips `finally`, so it could keep a semaphore from the [other runs of the worker](../async.md).",
)

CANCELLED_ERROR = Reason(
    ERRORS,
    "A timeout or a cancel reaches code that awaits as `CancelledError`. Sync code gets `TimedOut` or `Canceled`.",
    "That is how asyncio stops a task.",
)
EXIT_FAILS = Reason(
    ERRORS,
    "`sys.exit` fails the attempt with `WorkerCrashed`, even with the status 0. "
    "In other code, the status 0 completes the run, and any other fails as `SystemExit`.",
    "An exit is a crash in Celery too. Return or raise instead.",
)

TYPED_ARGUMENTS = Reason(
    VALUES,
    "Arguments that do not fit fail the run with `InvalidArguments`, without a retry. "
    "In other code, a missing argument raises `TypeError`.",
    "A [typed task](../tasks.md) checks its arguments before it starts, and a retry would get the same ones.",
)
TYPED_RESULT = Reason(
    VALUES,
    "The result is converted to its annotated type. "
    "If it does not fit, the run fails with `InvalidResult`, without a retry.",
    "The caller relies on that type, and a retry would repeat finished work.",
)
CELERY_RESULT = Reason(
    VALUES,
    "A result without a JSON form completes the run with its `repr`. Other code fails with `ResultNotJSON`.",
    "Celery's result backend has the exact value.",
)
NO_STORED_SECRETS = Reason(
    VALUES,
    "The code gets no stored [secrets](../secrets.md). Give the executor a `--secrets-file`.",
    "All tasks of a worker share one environment.",
)

EXCEPTHOOK = Reason(
    LIBRARIES,
    "Sentry gets each `Retry`. From a task, it gets only that of the last attempt.",
    "A stored function passes each exception but `Snooze` to `sys.excepthook`, as a script does.",
)
CELERY_ERRORS = Reason(
    LIBRARIES,
    "After a timeout, an exceeded memory limit or an error in a hook, Sentry gets an exception of Celery, "
    "such as `TimeLimitExceeded`.",
    "Celery does not see these ends, so Belfry [reports them](../celery.md#timeouts-crashes-and-cancels) "
    "as the main process of `celery worker` does.",
)
CELERY_CONNECTIONS = Reason(
    LIBRARIES,
    "Each task opens new connections to Django's databases, whatever `CONN_MAX_AGE` says.",
    "Celery 5.6 itself closes them around each task. Celery 5.2 follows the setting.",
)

NO_NODE = Reason(
    TESTS,
    "No timeouts or limits apply, and you cannot cancel, rerun or look up a run.",
    "A [test](../testing.md) has no node.",
)
IN_THE_TESTS_PROCESS = Reason(
    TESTS,
    "A crash ends the test.",
    "The code runs in the process of your test.",
)
NO_SECRETS_IN_TESTS = Reason(
    TESTS,
    "The code gets no stored secrets, and nothing is masked.",
    "A test has its own environment variables.",
)
NO_SENTRY_IN_TESTS = Reason(
    TESTS,
    "Belfry reports nothing to Sentry.",
    "The test gets the error itself.",
)
CONNECTIONS_OF_TESTS = Reason(
    TESTS,
    "Django's connections stay open, and so does the transaction of a failed attempt.",
    "The test's own transaction needs them.",
)
PLAY_LOADS_AGAIN = Reason(
    TESTS,
    "The file is loaded again for each attempt, so its globals never last.",
    "That reveals code that relies on a global.",
)
NO_HANDLER_IN_PLAY = Reason(
    TESTS,
    "The failure handler does not run. Test it with `play(handler, failure=…)`.",
    "`play` runs one function.",
)
NO_SIGNALS = Reason(
    TESTS,
    "A task that waits for a signal without a timeout raises `PlayFailed`. Pass it to `play` instead.",
    "`inline` sends no signals.",
)

# Differences that many rows have:
NEEDS_STEPS = Differs("stored_loop", [REFUSED], NO_STEPS), Differs("typed_loop", [failed("StepsUnavailable")], NO_STEPS)
NEEDS_NODE = Differs("TESTS", [UNAVAILABLE], NO_NODE)
