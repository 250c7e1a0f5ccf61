"""Turns a Celery message into the data of an item, and that data into the request of a task.

The data has the arguments by name. The rest is in its envelope, `_celery`, whose fields are all optional:

    id            the task id; absent if no message was sent, as for a schedule
    app           the name of the sending application, if it has the task; Belfry then prefers the function TASK@APP
    positional    the names of the arguments that are passed by position
    args          further positional arguments, whose names the sender does not know
    kwargs        the keyword arguments, if one of them has a reserved name
    canvas        callbacks, errbacks, chain and chord
    body          Celery's body in Base64, in place of all arguments and the canvas; with content_type, content_encoding
    refers_to     references to the files that the body names, so that the item keeps them
    headers       those that differ from the defaults
    properties    likewise
    entry         the name of a beat entry whose schedule runs the task itself; with expires_after, in seconds
    uuid          true if the task id is that of the run, written as a UUID

If no form fits an item, references to files replace the large ones of the arguments, args, kwargs, canvas and body.
"""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import takewhile
from typing import Any

from kombu import compression, serialization
from kombu.utils import json as kombu_json
from kombu.utils.encoding import ensure_bytes

from valstorm._json import DATA, compact, decode_own
from valstorm._parameters import read_signature
from valstorm.celery import _large
from valstorm.celery._broker import Broker
from valstorm.celery._repr import repr_of
from valstorm.celery._task_id import uuid_of
from valstorm.client import _upload
from valstorm.client._error import BelfryError
from valstorm.client._item import DEPTH_MAX, is_deeper_than
from valstorm.client._request import Record

ENVELOPE = "_celery"
HIDDEN = "hidden_arguments"  # a property: the sender has replaced argsrepr or kwargsrepr
REPRS = ("argsrepr", "kwargsrepr")

# Data with such a run.data_from may be a webhook's. With an envelope, it could name any task, or send a pickle.
ARGUMENTS_ONLY = frozenset(("message", "code"))

_JSON = "application/json"
_FILE_ID = re.compile(rb"fil_[\w-]{1,128}_[0-9a-f]{32}")  # as in eventlog/file.go
_RESERVED = frozenset((ENVELOPE, "current_user"))
_NO_CANVAS = dict.fromkeys(("callbacks", "errbacks", "chain", "chord"))
_TYPES = {
    "positional": list, "args": list, "kwargs": dict, "canvas": dict, "headers": dict, "properties": dict, "body": str,
    "expires_after": int, "entry": str, "uuid": bool,
}


def name_of(app: Any) -> str:
    """Returns the name by which Belfry tells Celery applications apart."""
    return str(app.main or "app")


def data_of_call(
    task: Any, args: Sequence[Any], kwargs: Mapping[str, Any], headers: Record | None = None,
    properties: Record | None = None, serializer: str | None = None, broker: Broker | None = None,
) -> Record:
    """Returns data without a task id, as for a schedule. Large values need a broker."""
    content_type, encoding, body = serialization.dumps((args, kwargs, {}), serializer or task.serializer)
    message = {"body": body, "content-type": content_type, "content-encoding": encoding}
    envelope = {"headers": headers or {}, "properties": properties or {}}
    if broker:
        return _fitted(task.name, message, _forms(task, message, envelope), broker)

    data = _first_that_fits(task.name, _forms(task, message, envelope))
    if data == {**kwargs, ENVELOPE: {}}:
        del data[ENVELOPE]
    return data


def data_of_message(task: Any, message: Record, broker: Broker) -> Record:
    """Takes a message of kombu's virtual transport. task is None if the sender does not have it."""
    headers = message["headers"]
    envelope = {
        "id": headers["id"],
        "app": name_of(task.app) if task else "",
        "headers": _changed(headers, _default_headers(headers["task"], headers["id"])),
        "properties": _changed(message["properties"], _default_properties(headers["id"])),
    }
    return _fitted(headers["task"], message, _forms(task, message, envelope), broker)


def _fitted(name: str, message: Record, forms: Iterator[Record], broker: Broker) -> Record:
    """Returns the first form that fits an item, or else one with references to files."""
    size = len(message["body"])
    too_large = []
    for data in forms:
        if _size(data) > DATA.bytes_max:
            too_large.append(data)
        elif _large.may_send_compressed(broker, name, size):
            return data

    _upload.check_size(name, size)
    return _large.with_references(broker, name, too_large)


