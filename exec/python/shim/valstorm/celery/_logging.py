"""Sets logging up as `celery worker --loglevel INFO` does, with the run's output in place of the terminal."""

from __future__ import annotations

import copy
import logging
from typing import Any

from celery import current_task, signals
from celery.app.log import Logging


def set_up(app: Any, handlers: list[logging.Handler]) -> None:
    """handlers are Belfry's. They skip a record that another handler prints."""
    Logging._setup = True  # a later app.log.setup() changes nothing, as in Celery's worker
    root = logging.getLogger()
    options = {"sender": None, "loglevel": logging.INFO, "logfile": None, "colorize": False}

    tracer = logging.getLogger("celery.app.trace")
    tracer.setLevel(tracer.level or logging.WARNING)  # the run already says that the task has succeeded
    for handler in handlers:
        handler.addFilter(_adds_to_outcome)

    receivers = signals.setup_logging.send(format=app.conf.worker_log_format, **options)
    if receivers:
        _add(root, handlers)
        return

    if app.conf.worker_hijack_root_logger:
        for name in (None, "celery", "celery.task"):
            logging.getLogger(name).handlers = []

    tasks = logging.getLogger("celery.task")
    tasks.propagate = False
    tasks.setLevel(logging.INFO)
    _add(tasks, [copy.copy(handler) for handler in handlers])  # receivers give each logger its own formatter

    root.setLevel(logging.INFO)
    _add(root, handlers)

    signals.after_setup_logger.send(logger=root, format=app.conf.worker_log_format, **options)
    signals.after_setup_task_logger.send(logger=tasks, format=app.conf.worker_task_log_format, **options)


def _add(logger: logging.Logger, handlers: list[logging.Handler]) -> None:
    for handler in handlers:
        logger.addHandler(handler)


def _adds_to_outcome(record: logging.LogRecord) -> bool:
    """Is false for the tracer's report of an exception that becomes the run's error. An eager task has no run."""
    reports_exception = record.name == "celery.app.trace" and record.exc_info and hasattr(record, "data")
    return not reports_exception or not current_task or current_task.request.is_eager
