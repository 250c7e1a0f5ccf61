"""Turns a queued job back into the message that its sender has made. Job in cli/project/application has its fields."""

from __future__ import annotations

import base64
from datetime import datetime, timedelta, timezone
from functools import cache
from typing import Any

from kombu import Connection, compression, serialization

from valstorm.celery import _large
from valstorm.celery._item import pool_of, priority_of, time_of
from valstorm.celery._message import ARGUMENTS_ONLY, ENVELOPE, HIDDEN, bare_request, name_of, request_of
from valstorm.celery._retries import _STEP, latest_message
from valstorm.celery._revoke import is_revoked
from valstorm.celery._successors import is_in_chord
from valstorm.client._request import Record

_CANVAS = ("callbacks", "errbacks", "chain", "chord")
_NOT_HEADERS = {"args", "kwargs", *_CANVAS, "properties", "reply_to", "correlation_id", "delivery_info", "is_eager"}
_NOT_PROPERTIES = {"delivery_info", "expiration", "redeliveries", HIDDEN}  # nor those that begin with belfry_

_PRIORITY_MAX = 255  # of AMQP; kombu lowers it for other brokers
_ETA_TOLERANCE = timedelta(seconds=2)  # a retry is due a little after its eta, since the leader's clock counts


class Stays(Exception):
    """Says why a job cannot move. Jobs are counted by this text, so it has none of their values."""


def message_of(app: Any, job: Record) -> Record:
    """Returns the arguments of kombu's Producer.publish."""
    if job["data_from"] in ARGUMENTS_ONLY and ENVELOPE in job["data"]:
        raise Stays("its data has _celery, but no Celery has sent it")
    if not all(step["name"].startswith(_STEP) for step in job["steps"]):
        raise Stays("it has done steps, which only Belfry can continue")

    try:
        return _message_of(app, job)
    except Stays:
        raise
    except Exception as error:  # people edit data
        raise Stays("its message cannot be read (%s)" % type(error).__name__) from None


def _message_of(app: Any, job: Record) -> Record:
    data, first_attempt = latest_message(job["data"], job["steps"], job["run"])
    if ENVELOPE in data:
        data = _large.restored(data, lambda reference: base64.b64decode(job["files"][reference["belfry_file"]]))

    is_shared = job["task"].startswith("celery.")
    if is_shared and data.get(ENVELOPE, {}).get("app", name_of(app)) != name_of(app):
        raise Stays("another application has sent it")

    request, content = _request_and_content(app, job, data)
    request["task"] = job["task"]  # a token for some functions may have stored any header

    is_member = is_in_chord(request) if "chord" in request else request["group"]  # an opaque body hides its chord
    if job["is_rerun"] and is_member:  # Celery would count it twice
        raise Stays("it reruns a member of a chord, which only Belfry can finish")

    repeats_first_message = job["is_rerun"] and first_attempt == 1
    if repeats_first_message:  # as in _tracer.py
        request["expires"] = None
    elif is_revoked(app.backend, request):
        raise Stays("it is revoked, which only Belfry knows")

    seconds = data.get(ENVELOPE, {}).get("expires_after")
    if seconds and not job["is_rerun"]:
        request["expires"] = (time_of(job["scheduled_for"]) + timedelta(seconds=seconds)).isoformat()

    now = datetime.now(timezone.utc)
    request["eta"] = _eta(request["eta"], time_of(job["due"]), now)

    properties = {
        name: value for name, value in request["properties"].items()
        if name not in _NOT_PROPERTIES and not name.startswith("belfry_")
    }
    properties["priority"] = _priority(app, properties["priority"], job["priority"])
    if request["expires"]:  # it counts from the publish
        properties["expiration"] = max(0, (time_of(request["expires"]) - now).total_seconds())

    headers = {name: value for name, value in request.items() if name not in _NOT_HEADERS}
    return {**properties, **content, **_route(app, request["delivery_info"], job["pool"]), "headers": headers}


def _request_and_content(app: Any, job: Record, data: Record) -> tuple[Record, Record]:
    """An opaque body passes unread, since it may be signed or a pickle, unless a person has added arguments."""
    envelope = data.get(ENVELOPE, {})
    if "body" in envelope and len(data) == 1 and "id" in envelope:
        body = base64.b64decode(envelope["body"])
        content = {"content_type": envelope["content_type"], "content_encoding": envelope["content_encoding"]}
        return bare_request(job["task"], data, job["run"]), {"body": body, **content}

    request = request_of(app, job["task"], data, job["run"])
    is_json = "id" in envelope and "body" not in envelope
    serializer = "json" if is_json else app.tasks[job["task"]].serializer

    parts = (request["args"], request["kwargs"], {name: request[name] for name in _CANVAS})
    content_type, encoding, body = serialization.dumps(parts, serializer)
    if request.get("compression"):
        body, _ = compression.compress(body, request["compression"])
    return request, {"body": body, "content_type": content_type, "content_encoding": encoding}


def _eta(sent: str | None, due: datetime, now: datetime) -> str | None:
    """The sender's eta stays, unless the job is now due at another time."""
    if abs(max(time_of(sent) if sent else now, now) - max(due, now)) <= _ETA_TOLERANCE:
        return sent
    return due.isoformat() if due > now else None


def _priority(app: Any, sent: int | None, current: int) -> int | None:
    """The sender's priority stays, unless the job now has another."""
    if abs(current) == abs(int(sent or 0)):  # in either order, since the settings may no longer have priority_order
        return sent

    wanted = priority_of(current, app.conf.broker_transport_options or {})  # it is its own inverse
    return min(max(wanted, 0), _PRIORITY_MAX)


def _route(app: Any, sent: Record, pool: str) -> Record:
    """A message for several queues has an item for each, so the exchange must not copy it again."""
    exchange = sent["exchange"]
    routing_key = sent["routing_key"] or "celery"
    names = _bound_queues(app, exchange, routing_key) if exchange else [routing_key]

    if len(names) != 1 or pool_of(names[0]) != pool:
        known = [name for name in (*names, *app.amqp.queues) if pool_of(name) == pool]
        names = known or ["celery" if pool == "default" else pool]
        exchange = ""
        routing_key = names[0]

    try:
        queue = app.amqp.queues[names[0]]
    except KeyError:
        raise Stays("task_queues does not have its queue %s" % names[0]) from None
    return {"exchange": exchange, "routing_key": routing_key, "declare": [queue]}


@cache
def _bound_queues(app: Any, exchange: str, routing_key: str) -> list[str]:
    with Connection("memory://") as connection:
        channel = connection.default_channel
        for queue in list(app.amqp.queues.values()):
            queue(channel).declare()

        return sorted(channel._lookup(exchange, routing_key)) if exchange in channel.state.exchanges else []
