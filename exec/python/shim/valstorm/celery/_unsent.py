"""Makes a failure of its own of a successor that cannot be sent: a callback, a link of a chain, or a chord's body.

Celery would fail the task that has finished, whose rerun repeats its work. For a chord, it would only log the error.
"""

from __future__ import annotations

import inspect
import logging
import os
from contextvars import ContextVar
from functools import partial, wraps
from typing import Any, Callable

from celery import canvas, states
from celery.app.task import Context
from celery.exceptions import SoftTimeLimitExceeded, TaskError
from celery.utils import uuid
from kombu.exceptions import EncodeError

from valstorm._frames import locals_of, stack
from valstorm._retry import Fail
from valstorm._run import run
from valstorm.celery import _aborted, _stand_in, _successors
from valstorm.celery._retries import is_rerun
from valstorm.client._error import BelfryError
from valstorm.client._request import Record

Handler = Callable[[Exception], Record]

_LOCAL_OPTIONS = ("producer", "publisher", "connection", "router", "app", "add_to_parent")
_NOT_SENT = "%s was not sent: %s"

_logger = logging.getLogger("valstorm.celery")

_handler: ContextVar[Handler | None] = ContextVar("unsent", default=None)


class SuccessorNotSent(Fail):
    pass


def install() -> None:
    """Groups, chains and chords send each of their tasks through this method."""
    apply_async = canvas.Signature.apply_async

    @wraps(apply_async)
    def guarded(signature: Any, args: Any = None, kwargs: Any = None, route_name: Any = None, **options: Any) -> Any:
        send = partial(apply_async, signature, args, kwargs, route_name, **options)
        if _successors.current() is None or not _is_successor():
            return send()

        given = {name: value for name, value in options.items() if value is not None}
        return _send(signature, send, signature._merge(args, kwargs, given))

    canvas.Signature.apply_async = guarded


def refusal_handler() -> Handler | None:
    """A batch may store a message after its call has returned. This handler takes the refusal then."""
    return _handler.get()


def _is_successor() -> bool:
    """Whether the running task has done its work, and Celery sends what follows it."""
    for frame in stack(inspect.currentframe()):
        if frame.f_code.co_name == "_call_task_errbacks" and "g" in locals_of(frame):  # the errbacks that it sends
            return True
        if frame.f_code.co_name == "trace_task" and frame.f_globals.get("__name__") == "celery.app.trace":
            tracing = locals_of(frame)
            return bool(tracing.get("state") == states.SUCCESS or tracing["task"].name == _successors.UNLOCK)
    return False


def _send(signature: Any, send: Callable[[], Any], call: tuple[Any, Any, Record]) -> Any:
    args, kwargs, options = call
    options = {name: value for name, value in options.items() if name not in _LOCAL_OPTIONS}
    options.setdefault("task_id", uuid())

    successor = {"task": signature.task, "args": list(args), "kwargs": dict(kwargs), "options": options}
    handler = partial(_record, signature.app, successor)

    token = _handler.set(handler)
    try:
        return send()
    except (EncodeError, SoftTimeLimitExceeded):  # the result, or the time, is that of the task itself
        raise
    except Exception as error:
        handler(error)
        return signature.app.AsyncResult(options["task_id"])
    finally:
        _handler.reset(token)


def _record(app: Any, successor: Record, error: Exception) -> Record:
    """Raises the error itself if Belfry refuses the failure too."""
    task_id = str(successor["options"]["task_id"])
    work = _successors.current()
    handed = work and work.of_message(successor["task"], task_id, successor["options"])

    create = partial(
        _stand_in.create, app, serializer=_stand_in.serializer_of(app, successor), name=task_id,
        properties={_successors.WORK: handed} if handed else {}, key="%s/%s" % (task_id, os.urandom(10).hex()),
    )
    part: Record = {**successor, "error": "%s: %s" % (type(error).__name__, error)}

    for kept in (part, {**part, "args": None, "kwargs": None}):  # its arguments may be what Belfry refuses
        try:
            item: Record = create({"successor": kept})
        except (BelfryError, EncodeError):
            continue

        _logger.error("The next task %s. The item %s stands for it", _NOT_SENT % (part["task"], error), item["id"])
        return item
    raise error


def handle(app: Any, part: Record) -> str:
    """Runs in the task that stands for the successor. Returns the task id of the successor."""
    failure = _NOT_SENT % (part["task"], part["error"])
    has_arguments = part["args"] is not None
    remedy = "fix that, and rerun this run" if has_arguments else "its arguments are not stored, so send it yourself"

    if not is_rerun():
        _announce(app, part, TaskError(failure))
    if not is_rerun() or not has_arguments:
        raise SuccessorNotSent("%s; %s" % (failure, remedy))

    result = app.signature(part["task"], part["args"], part["kwargs"], part["options"]).apply_async()
    return str(result.id)


def _announce(app: Any, part: Record, error: Exception) -> None:
    """Ends the callers that wait for the successor, its chain and its chord, and calls its errbacks."""
    options = part["options"]
    errbacks = options.get("link_error")

    context = Context(
        id=options["task_id"], task=part["task"], args=part["args"] or [], kwargs=part["kwargs"] or {},
        errbacks=[errbacks] if isinstance(errbacks, dict) else errbacks, group=options.get("group_id"),
        **{name: options.get(name) for name in ("chain", "chord", "group_index", "root_id", "parent_id")},
        delivery_info={}, properties={}, called_directly=False,
    )

    _successors.speak_for(part["task"], run.id)
    try:
        _aborted.announce_failure(_aborted.task_named(app, part["task"]), context, error)
    except Exception:
        _logger.exception("The result backend may not know that %s was not sent", part["task"])