def bare_request(name: str, data: Record, run_id: str) -> Record:
    """Returns a request without arguments and canvas."""
    envelope = data.get(ENVELOPE, {})
    _check(envelope)

    default_id = uuid_of(run_id) if envelope.get("uuid") else run_id
    parts = [envelope.get("id", default_id), envelope.get("headers", {}), envelope.get("properties", {})]
    task_id, headers, properties = kombu_json.loads(compact(parts))

    properties = {**_default_properties(task_id), **properties}
    return {
        **_default_headers(name, task_id), **headers,
        "properties": properties, "reply_to": properties["reply_to"], "correlation_id": properties["correlation_id"],
        "delivery_info": {**properties["delivery_info"], "priority": properties["priority"], "redelivered": False},
        "is_eager": False,
    }


def request_of(app: Any, name: str, data: Record, run_id: str) -> Record:
    """Returns the request for Celery's tracer. It raises ContentDisallowed as accept_content says."""
    request = bare_request(name, data, run_id)
    args, kwargs, canvas = _body(app, data, request.get("compression"))
    request.update(_NO_CANVAS, args=args, kwargs=kwargs, **canvas or {})

    if "argsrepr" not in request:
        request["argsrepr"] = repr_of(tuple(args), app.amqp.argsrepr_maxsize)
        request["kwargsrepr"] = repr_of(kwargs, app.amqp.kwargsrepr_maxsize) if kwargs else "{}"

    envelope = data.get(ENVELOPE, {})
    if "id" not in envelope and name in app.tasks:  # add what apply_async would have sent
        task = app.tasks[name]
        request.update(ignore_result=task.ignore_result, timelimit=[task.time_limit, task.soft_time_limit])
        request.update(kombu_json.loads(compact(envelope.get("headers", {}))))

        if "delivery_info" not in envelope.get("properties", {}):
            route = app.amqp.router.route(dict(task._get_exec_options()), name, args, kwargs, task)
            request["delivery_info"]["routing_key"] = route.get("queue", app.amqp.default_queue).name
    return request


def _check(envelope: Any) -> None:
    """People edit data. Unknown fields pass, since a newer sender may add some."""
    if not isinstance(envelope, dict):
        raise TypeError("_celery in the data is not an object: remove it, and give the arguments by name")

    for name, value in envelope.items():
        if not isinstance(value, _TYPES.get(name, object)) and not _large.is_moved(name, value):
            raise TypeError("_celery.%s in the data is not a %s: correct or remove it" % (name, _TYPES[name].__name__))


def _default_headers(name: str, task_id: str) -> Record:
    """Stored items depend on these values, and on those of the properties."""
    return {
        "lang": "py", "task": name, "id": task_id, "root_id": task_id, "parent_id": None, "shadow": None, "eta": None,
        "expires": None, "group": None, "group_index": None, "retries": 0, "timelimit": [None, None],
        "ignore_result": False, "replaced_task_nesting": 0, "stamped_headers": None, "stamps": {},
    }


def _default_properties(task_id: str) -> Record:
    return {
        "correlation_id": task_id, "reply_to": "", "delivery_mode": 2, "priority": 0,
        "delivery_info": {"exchange": "", "routing_key": "celery"},
    }


def _changed(values: Record, defaults: Record) -> Record:
    return {name: value for name, value in values.items() if name not in defaults or value != defaults[name]}


def _without_empty(fields: Record) -> Record:
    return {name: value for name, value in fields.items() if value}


def _size(data: Record) -> int:
    return len(compact(data).encode())


def _first_that_fits(name: str, forms: Iterator[Record]) -> Record:
    for data in forms:
        if _size(data) <= DATA.bytes_max:
            return data

    message = "the message for %s has more than %d bytes after compression: pass a reference to large values"
    raise BelfryError("too_large", message % (name, DATA.bytes_max), "data")


