"""The message of each error is the function's name, by which the mock finds events without tags."""

import os
import sys
import time
from logging import getLogger
from pathlib import Path

import valstorm
from valstorm import Fail, Retry, Snooze, before_run, run

from journal import FOLDER, ahang, is_row, note
from reasons import CELERY_ERRORS, EXCEPTHOOK, NEEDS_NODE, NO_SENTRY_IN_TESTS
from scripts import canceled, on_a_node, timed_out
from table import CANCELED, Differs, completed, event, failed, row


def hook() -> None:
    if is_row("reports_a_hook"):
        sentry_sdk.set_tag("shop_hook", "yes")
        raise OSError(run.function)


if FOLDER:
    import sentry_sdk
    from sentry_sdk.integrations import atexit, dedupe, excepthook, logging

    # The default ones that make or drop events. The others would look at every library of the environment.
    integrations = [
        atexit.AtexitIntegration(), dedupe.DedupeIntegration(), excepthook.ExcepthookIntegration(),
        logging.LoggingIntegration(),
    ]
    if "celery" in sys.modules:
        from sentry_sdk.integrations.celery import CeleryIntegration
        integrations.append(CeleryIntegration())

    sentry_sdk.init(
        Path(FOLDER, "sentry.dsn").read_text(), integrations=integrations, default_integrations=False,
        release="1", http_proxy="", shutdown_timeout=60, include_local_variables=False, ignore_errors=[BufferError],
        _experiments={"transport_compression_algo": "gzip"},
    )
    before_run(hook)


@row(
    [failed("ValueError"), event("ValueError", "true", shop_1="yes"), event("ValueError", "false", shop_2="yes")],
    Differs("TESTS", [failed("ValueError")], NO_SENTRY_IN_TESTS),
    attempts=2,
)
async def reports_each_attempt_in_its_own_scope():
    sentry_sdk.set_tag(f"shop_{run.attempt}", "yes")
    raise ValueError(run.function)


@row([failed("Fail"), event("Fail", "false")], NEEDS_NODE, script=on_a_node, attempts=2, one_form=True)
async def reports_fail():
    raise Fail(run.function)


@row(
    [failed("Retry"), event("Retry", "false")],
    NEEDS_NODE,
    Differs("STORED", [failed("Retry"), event("Retry", "false"), event("Retry", "true")], EXCEPTHOOK),
    script=on_a_node, attempts=2, one_form=True,
)
async def reports_only_the_last_retry_and_no_snooze():
    raise (Snooze if run.attempt == 1 else Retry)(run.function, after=0)


@row(
    [failed("OSError"), event("OSError", "false", shop_hook="yes")],
    NEEDS_NODE,
    Differs("celery", [failed("OSError"), event("TaskError", "false")], CELERY_ERRORS),
    script=on_a_node, one_form=True,
)
async def reports_a_hook():
    pass


@row([completed()], NEEDS_NODE, script=on_a_node, one_form=True, new=True)
async def reports_no_snooze_in_a_group():
    if run.attempt == 1:
        raise ExceptionGroup(run.function, [Snooze(after=0, hold=None)])  # noqa: F821


@row(["hangs", CANCELED], NEEDS_NODE, script=canceled, kill_after="3m", one_form=True)
async def reports_no_cancel():
    await ahang()


@row(
    ["hangs", failed("Timeout"), event("TimedOut", "false")],
    Differs("celery", ["hangs", failed("Timeout"), event("TimeLimitExceeded", "false")], CELERY_ERRORS),
    NEEDS_NODE,
    script=timed_out, kill_after="3m",
)
async def reports_a_timeout():
    await ahang()


@row([completed(), event("WorkerCrashed", "true")], NEEDS_NODE, script=on_a_node, attempts=2, one_form=True)
async def reports_a_crash():
    if run.attempt == 1:
        os._exit(1)


@row(
    ["handled", failed("BufferError"), event("WorkerCrashed")],
    NEEDS_NODE,
    script=on_a_node, handler=True, one_form=True,
)
async def reports_the_crash_of_a_failure_handler():
    if not run.failure:
        raise BufferError  # Sentry ignores it, since the crash could lose its event

    note("handled")
    os._exit(1)


@row(
    [failed("MemoryLimitExceeded"), event("MemoryLimitExceeded", "false")],
    Differs("celery", [failed("MemoryLimitExceeded"), event("WorkerLostError", "false")], CELERY_ERRORS),
    NEEDS_NODE,
    script=on_a_node, memory_limit="96MiB", one_form=True,
)
async def reports_the_memory_limit():
    ballast = b"x" * (120 << 20)
    time.sleep(600)
    return len(ballast)


@row(
    [failed("StepFailed"), event("StepFailed", "false"), event("ZeroDivisionError", "true")],
    NEEDS_NODE,
    script=on_a_node,
)
def reports_one_final_failure_for_a_step():
    valstorm.step("pay", divmod, 1, 0)


@row([completed(), *[event("ValueError", "true")] * 2], NEEDS_NODE, script=on_a_node, attempts=2)
def reports_that_a_finished_step_gives_a_new_retry():
    if run.attempt > 1:
        valstorm.step("pay", int)
    if run.attempt < 3:
        raise ValueError(run.function)


@row(
    [failed("OSError"), event("OSError", "false"), event("OSError")],
    NEEDS_NODE,
    script=on_a_node, one_form=True,
)
async def reports_a_final_failure_that_the_job_has_logged():
    try:
        raise OSError(run.function)
    except OSError:
        getLogger("shop").exception("the payment has failed")
        raise
