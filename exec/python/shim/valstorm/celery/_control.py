"""Celery's remote control. The caller's own process carries out revoke and ping through Belfry's API."""

from __future__ import annotations

import logging
import signal
from typing import Any
from uuid import uuid4

from celery.platforms import signals
from celery.utils.nodenames import default_nodename
from kombu import matcher, serialization
from kombu.exceptions import OperationalError

from valstorm.celery import _sender
from valstorm.celery._broker import Broker
from valstorm.celery._revoke import revoke
from valstorm.client import BelfryError, Client
from valstorm.client._request import Record

_logger = logging.getLogger("valstorm.celery")

_EQUIVALENTS = {
    ("active",): "belfry run list --status Processing",
    ("reserved", "scheduled"): "belfry item list --status Queued",
    ("revoked",): "belfry item list --status Canceled",
    ("query_task",): "belfry item list --key 'TASK_ID/*'",
    ("registered",): "belfry function list",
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

_STOP_SIGNALS = ("SIGTERM", "SIGKILL", "SIGINT", "SIGQUIT")

# The unread replies, by their queue. kombu sends a command on one connection, and reads its replies on another.
replies: dict[str, list[Record]] = {}


def unsupported(command: str) -> NotImplementedError:
    equivalent = next((use for names, use in _EQUIVALENTS.items() if command in names), "belfry cluster status")
    return NotImplementedError("Belfry supports only revoke and ping: for %s, use %s" % (command, equivalent))


def handle(transport: Any, message: Record) -> None:
    """Carries out a message to the workers' mailbox."""
    content_type = message["content-type"]
    command = serialization.loads(message["body"], content_type, message["content-encoding"], accept=[content_type])
    if command["method"] not in ("ping", "revoke", "terminate"):
        raise unsupported(command["method"])

    try:
        reply = {"ok": "pong"} if command["method"] == "ping" else _revoke(transport, command)
        if "reply_to" in command:
            workers = _addressed_workers(transport.broker.client, command)
            queue = "%(routing_key)s.%(exchange)s" % command["reply_to"]
            replies[queue] = [_reply_message({name: reply}, command["ticket"], content_type) for name in workers]
    except BelfryError as error:
        if error.code in ("unavailable", "timeout"):
            raise OperationalError(str(error)) from error
        raise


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


def _addressed_workers(client: Client, command: Record) -> list[str]:
    executors = client.ask("cluster.status")["executors"]
    names = [default_nodename(each["name"]) for each in executors if each["alive"] and each.get("tasks")]

    if command["destination"]:
        return [name for name in names if name in command["destination"]]
    if command["pattern"]:
        return [name for name in names if matcher.match(name, command["pattern"], command["matcher"])]
    return names


def _reply_message(reply: Record, ticket: str, content_type: str) -> Record:
    _, encoding, body = serialization.dumps(reply, serialization.registry.type_to_name[content_type])
    return {
        "body": body, "content-type": content_type, "content-encoding": encoding, "headers": {"ticket": ticket},
        "properties": {"delivery_tag": str(uuid4()), "delivery_info": {}},
    }
