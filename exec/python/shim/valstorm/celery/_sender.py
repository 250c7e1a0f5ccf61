"""What kombu does not tell a transport: the application that sends a message, and whether it hides the arguments."""

from __future__ import annotations

from contextvars import ContextVar
from typing import Any

from celery import _state, signals

from valstorm.celery._message import HIDDEN, REPRS
from valstorm.celery._repr import repr_of
from valstorm.client._request import Record

# The headers of the message that is being published, and its body before serialization.
_publishing: ContextVar[tuple[Any, Any]] = ContextVar("publishing", default=(None, None))


@signals.before_task_publish.connect
def _remember(headers: Any = None, body: Any = None, **_: Any) -> None:
    _publishing.set((headers, body))


def apps() -> list[Any]:
    """Returns the applications of this process. Other threads than its creator may not have one as current."""
    return list(_state._get_active_apps())


def app_of(task: str) -> Any:
    current = _state.get_current_app()
    if task in current._tasks:  # reading app.tasks would finalize the application
        return current
    return next((app for app in apps() if task in app._tasks), current)


def apps_of(connection: Any) -> list[Any]:
    """Returns the applications that use the broker of a connection."""
    return [app for app in apps() if app.configured and connection.hostname in (app.conf.broker_write_url or "")]


def queues_of(connection: Any) -> list[Any]:
    """Returns the queues of the applications that use the broker of a connection."""
    return [queue for app in apps_of(connection) for queue in list(app.amqp.queues.values())]


def body_of(message: Record) -> Any:
    """Returns the body before serialization, or None if the message has bypassed Celery."""
    published, body = _publishing.get()
    return body if published is message["headers"] else None


def with_hidden_marked(app: Any, message: Record) -> Record:
    """Adds the property HIDDEN unless argsrepr and kwargsrepr are those that Celery makes."""
    headers = message["headers"]
    published, body = _publishing.get()
    _publishing.set((None, None))

    running = app.current_worker_task
    if running and running.request.id == headers["id"] and (running.request.properties or {}).get(HIDDEN):
        headers = {**headers, **{name: running.request.get(name) for name in REPRS}}  # a retry forgets them
    elif published is headers and _has_default_reprs(app.amqp, headers, body):
        return message

    return {**message, "headers": headers, "properties": {**message["properties"], HIDDEN: True}}


def _has_default_reprs(amqp: Any, headers: Record, body: Any) -> bool:
    sizes = (amqp.argsrepr_maxsize, amqp.kwargsrepr_maxsize)
    return all(not part or headers.get(name) == repr_of(part, size) for name, part, size in zip(REPRS, body, sizes))
