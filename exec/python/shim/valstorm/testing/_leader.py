"""Stands in for the leader: stores steps and items, ends waits, and decides on retries. Its clock jumps."""

from __future__ import annotations

import asyncio
import uuid
from collections.abc import Mapping
from copy import deepcopy
from datetime import datetime, timedelta, timezone
from typing import Any

from valstorm._confidential import without_names
from valstorm._attempt import reported
from valstorm._json import compact, decode, encode
from valstorm._schedule import AFTER_MAX, _duration
from valstorm._steps import CallsFailed
from valstorm._times import parse_duration, parse_time
from valstorm._trace import span_context
from valstorm.testing._doubt import is_doubtful
from valstorm.testing._played import Item, Played, PlayFailed, Send, Step

Message = dict[str, Any]

BACKOFF, BACKOFF_MAX = 10, 600  # seconds; the defaults of a function's `retry`
SNOOZES_MAX = 1000  # in a row; a node then counts them as failures
REFUSALS = {"at": "invalid_time", "after": "invalid"}  # a node's error codes


class StepCanceled(asyncio.CancelledError):
    """The error of a step that the code has canceled."""


class Leader:
    def __init__(
        self, start: datetime, user: str, signals: list[Send], results: Mapping[str, Any], max_attempts: int,
        started_by: str | None = None,
    ) -> None:
        start = datetime.fromisoformat(start.isoformat())  # also of a date
        start = start.astimezone(timezone.utc) if start.tzinfo else start.replace(tzinfo=timezone.utc)
        self.start = self.now = start.replace(microsecond=start.microsecond // 1000 * 1000)
        self.user, self.results, self.max_attempts = user, results, max_attempts
        self.played = Played(signals_left=sorted(signals, key=self._arrival))
        self.run = "run_" + uuid.uuid4().hex[:26].upper()
        self.work_id = str(uuid.uuid4())
        self.attempt = 1
        self.started_by = started_by or user
        self.trace = span_context()
        self.failures: dict[str, int] = {}  # by step; "" counts those outside of steps since the last step
        self.handles: Message | None = None  # the failure, for the run of a failure handler
        self.has_doubt = False  # see DoubtfulError and DoubtfulStepError in projection/job.go
        self.has_doubtful_step = False
        self.snoozes = 0
        self.stored: list[str] = []  # as JSON, since the code may change what a step has returned
        self.items: dict[tuple[str, str], Message] = {}  # the answers, by step or request id, and name

    def spec(self) -> Message:
        """What the leader says of the next attempt: a part of the RunSpec of exec/wire."""
        left = self.max_attempts - 1 - max(self.failures.values(), default=0)
        return {
            "run": self.run, "work_id": self.work_id, "attempt": self.attempt, "max_attempts": self.attempt + left,
            "step_tries": self.max_attempts, "started_by": self.started_by, "trace": self.trace,
            "scheduled_for": _text(self.start), "source": {"kind": "call", "id": "fun_" + self.run[4:]},
            "function": "fun_" + self.run[4:], "function_version": 1, "failure": self.handles,
            "link": "https://belfry.example/runs/" + self.run,
            "steps": decode("[%s]" % ",".join(self.stored)),
        }

    def store(self, step: Message, result: Any = None, error: BaseException | None = None) -> Message:
        """Stores a step, given by name and kind. Returns it without its result."""
        step = {**step, "finished": _text(self.now), **({} if error is None else {"error": _described(error)})}
        if step["kind"] == "call_each":  # each result has the limit for itself
            text = "[%s]" % ",".join(encode(one).decode() for one in result)
        else:
            text = encode(result).decode()

        self.stored.append('%s,"result":%s}' % (compact(step)[:-1], text))
        self.played.steps[step["name"]] = Step(step["kind"], decode(text), error, self.now)
        self.snoozes = 0
        for name in (step["name"], ""):
            self.failures.pop(name, None)

        if error is None and not step.get("thread"):
            self.has_doubt = False
        elif error is not None and step["kind"] == "step":
            self.has_doubtful_step |= self.has_doubt or is_doubtful(error)
        return step

    def store_failure(self, step: Message) -> Message:
        """Stores a step with its `error`: an exception, or that of a step that the code has canceled."""
        error = step["error"].get("is") or StepCanceled(step["error"]["message"])
        return self.store(step, None, error)

    def store_choices(self, entry: Message, choices: str) -> Message:
        self.stored.append('%s,"result":%s}' % (compact(entry)[:-1], choices))
        return entry

    def schedule(self, item: Message, data: Message | None) -> Message:
        scope: str = item.get("request_id", "") or item.get("step", "")
        identity = scope, item["name"]
        if identity not in self.items:
            try:
                at = _moment(item["at"], item.get("time_zone")) if "at" in item else self.now + _length(item["after"])
            except PlayFailed as error:
                field = "at" if "at" in item else "after"
                return {"error": {"code": REFUSALS[field], "message": str(error), "field": field}}

            function = item["function"]["id"] if isinstance(item["function"], dict) else item["function"]
            self.played.scheduled.append(Item(function, item["name"], at, without_names(data), item["key"] or None))
            self.items[identity] = {"id": self.new_item(function, item, data), "run_date_time": _text(at)}
        return self.items[identity]

    def new_item(self, function: str, item: Message, data: Message | None) -> str:
        """Returns the id of an item that the run has just scheduled."""
        return "sci_%026d" % len(self.played.scheduled)

    def failed(self, ending: Message) -> bool:
        """Decides on an attempt that has failed or snoozed. Returns whether the run goes on."""
        self.attempt += 1
        delay, steps = ending["retry_after_ms"] / 1000, ending.get("steps")
        if ending["snooze"]:
            self.snoozes += 1
            if self.snoozes > SNOOZES_MAX:
                raise PlayFailed("the run has snoozed %d times in a row: let your mock succeed" % SNOOZES_MAX)
            self._advance(self.now + timedelta(seconds=delay or BACKOFF))
            return True

        self.has_doubt |= is_doubtful(ending["error"].get("is"))
        again = 0
        for step in steps or [{"name": ""}]:
            tries = self.failures[step["name"]] = self.failures.get(step["name"], 0) + 1
            if tries < self.max_attempts and not ending["final"]:
                again = max(again, tries)
            elif steps:
                self.store({"name": step["name"], "kind": "step", "thread": step["thread"]}, None, step["error"]["is"])
            else:
                return False
        if again:
            self._advance(self.now + timedelta(seconds=delay or min(BACKOFF * 2 ** (again - 1), BACKOFF_MAX)))
        return True

    def wait(self, wait: Message) -> None:
        """Ends a wait, and stores it as a step."""
        self.attempt += 1
        step, until = {"name": wait["name"], "kind": wait["kind"]}, None
        step.update((field, wait[field]) for field in ("fingerprint", "checksums") if field in wait)
        if "at" in wait or "after" in wait:
            until = max(self.now, _moment(wait["at"])) if "at" in wait else self.now + _length(wait["after"])
        if "function" in wait:
            self._call(step, wait["function"], [without_names(call["data"] or {}) for call in wait["calls"]])
        elif wait["kind"] == "wait_for":
            self.store(step, self._signal(wait.get("approval", wait), until))
        elif until:
            self.played.sleeps.append(until - self.now)
            self._advance(until)
            self.store(step)

    def _signal(self, awaited: Message, until: datetime | None) -> Message | None:
        by = awaited.get("by")
        for signal in self.played.signals_left:
            user, time = signal.user or (by[0] if by and self.user not in by else self.user), self._arrival(signal)
            if signal.name in awaited["signals"] and (not by or user in by) and (until is None or time <= until):
                self.played.signals_left.remove(signal)
                self._advance(time)
                return {"name": signal.name, "data": signal.data, "user": user, "time": _text(time)}
        if until is None:
            names = " or ".join(awaited["signals"]) + (" from " + " or ".join(by) if by else "")
            raise PlayFailed("the run would wait forever for the signal %s: give it in signals=[…]" % names)
        self._advance(until)
        return None

    def _call(self, step: Message, function: str, each: list[Message]) -> None:
        if each and function not in self.results:
            raise PlayFailed('the run calls %s: give its result with results={"%s": …}' % (function, function))
        results: list[Any] = []
        errors: dict[int, BaseException] = {}
        for index, data in enumerate(each):
            self.played.calls.append((function, deepcopy(data)))
            given = self.results[function]
            try:
                given = given(**data) if callable(given) else given
            except AssertionError:  # of the test
                raise
            except Exception as error:
                given = error
            if isinstance(given, BaseException):
                errors[index], given = given, None
            results.append(given)
        if step["kind"] == "call":
            self.store(step, results[0], errors.get(0))
        elif not errors:
            self.store(step, results)
        else:
            step["failures"] = [{"index": index, **_described(error)} for index, error in errors.items()]
            message = "%d of %d calls failed, " % (len(errors), len(each))
            message += "first that at index %(index)d: %(type)s: %(message)s" % step["failures"][0]
            self.store(step, results, CallsFailed(results, [], step["name"], message))

    def _arrival(self, signal: Send) -> datetime:
        return self.start + _length(_duration(signal.after))

    def _advance(self, time: datetime) -> None:
        self.now = max(self.now, time)
        self.played.elapsed = self.now - self.start


def _described(raised: BaseException) -> Message:
    error = reported(raised)
    message = error.message if isinstance(error, CallsFailed) else str(error)
    return {"type": type(error).__name__, "message": message[:1000].encode(errors="backslashreplace").decode()}


def _length(text: str) -> timedelta:
    try:
        milliseconds = parse_duration(text)
    except ValueError as error:
        raise PlayFailed(str(error)) from None

    if milliseconds > 1000 * AFTER_MAX:
        raise PlayFailed("%.100r is too long: give at most 100 years" % text)
    return timedelta(milliseconds=milliseconds)


def _moment(text: str, zone: str | None = None) -> datetime:
    try:
        return parse_time(text, zone)
    except ValueError as error:
        raise PlayFailed(str(error)) from None


def _text(time: datetime) -> str:
    return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")
