"""Keeps the replay of a run with steps from sending its tasks again. A canvas counts as one enqueue."""

from __future__ import annotations

import pickle
from contextlib import suppress
from typing import Any

from celery import Celery, canvas
from celery.result import result_from_tuple
from kombu.utils.json import dumps

from valstorm._replay.enqueues import Enqueue
from valstorm.celery._batching import Method, wrap

_PARTS = ("tasks", "header", "body")  # of a canvas


def install() -> None:
    wrap(Celery, "send_task", _send_task_once)
    for kind in (canvas.group, canvas._chain, canvas.chord):
        wrap(kind, "apply_async", _apply_once)


def _send_task_once(send_task: Method, app: Any, /, name: str, *call: Any, **options: Any) -> Any:
    """Celery makes the task id before the transport sees the message, so the transport cannot do this."""
    if options.get("retries"):  # the message of self.retry
        return send_task(app, name, *call, **options)

    given = {**dict(zip(("args", "kwargs", "countdown", "eta", "task_id"), call)), **options}
    identity = [app.main, name, given.get("args") or (), given.get("kwargs") or {}, *_identifying(given)]

    with Enqueue(lambda: _encoded(identity)) as enqueue:
        if enqueue.first is None:
            result = send_task(app, name, *call, **options)
            enqueue.remember(result.id)
            return result

    result = (options.get("result_cls") or app.AsyncResult)(enqueue.first)
    result.ignored = options.get("ignore_result", False)
    return _as_child(app, result, options)


def _apply_once(
    apply_async: Method, signature: Any, /, args: Any = None, kwargs: Any = None, *more: Any, **options: Any
) -> Any:
    app = signature.app
    if app.conf.task_always_eager:
        return apply_async(signature, args, kwargs, *more, **options)

    given = {name: _identity(value) if _is_signature(value) else value for name, value in (kwargs or {}).items()}
    rest = [app.main, args or (), given, *_identifying({**signature.options, **options})]

    with Enqueue(lambda: _encoded([_identity(signature), *rest])) as enqueue:
        if enqueue.first is None:
            result = apply_async(signature, args, kwargs, *more, **options)
            enqueue.remember(result and result.as_tuple())
            return result

    return _as_child(app, result_from_tuple(enqueue.first, app), options)


def _identifying(options: Any) -> list[Any]:
    """A caller that has chosen the task id expects that very task. Times may differ in a replay."""
    return [options.get("task_id"), str(options.get("queue") or "")]


def _is_signature(value: object) -> bool:
    """Calling a chord passes its body as an argument."""
    return isinstance(value, canvas.Signature)


def _identity(part: Any) -> Any:
    """The tasks and arguments of a canvas. Sending it may add ids and links to the options of its members."""
    if isinstance(part, (list, tuple)):  # also Celery's wrapper of a generator
        return [_identity(member) for member in part]
    if not isinstance(part, dict):
        return part
    if not part.get("subtask_type"):
        return [part.get("task"), part.get("args"), part.get("kwargs")]

    members = {name: _identity(value) if name in _PARTS else value for name, value in part["kwargs"].items()}
    return [part["subtask_type"], part.get("args"), members]


def _encoded(identity: Any) -> bytes | None:
    """None for arguments that neither JSON nor pickle takes."""
    with suppress(Exception):
        return str(dumps(identity)).encode()
    with suppress(Exception):
        return pickle.dumps(identity)
    return None


def _as_child(app: Any, result: Any, options: Any) -> Any:
    parent = app.current_worker_task
    if parent and options.get("add_to_parent", True):
        parent.add_trail(result)
    return result
