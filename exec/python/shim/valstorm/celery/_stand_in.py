"""The task that stands for a part of a canvas that has not been sent: the body of a chord, or any other successor.

Its first run fails, so the part needs attention. Its rerun sends the part, and repeats no finished task.
"""

from __future__ import annotations

from typing import Any, Callable

from celery import Task
from celery.exceptions import ImproperlyConfigured

from valstorm._run import run
from valstorm.celery._broker import OTHER_BROKER, broker_of
from valstorm.celery._item import NAME_LENGTH_MAX
from valstorm.celery._message import ARGUMENTS_ONLY, data_of_call, name_of
from valstorm.client._request import Record, Request

# Every application executor serves this pool. A second attempt might send the part twice.
_SETTINGS = {"pool": "belfry", "timeout": "15m", "on_executor_loss": "fail"}


def register(app: Any, **handlers: Callable[..., Any]) -> None:
    """Each run has one argument, whose name chooses the handler."""

    def unsent(**parts: Record) -> Any:
        """Stands for the body of a chord, or the next task of a chain, that has not been sent. A rerun sends it."""
        if run.data_from in ARGUMENTS_ONLY or len(parts) != 1 or not parts.keys() <= handlers.keys():
            raise TypeError("only Belfry starts this task: rerun one of its failed runs, with the same data")

        [(kind, part)] = parts.items()
        return handlers[kind](app, part)

    app.task(
        unsent, name=_name_in(app), base=Task, shared=False, lazy=False, ignore_result=True,
        store_errors_even_if_ignored=False, belfry_settings=_SETTINGS,
    )


def _name_in(app: Any) -> str:
    return "belfry.unsent." + name_of(app)


def serializer_of(app: Any, signature: Record) -> str:
    """Returns the one that can carry the arguments of a signature."""
    task = app.tasks.get(signature["task"])
    return str(signature["options"].get("serializer") or (task.serializer if task else app.conf.task_serializer))


def create(app: Any, parts: Record, serializer: str, properties: Record, name: str, **fields: Any) -> Record:
    """Stores an item of the task, and returns it."""
    broker = broker_of(app)
    if broker is None:
        raise ImproperlyConfigured(OTHER_BROKER)

    task = app.tasks[_name_in(app)]
    data = data_of_call(task, [], parts, properties=properties, serializer=serializer, broker=broker)

    item = {"function": task.name, "name": name[:NAME_LENGTH_MAX], "after": "0s", "data": data, **fields}
    return broker.send(Request("item.create", item))
