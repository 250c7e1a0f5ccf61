"""Keeps a failed chord in view, and finishes it once its failed members are rerun.

Celery counts each member once, and a chord ends with its last count. So this module adds three things:

- A failed member leaves a marker in the result backend, and its rerun is not counted again.
- A failed chord gets a run that stands for its body, fails, and leaves a marker with the members.
- The last successful rerun creates an item that sends the body. Its id is in that marker, so the body is sent once.
  That item continues the work of the failed run, and so resolves it.

A chord that no rerun can finish gets such a run too, with the reason in place of the members.
"""

from __future__ import annotations

import hashlib
import inspect
import logging
import random
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta, timezone
from functools import wraps
from itertools import islice
from typing import Any, Callable

from celery import group, states
from celery.backends.base import Backend, DisabledBackend
from celery.exceptions import ChordError
from celery.result import GroupResult, result_from_tuple

from valstorm._frames import locals_of, stack
from valstorm.celery import _revoke, _stand_in, _successors
from valstorm.celery._retries import is_rerun
from valstorm.client._error import BelfryError
from valstorm.client._ids import new_item_id
from valstorm.client._request import Record

# The states of markers. A backend would never replace SUCCESS.
_MARKED = "BELFRY_FAILED"
_ENDING = "BELFRY_ENDING"  # the member is not counted yet
_RERUN = "BELFRY_RERUN"

_EXPIRE = "belfry_results_expire"  # a property, which node/query/chord.go reads
_CALLERS_MAX = 4  # of chord_error_from_stack, among which a backend has the members

_COUNTING_BACKEND = "django_celery_results.backends.database"  # it drops a chord whose results are incomplete

_WAITS = "the body %s runs once you rerun %d of its %d members, such as %s; do so before the other results expire"
_LOST = "the body %s has not run, and no rerun can run it, since %s: send the chord again, and resolve this failure"
_SENT = "the body %s is sent already, by the item %s: rerun the body if it has failed, or else resolve this failure"

_NO_RESULT = "the result backend has no result of the member %s"
_IGNORED = "the member %s (%s) has ignore_result, which a chord cannot have on this result backend"
_UNSTARTED = "the member %s (%s) was canceled or has expired before it started"
_UNPOLLED = "celery.chord_unlock was canceled or has crashed"
_UNKNOWN = "Belfry does not know its members, as after a failure on an executor of 0.6.0"

_logger = logging.getLogger("valstorm.celery")

_watched: set[type] = set()


class ChordResultsLost(ChordError):
    pass


def watch(backend: Any) -> None:
    """Each thread has its own backend, so this wraps the methods of its class."""
    kind: Any = type(backend)
    if kind in _watched or isinstance(backend, DisabledBackend):
        return

    _watched.add(kind)
    arounds: dict[str, Callable[..., Any]] = {"on_chord_part_return": _count, "chord_error_from_stack": _fail}
    for name, around in arounds.items():
        if not hasattr(getattr(kind, name), "belfry_wraps"):  # a base class may be watched
            setattr(kind, name, _wrapped(getattr(kind, name), around))