def _forms(task: Any, message: Record, envelope: Record) -> Iterator[Record]:
    """Yields the possible data of a message, the most readable first."""
    envelope = decode_own(kombu_json.dumps(envelope))  # headers may contain dates and the like
    headers = envelope["headers"]
    method = headers.get("compression")
    body = ensure_bytes(message["body"])
    plain = compression.decompress(body, method) if method else body

    if message["content-type"] == _JSON and not envelope["properties"].get(HIDDEN):
        parts = _displayable(plain)
        if parts:
            rest = {name: value for name, value in headers.items() if name not in REPRS}
            yield _named(task, parts, {**envelope, "headers": rest})

    for name in REPRS:
        if isinstance(headers.get(name), str):  # saferepr keeps lone surrogates
            headers[name] = headers[name].encode(errors="backslashreplace").decode()
    envelope.update(content_type=message["content-type"], content_encoding=message["content-encoding"])

    files = _files_in(plain)
    yield _opaque(body, envelope, files)

    if not method and _large.may_fit_compressed(body):
        body, method = compression.compress(body, "zlib")
        yield _opaque(body, {**envelope, "headers": {**headers, "compression": method}}, files)


def _displayable(body: bytes) -> list[Any] | None:
    """Returns args, kwargs and canvas, if the worker can restore exactly this body from them."""
    if b'argsrepr"' in body:  # a signature in it hides its arguments
        return None

    try:
        parts = decode_own(body.decode())
        compact(parts).encode()  # refuses NaN and lone surrogates
    except (ValueError, RecursionError):
        return None

    is_exact = isinstance(parts, list) and json.dumps(parts).encode() == body
    return parts if is_exact and not is_deeper_than(DEPTH_MAX - 1, parts, body) else None


def _named(task: Any, parts: list[Any], envelope: Record) -> Record:
    args, kwargs, canvas = parts
    names = takewhile(lambda name: name not in kwargs and name not in _RESERVED, _positional_names(task))
    data = dict(zip(names, args))
    envelope.update(positional=list(data), args=args[len(data):], canvas=_changed(canvas or {}, _NO_CANVAS))

    if _RESERVED.isdisjoint(kwargs):
        data.update(kwargs)
    else:
        envelope["kwargs"] = kwargs

    data[ENVELOPE] = _without_empty(envelope)  # last, as lists show the beginning of the data
    return data


@lru_cache(maxsize=4096)
def _positional_names(task: Any) -> list[str]:
    """The names are only labels. A worker with another signature still gets the arguments by position."""
    try:
        parameters = read_signature(task.run).parameters.values() if task else ()
    except (TypeError, ValueError):
        return []
    return [p.name for p in parameters if p.kind in (p.POSITIONAL_ONLY, p.POSITIONAL_OR_KEYWORD)]


def _files_in(body: bytes) -> list[Record]:
    """Reads the body of any serializer. A pickle names the field of a reference only once."""
    ids = _FILE_ID.findall(body) if b"belfry_file" in body else []
    return [{"belfry_file": id.decode()} for id in sorted(set(ids))]


def _opaque(body: bytes, envelope: Record, files: list[Record]) -> Record:
    data: Record = {ENVELOPE: {**_without_empty(envelope), "body": base64.b64encode(body).decode()}}
    if not files:
        return data

    listed: Record = {ENVELOPE: {**data[ENVELOPE], "refers_to": files}}
    fits_only_without = _size(data) <= DATA.bytes_max < _size(listed)
    return data if fits_only_without else listed


def _body(app: Any, data: Record, method: str | None) -> Sequence[Any]:
    """Returns args, kwargs and canvas."""
    if ENVELOPE not in data:
        return [], data, None

    named = _large.restored(data)
    envelope = named.pop(ENVELOPE)
    accept = serialization.prepare_accept_content(app.conf.accept_content)

    if "body" in envelope:
        body = base64.b64decode(envelope["body"])
        if method:
            body = compression.decompress(body, method)

        content_type = envelope.get("content_type", _JSON)
        args, kwargs, canvas = serialization.loads(body, content_type, envelope.get("content_encoding"), accept=accept)
        return args, {**kwargs, **named}, canvas

    try:
        args = [named.pop(name) for name in envelope.get("positional", ())]
    except KeyError as missing:
        raise TypeError("the data has no %s: add it, or remove it from _celery.positional" % missing) from None

    parts = [args + envelope.get("args", []), {**envelope.get("kwargs", {}), **named}, envelope.get("canvas")]
    return serialization.loads(json.dumps(parts), _JSON, "utf-8", accept=accept if "id" in envelope else [_JSON])
