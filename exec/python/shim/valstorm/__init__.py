"""The calls that a function's code can use. Every function can import this package without installing it.

    from valstorm.models import User
    from valstorm import run          # the current run: run.id, run.attempt, …
    from valstorm import schedule     # creates a scheduled item
    from valstorm import Retry, Fail  # raise Retry to try again later, Fail to give up
    from valstorm import Snooze       # raise it to come back later, without a failure
    from valstorm import step, sleep, wait_for, call, call_each, now  # durable steps
    from valstorm import patched      # changes the steps of a task while its runs wait
    from valstorm import aio          # the same calls for await
    from valstorm import before_run, after_run  # hooks around each attempt
    from valstorm import attach       # stores a file with the run; valstorm.open reads it
    from valstorm import progress     # reports how far the run has come
    from valstorm import batch        # stores the items of a loop with few requests
    from valstorm import task         # marks a typed task of an application
"""

from valstorm import aio  # noqa: F401
from valstorm._batch import batch  # noqa: F401
from valstorm._file_error import FileError  # noqa: F401
from valstorm._files import attach, open  # noqa: F401
from valstorm._hooks import after_run, before_run  # noqa: F401
from valstorm._progress import progress  # noqa: F401
from valstorm._retry import Fail, Retry, Snooze  # noqa: F401
from valstorm._run import run  # noqa: F401
from valstorm._schedule import Scheduled, ScheduleRefused, scheduler as _scheduler  # noqa: F401
from valstorm._steps import (  # noqa: F401
    CallsFailed, Signal, StepFailed, call, call_each, now, patched, sleep, step, wait_for,
)
from valstorm._stop import Canceled, Stopped, TimedOut  # noqa: F401

schedule = _scheduler.schedule

# Without the calls of steps and files: "import *" in older code must not replace its open, sleep or call.
__all__ = [  # noqa: F822
    "Canceled", "Fail", "Retry", "ScheduleRefused", "Scheduled", "Snooze", "Stopped", "TimedOut",
    "models", "run", "schedule",
]

# These need the client, which would slow down the start of each worker. The values are modules of _tasks.
_LAZY = {"task": "task", "Task": "task", "TaskFailed": "handle", "TaskHandle": "handle", "lifespan": "lifespan"}


def __getattr__(name: str) -> object:
    if name not in _LAZY:
        raise AttributeError("module 'valstorm' has no attribute %r" % name)

    from importlib import import_module

    return getattr(import_module("valstorm._tasks." + _LAZY[name]), name)


def __dir__() -> list[str]:
    return [*globals(), *_LAZY]