def _wrapped(method: Callable[..., Any], around: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(method)
    def wrapped(backend: Any, *args: Any, **kwargs: Any) -> Any:
        if _successors.current() is None:
            return method(backend, *args, **kwargs)
        return around(method, backend, *args, **kwargs)

    vars(wrapped)["belfry_wraps"] = True
    return wrapped


def is_abandoned(backend: Any, work: _successors.Work) -> bool:
    """Whether a task that has raised Ignore leaves its chord waiting for ever."""
    request = work.request
    if work.has_served_chord or not _successors.is_in_chord(request):
        return False

    return not (_is_polled(backend) and request["chord"] and _state_of(backend, request["id"]) in states.READY_STATES)


def list_older_failure(backend: Any, request: Record) -> None:
    """Call it after a rerun has succeeded. An executor of 0.6.0 has left only the ChordError of the body."""
    links = [link["options"] for link in request.get("chain") or ()]
    for options in ({"chord": request["chord"], "group_id": request["group"]}, *links):
        if not (options.get("chord") and options.get("group_id")):
            continue

        body = backend.app.signature(options["chord"])
        with _listing(body):
            if body.id and isinstance(backend.get_task_meta(body.id, cache=False)["result"], ChordError):
                _record(backend, options["group_id"], body, lost=_UNKNOWN)


def list_unpolled(backend: Any, group_id: str, body: Any) -> None:
    """Call it after the abort of celery.chord_unlock. The work that was handed on to its chord would stay open."""
    work = _successors.current()
    with _listing(body):
        if work and work.ended_by(body):
            _record(backend, group_id, body, lost=_UNPOLLED)


def _is_polled(backend: Any) -> bool:
    return getattr(backend.apply_chord, "__func__", None) is Backend.apply_chord


def _count(count: Callable[..., Any], backend: Any, request: Any, state: str, result: Any, **options: Any) -> Any:
    work = _successors.current()
    assert work
    work.has_served_chord = True

    if state != states.FAILURE:  # a failure is listed itself, and its rerun comes here
        _list_if_unstored(backend, request, work.origin["task"])

    # A polled chord also fails for the body of an inner chord, which has no marker.
    marker = _marker(request.group, request.id)
    may_be_counted = state != states.SUCCESS or is_rerun() or work.request["parent_id"]
    if may_be_counted and (_state_of(backend, marker) == _MARKED or _read_marker(backend, request.group)):
        if state == states.SUCCESS:
            backend.store_result(marker, None, _RERUN)
            _finish_if_ready(backend, request.group, request.chord)
        return None

    if state == states.SUCCESS:
        return count(backend, request, state, result, **options)

    backend.store_result(marker, work.origin, _ENDING)  # the last count starts the run that reads it
    counted = count(backend, request, state, result, **options)
    backend.store_result(marker, work.origin, _MARKED)
    return counted


def _list_if_unstored(backend: Any, request: Any, task: str) -> None:
    """These backends wait for ever for a member without a stored result. Others need none, or fail the chord."""
    is_counting = any(kind.__module__ == _COUNTING_BACKEND for kind in type(backend).__mro__)
    if not (request.group and (is_counting or _is_polled(backend))):
        return

    body = backend.app.signature(request.chord)
    with _listing(body):
        if _state_of(backend, request.id) not in states.READY_STATES:
            _record(backend, request.group, body, lost=_IGNORED % (task, request.id))


@contextmanager
def _listing(body: Any) -> Iterator[None]:
    """The running task must end as it would on Celery."""
    try:
        yield
    except Exception:
        _logger.exception("Belfry could not list the failure of the chord with the body %s", body.id)


def _fail(fail: Callable[..., Any], backend: Any, callback: Any, exc: Any = None) -> Any:
    """Celery's own code comes first, since it tells the callers."""
    body = with_id(callback)
    has_body_run = _state_of(backend, body.id) == states.SUCCESS  # then a member was rerun later
    try:
        return fail(backend, body, exc)
    finally:
        with _listing(callback):
            group_id, members = _members_of_caller(backend)
            if group_id and not has_body_run:
                _record(backend, group_id, callback, members)


def with_id(body: Any) -> Any:
    """Celery 5.2 gives a chain no id. It would raise in place of storing the failure, and so fail the running task."""
    return body if body.id else body.clone().set(task_id=body.clone().freeze().id)


def is_late_poll(backend: Any, request: Record) -> bool:
    """Whether this is a rerun of the task that has polled a failed chord. It would send the body a second time."""
    if request["task"] != _successors.UNLOCK or not is_rerun():
        return False

    listed = _read_marker(backend, request["args"][0], "", "listed")
    return bool(listed and listed["can_finish"])


def _members_of_caller(backend: Any) -> tuple[str | None, list[Any] | None]:
    """Returns the id of the header of the chord that fails, and its results as tuples. Celery passes on neither."""
    request = None
    for frame in islice(stack(inspect.currentframe()), 3, 3 + _CALLERS_MAX):
        variables = locals_of(frame)
        for header in variables.values():
            if isinstance(header, GroupResult):
                return header.id, [member.as_tuple() for member in header.results]

        if frame.f_code.co_name == "on_chord_part_return":
            request = variables["request"]
            break

    if request is None:  # the abort of celery.chord_unlock, whose own run is listed
        return None, None
    if not hasattr(backend, "_chord_zset"):
        return request.group, None

    key = backend.get_key_for_group(request.group, ".j")  # Redis keeps a plain header only as its results
    entries = backend.client.zrange(key, 0, -1) if backend._chord_zset else backend.client.lrange(key, 0, -1)
    ids = [backend.decode(entry)[1] for entry in entries]
    if len(set(ids)) < len(ids):  # a member that has failed on 0.6.0 was counted again, in place of another
        return request.group, None
    return request.group, [((task_id, None), None) for task_id in ids]


def _record(backend: Any, group_id: str, body: Any, members: list[Any] | None = None, lost: str = _UNKNOWN) -> None:
    """Creates the run that stands for the body, once. Without members, it fails with the reason `lost`."""
    listed = _marker(group_id, "", "listed")
    if _state_of(backend, listed) == _MARKED:
        return

    work = _successors.current()
    inherited = work and work.ended_by(body)
    failure = new_item_id()
    handed: Record | None = {**inherited, "decides": True, "succeeds": False} if inherited else None

    properties: Record = {_successors.WORK: handed} if handed else {}
    if backend.expires:
        lifetime = backend.expires if isinstance(backend.expires, timedelta) else timedelta(seconds=backend.expires)
        properties[_EXPIRE] = (datetime.now(timezone.utc) + lifetime).isoformat(timespec="seconds")

    own: Record = {"run": failure, "until": "", "decides": True, "succeeds": False}
    chord = {"group": group_id, "body": dict(body), "members": members, "finish": new_item_id(), "work": handed or own}
    if members is None:
        chord["lost"] = lost

    serializer = _stand_in.serializer_of(backend.app, body)
    fields = {"id": failure, "key": group_id + "/chord", "request_id": listed}
    try:
        _stand_in.create(backend.app, {"chord": chord}, serializer, properties, group_id, **fields)
    except BelfryError as error:
        if error.code != "conflict":  # another member has just used the request id
            raise
    backend.store_result(listed, {"can_finish": members is not None}, _MARKED)


def handle_failed(app: Any, chord: Record) -> Record:
    """Runs in the task that stands for the body. It completes only with a successor, since the body decides."""
    backend = app.backend
    unfinished = _unfinished(app, chord)

    marker = {name: chord[name] for name in ("members", "finish", "work")}
    backend.store_result(_marker(chord["group"]), {**marker, "unfinished": list(unfinished)}, _MARKED)

    # A member may be rerun before the others end. Redis then fails the chord for its first result.
    reruns = (_was_rerun(backend, chord["group"], task_id) for task_id in _ids(app, chord))
    may_finish = is_rerun() or unfinished or any(reruns)
    finish = _ready_to_finish(backend, chord["group"]) if may_finish else None
    if not finish:
        raise _failure(app, chord, unfinished)

    finish["work"] = {**finish["work"], "succeeds": True}
    if not _create_finish(app, chord["group"], chord["body"], finish):
        raise ChordError(_SENT % (_name_of(chord["body"]), chord["finish"]))
    return {"sent_by": chord["finish"]}


def handle_finished(app: Any, chord: Record) -> str:
    """Sends the body, and returns its task id."""
    unfinished = _unfinished(app, chord)
    if unfinished:
        raise _failure(app, chord, unfinished)

    results = [_value_of(result_from_tuple(member, app)) for member in chord["members"]]
    body = app.signature(chord["body"])
    if isinstance(body, group):  # Celery has revoked its tasks
        _revoke.forget_markers(app.backend, [task.id for task in body.tasks])

    sent = body.delay(results)
    app.backend.store_result(_marker(chord["group"]), None, _RERUN)
    return str(sent.id)


def _finish_if_ready(backend: Any, group_id: str, body: Any) -> None:
    marker = _ready_to_finish(backend, group_id)
    if marker:
        _create_finish(backend.app, group_id, body, marker)


def _ready_to_finish(backend: Any, group_id: str) -> Record | None:
    """Returns the marker of a failed chord once all members have succeeded.

    The caller has stored its own result. So the last of several reruns sees all results, and others may too."""
    marker = _read_marker(backend, group_id)
    if not marker:
        return None

    numbers = random.sample(marker["unfinished"], len(marker["unfinished"]))  # so that most reruns read only a few
    results = (result_from_tuple(marker["members"][number], backend.app) for number in numbers)
    return marker if all(result.successful() for result in results) else None


def _create_finish(app: Any, group_id: str, body: Any, marker: Record) -> bool:
    """Returns False if another run has created the item that sends the body."""
    chord = {"group": group_id, "body": dict(body), "members": marker["members"]}
    properties = {_successors.WORK: marker["work"]}
    serializer = _stand_in.serializer_of(app, body)

    try:
        _stand_in.create(app, {"finished": chord}, serializer, properties, group_id, id=marker["finish"])
    except BelfryError as error:
        if error.code != "already_exists":
            raise
        return False
    return True


def _unfinished(app: Any, chord: Record) -> dict[int, Any]:
    """Returns the first task without a success in each member that has one, by the position of that member."""
    if chord["members"] is None:
        raise ChordResultsLost(_LOST % (_name_of(chord["body"]), chord.get("lost", _UNKNOWN)))

    found = {}
    for number, member in enumerate(chord["members"]):
        first = next((task for task in _tasks_of(result_from_tuple(member, app)) if not task.successful()), None)
        if first is not None:
            found[number] = first
    return found


def _failure(app: Any, chord: Record, unfinished: dict[int, Any]) -> ChordError:
    body = _name_of(chord["body"])
    if not unfinished:
        return ChordError("the body %s has not run, although all members have succeeded: rerun this run" % body)

    lost = next((task for task in unfinished.values() if task.state == states.PENDING), None)
    if lost is not None:
        return ChordResultsLost(_LOST % (body, _NO_RESULT % lost.id))

    for task in unfinished.values():
        origin = task.state == states.REVOKED and _read_marker(app.backend, chord["group"], task.id)
        if origin and not origin["run"]:
            return ChordResultsLost(_LOST % (body, _UNSTARTED % (origin["task"], task.id)))

    example = next(iter(unfinished.values())).id
    origin = _read_marker(app.backend, chord["group"], example)
    if origin:
        example = "%(task)s with `belfry run retry %(run)s`" % origin
    return ChordError(_WAITS % (body, len(unfinished), len(chord["members"]), example))


def _name_of(body: Record) -> str:
    """The body may be a chain or a group."""
    tasks = body["kwargs"].get("tasks") if body.get("subtask_type") else None
    return _name_of(tasks[0]) if tasks else str(body["task"])


def _tasks_of(result: Any) -> list[Any]:
    if isinstance(result, GroupResult):
        return [task for member in result.results for task in _tasks_of(member)]
    return [result]


def _value_of(result: Any) -> Any:
    return [_value_of(member) for member in result.results] if isinstance(result, GroupResult) else result.result


def _ids(app: Any, chord: Record) -> list[str]:
    return [task.id for member in chord["members"] for task in _tasks_of(result_from_tuple(member, app))]


def _was_rerun(backend: Any, group_id: str, task_id: str) -> bool:
    return _state_of(backend, _marker(group_id, task_id)) == _RERUN


def _marker(*ids: str) -> str:
    """A database has room for one id."""
    return "chord-" + hashlib.sha256(repr(ids).encode()).hexdigest()[:32]


def _read_marker(backend: Any, *ids: str) -> Record | None:
    marker: Record | None = backend.get_task_meta(_marker(*ids), cache=False)["result"]
    return marker


def _state_of(backend: Any, task_id: str) -> str:
    return str(backend.get_task_meta(task_id, cache=False)["status"])
