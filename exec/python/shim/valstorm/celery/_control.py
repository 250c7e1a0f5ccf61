"""Celery's remote control. The caller's own process carries it out through Belfry's API."""

from __future__ import annotations

import logging
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import uuid4

from celery.platforms import signals
from celery.utils.nodenames import default_nodename
from kombu import matcher, serialization
from kombu.exceptions import OperationalError

from valstorm.celery import _inspect, _sender
from valstorm.celery._broker import Broker
from valstorm.celery._item import pool_of
from valstorm.celery._revoke import revoke
from valstorm.client import BelfryError, Client
from valstorm.client._request import Record

_logger = logging.getLogger("valstorm.celery")

_EQUIVALENTS = {
    ("revoked",): "belfry item list --status Canceled",
    ("query_task",): "belfry item list --key 'TASK_ID/*'",
    ("purge",): "belfry item cancel-many --status Queued",
    ("revoke_by_stamped_headers",): "revoke with the ids of the tasks",
    ("rate_limit",): "belfry limit create",
    ("time_limit",): "belfry function update TASK --timeout",
    ("add_consumer", "cancel_consumer"): "belfry exec --app MODULE --pool",
    ("pool_grow", "pool_shrink", "autoscale"): "belfry exec --app MODULE --slots",
    ("pool_restart",): "belfry cluster reload",
    ("shutdown",): "belfry cluster drain, then SIGTERM",
    ("enable_events", "disable_events"): "the web UI",
}

_NEEDS_TOKEN = (
    "remote control and a queue's length need a valid token, also in a task, which does not get BELFRY_TOKEN: "
    "put one with the role viewer, or operator to revoke, into the broker URL, as in belfrys://:TOKEN@HOST:PORT"
)

_STOP_SIGNALS = ("SIGTERM", "SIGKILL", "SIGINT", "SIGQUIT")

# The unread replies, by their queue. kombu sends a command on one connection, and reads its replies on another.
replies: dict[str, list[Record]] = {}


def unsupported(command: str) -> NotImplementedError:
    equivalent = next((use for names, use in _EQUIVALENTS.items() if command in names), "belfry cluster status")
    return NotImplementedError("Belfry does not support %s: use %s" % (command, equivalent))


def handle(transport: Any, message: Record) -> None:
    """Carries out a message to the workers' mailbox."""
    content_type = message["content-type"]
    command = serialization.loads(message["body"], content_type, message["content-encoding"], accept=[content_type])
    if command["method"] not in ("ping", "revoke", "terminate", *_inspect.COMMANDS):
        raise unsupported(command["method"])

    with _errors_for_celery():
        by_worker = _carry_out(transport, command)

    if "reply_to" in command:
        queue = "%(routing_key)s.%(exchange)s" % command["reply_to"]
        addressed = [{name: reply} for name, reply in by_worker.items() if _is_addressed(name, command)]
        replies[queue] = [_reply_message(reply, command["ticket"], content_type) for reply in addressed]


def queue_length(broker: Broker, queue: str) -> int:
    """Counts the tasks that are due and have not started. As on other brokers, those with a later eta are left out."""
    with _errors_for_celery():
        queues = _reader(broker).ask("run.queues")["queues"]

    return sum(each["due"] + each["blocked"] for each in queues if each["id"] == "app:" + pool_of(queue))


@contextmanager
def _errors_for_celery() -> Iterator[None]:
    try:
        yield
    except BelfryError as error:
        if error.code in ("unavailable", "timeout"):
            raise OperationalError(str(error)) from error
        if error.code == "unauthorized":
            raise BelfryError(error.code, _NEEDS_TOKEN, "broker_url") from error
        raise


def _reader(broker: Broker) -> Client:
    """Gives up as early as delay() does, since health checks use it."""
    return broker.client_with(retry_for=broker.client._session.settings.enqueue_timeout)


def _carry_out(transport: Any, command: Record) -> Record:
    """Returns the reply of each worker, by its name."""
    method = command["method"]
    is_revoke = method in ("revoke", "terminate")
    reply = _revoke(transport, command) if is_revoke else {"ok": "pong"}
    if "reply_to" not in command:
        return {}

    client = transport.broker.client if is_revoke else _reader(transport.broker)
    executors = [each for each in client.ask("cluster.status")["executors"] if each["alive"] and each.get("tasks")]
    if method not in _inspect.COMMANDS:
        return {default_nodename(each["name"]): reply for each in executors}

    inspection = _inspect.Inspection(client, transport.client, executors)
    by_executor = _inspect.COMMANDS[method](inspection, command["arguments"] or {})
    return {default_nodename(name): answer for name, answer in by_executor.items()}


def _revoke(transport: Any, command: Record) -> Record:
    arguments = command["arguments"]
    terminate = command["method"] == "terminate" or bool(arguments.get("terminate"))
    if terminate:
        _check_signal(arguments.get("signal") or "SIGTERM")

    given = arguments["task_id"] or []
    task_ids = [str(one) for one in (given if isinstance(given, (list, tuple, set)) else [given])]
    backends = [app.backend for app in _sender.apps_of(transport.client)]

    try:
        revoke(transport.broker.client, backends, task_ids, terminate)
    except BelfryError as error:
        if not Broker.own_nodes:  # this process is no worker
            raise

        # Celery itself revokes the body of a failed chord. After an exception, it would not store that failure.
        _logger.error("Belfry could not revoke %.500s through the broker URL: %s", ", ".join(task_ids), error)
        return {"error": str(error)}

    return {"ok": "tasks %s flagged as revoked" % ", ".join(task_ids)}


def _check_signal(given: str | int) -> None:
    name = signal.Signals(signals.signum(given)).name
    if name not in _STOP_SIGNALS:
        raise NotImplementedError("Belfry cannot send %s: leave signal out, and catch valstorm.Canceled" % name)


def _is_addressed(worker: str, command: Record) -> bool:
    if command["destination"]:
        return worker in command["destination"]
    return not command["pattern"] or bool(matcher.match(worker, command["pattern"], command["matcher"]))


def _reply_message(reply: Record, ticket: str, content_type: str) -> Record:
    _, encoding, body = serialization.dumps(reply, serialization.registry.type_to_name[content_type])
    return {
        "body": body, "content-type": content_type, "content-encoding": encoding, "headers": {"ticket": ticket},
        "properties": {"delivery_tag": str(uuid4()), "delivery_info": {}},
    }
