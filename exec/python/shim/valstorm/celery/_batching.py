"""Lets Celery's messages join a batch, and gives each group a batch. A chord sends its header as a group.

Celery sends after_task_publish when the transport returns, so here that signal waits until the message is stored. The
signals of several messages then overlap. Each message therefore has its own context: OpenTelemetry makes a span current
in before_task_publish, and ends it in after_task_publish.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator
from contextvars import ContextVar
from functools import partial, wraps
from typing import Any, Callable

from celery import Celery, canvas, signals
from celery.result import AsyncResult, ResultSet

from valstorm import _batch
from valstorm.client._batched import ItemEntry, Send
from valstorm.client._request import Request

Method = Callable[..., Any]


class _Held:
    """What one send_task leaves to the batch."""

    def __init__(self) -> None:
        self.entries: dict[str, ItemEntry] = {}  # by request id, since kombu may publish again
        self.signals: list[Callable[[], object]] = []


_held: ContextVar[_Held | None] = ContextVar("held", default=None)


def hold(route: Hashable, send: Send, request: Request) -> bool:
    """Takes an item.create for the caller's batch, if there is one."""
    held = _held.get()
    if held is None:
        _batch.flush()  # for a message that has bypassed send_task
        return False

    held.entries[request.id] = ItemEntry(route, send, request)
    return True


def install() -> None:
    wrap(Celery, "send_task", _send_task)
    wrap(canvas.group, "_apply_tasks", _apply_in_batch)

    for signal in (signals.after_task_publish, signals.task_sent):
        wrap(signal, "send", _send_once_stored)

    for name in ("get", "wait", "_get_task_meta"):
        wrap(AsyncResult, name, _read_once_stored)
    wrap(ResultSet, "iter_native", _read_once_stored)


def wrap(owner: object, name: str, around: Method) -> None:
    method = getattr(owner, name)

    @wraps(method)
    def wrapped(*args: Any, **kwargs: Any) -> Any:
        return around(method, *args, **kwargs)

    setattr(owner, name, wrapped)


def _send_task(send_task: Method, /, *args: Any, **kwargs: Any) -> Any:
    batch = _batch.current()
    if batch is None:
        return _call_holding(None, send_task, *args, **kwargs)  # a receiver of a held message may send another

    held = _Held()
    context = _batch.context_without_batch()
    result = context.run(_call_holding, held, send_task, *args, **kwargs)

    for entry in held.entries.values():
        _batch.add(batch, entry)
    for send in held.signals:
        _batch.defer(partial(context.run, send))
    return result


def _call_holding(held: _Held | None, send_task: Method, /, *args: Any, **kwargs: Any) -> Any:
    token = _held.set(held)
    try:
        return send_task(*args, **kwargs)
    finally:
        _held.reset(token)


def _send_once_stored(send: Method, /, *args: Any, **kwargs: Any) -> Any:
    held = _held.get()
    if not (held and held.entries):  # such as a message for another broker
        return send(*args, **kwargs)

    held.signals.append(partial(send, *args, **kwargs))
    return []


def _read_once_stored(read: Method, /, *args: Any, **kwargs: Any) -> Any:
    """The result of a refused task would never come."""
    _batch.flush()
    return read(*args, **kwargs)


def _apply_in_batch(apply: Method, group: Any, tasks: Iterable[Any], /, *args: Any, **kwargs: Any) -> Iterator[Any]:
    if _batch.current():
        yield from apply(group, tasks, *args, **kwargs)
        return

    with _batch.batch():
        results = list(apply(group, _read_outside_of_batch(iter(tasks)), *args, **kwargs))
    yield from results


def _read_outside_of_batch(tasks: Iterator[Any]) -> Iterator[Any]:
    """A generator of members has not asked for a batch, so what it sends itself is stored at once."""
    while True:
        with _batch.outside_of_batch():
            task = next(tasks, None)

        if task is None:
            return
        yield task
