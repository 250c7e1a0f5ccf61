# The types of __init__.py. "import x as x" makes a name public although __all__ lacks it.
from valstorm import aio as aio, models as models
from valstorm._batch import batch as batch
from valstorm._file_error import FileError as FileError
from valstorm._files import attach as attach, open as open
from valstorm._hooks import after_run as after_run, before_run as before_run
from valstorm._progress import progress as progress
from valstorm._retry import Fail as Fail, Retry as Retry, Snooze as Snooze
from valstorm._run import run as run
from valstorm._schedule import Scheduled as Scheduled, ScheduleRefused as ScheduleRefused, scheduler as _scheduler
from valstorm._steps import (
    CallsFailed as CallsFailed, Signal as Signal, StepFailed as StepFailed, call as call, call_each as call_each,
    now as now, patched as patched, sleep as sleep, step as step, wait_for as wait_for,
)
from valstorm._stop import Canceled as Canceled, Stopped as Stopped, TimedOut as TimedOut
from valstorm._tasks.handle import TaskFailed as TaskFailed, TaskHandle as TaskHandle
from valstorm._tasks.lifespan import lifespan as lifespan
from valstorm._tasks.task import Task as Task, task as task

schedule = _scheduler.schedule

__all__ = [
    "Canceled", "Fail", "Retry", "ScheduleRefused", "Scheduled", "Snooze", "Stopped", "TimedOut",
    "models", "run", "schedule",
]
