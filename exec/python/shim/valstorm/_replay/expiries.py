"""Revokes a stored timeout with which the code has failed its attempt. A retry would else only fail again."""

from __future__ import annotations

import sys
from itertools import count
from opcode import opmap
from typing import Any, Iterator, TypedDict

from valstorm._replay.choices import Choices, Topics
from valstorm._replay.jobs import Job, key_of
from valstorm._replay.uses import NO_USE, Use, name_of, site_of
from valstorm._retry import Snooze

# Topics of choices, by the keys of steps.
RENAMED = "renamed"  # the number of the try that a step's name now means
OPTIONAL = "optional"  # the Use of a step that has followed a revoked timeout

REVOKED = -1  # in place of the number of an expiry

_ATTRIBUTE = "_valstorm_expiry"


class Expiry(TypedDict):
    """A timeout that has expired. Its exception carries it, so it has only plain values, which pickle can store."""

    topic: str
    time: int
    revocation: Topics  # replaces its choices


class Expiries:
    """The timeouts that have expired in one attempt, for real or as stored, and the steps that have followed them."""

    def __init__(self, choices: Choices, main: Job) -> None:
        self.amended: tuple[str, ...] = ()  # the topics that a revocation has changed
        self.optional = {key: Use(*use) for key, use in choices.stored.get(OPTIONAL, {}).items()}
        self.clock = count()

        self._choices = choices
        self._main = main
        self._tries = dict(choices.stored.get(RENAMED, {}))

        self._latest: dict[Job, int] = {}  # when a timeout of each job has last expired
        self._timeouts: dict[str, int] = {}  # when each has expired, by its topic
        self._returned: dict[str, tuple[int, int, Use]] = {}  # when each step has returned, and when it began
        self._canceled: dict[str, int] = {}  # when each step was canceled, or the timeout around it has expired

    def journal_name(self, name: str) -> str:
        """Names are unique in the journal, so each further try of a stored step needs its own."""
        number = self._tries and self._tries.get(key_of("step", name))
        return "%s (try %d)" % (name, number) if number else name

    def rename(self, job: Job, name: str) -> None:
        """Frees a name for a new step of a job."""
        key = key_of("step", name)
        self._tries[key] = self._tries.get(key, 1) + 1
        self._choices.note(job, RENAMED, {key: self._tries[key]})

    def use_of(self, kind: str, name: str, function: Any, given: dict[str, Any], fingerprint: int) -> Use:
        """Describes the step to which the caller has come. A run without expired timeouts pays nothing for it."""
        if not self._timeouts and not self.optional:
            return NO_USE

        handler = next((expiry["topic"] for expiry in self._causes(sys.exc_info()[1])), "")
        site = site_of(function, given) if handler or self.optional else ""
        return Use(key_of(kind, name, name_of(function), fingerprint), handler, site)

    def note_expiry(self, job: Job, topic: str, others: Topics | None = None) -> Expiry:
        time = next(self.clock)
        self._latest[job] = time
        self._timeouts[topic] = time
        return Expiry(topic=topic, time=time, revocation={topic: {"expired": REVOKED}, **(others or {})})

    def note_cancellation(self, name: str, jobs: list[Job], began: int) -> None:
        expired = max((self._latest.get(job, 0) for job in jobs), default=0)
        self._canceled[name] = expired if expired > began else next(self.clock)

    def note_return(self, name: str, began: int, use: Use) -> None:
        self._returned[name] = (next(self.clock), began, use)

    def has_stored(self) -> bool:
        return not self._choices.journaled.keys().isdisjoint(list(self._timeouts))

    def behind(self, error: BaseException) -> list[Expiry]:
        """The stored timeouts that have caused an exception, oldest first."""
        stored = [expiry for expiry in self._causes(error) if expiry["topic"] in self._choices.journaled]
        return sorted(stored, key=lambda expiry: expiry["time"])

    def revoke(self, expiries: list[Expiry], canceled: set[str]) -> list[str]:
        """`canceled` names the steps that the journal has as canceled. Returns the steps that become optional."""
        since = expiries[0]["time"]
        topics: Topics = {}
        for expiry in reversed(expiries):  # of two questions in one topic, the earlier counts
            topics.update(expiry["revocation"])

        kept = {time: topic for topic, time in self._timeouts.copy().items() if time > since and topic not in topics}
        freed = (name for name, time in self._canceled.copy().items() if time >= since and time not in kept)
        keys = [key_of("step", name) for name in freed if self.journal_name(name) in canceled]
        topics[RENAMED] = {key: self._tries.get(key, 1) + 1 for key in keys}

        returned = self._returned.copy().items()
        steps = {name: use if began > since else Use() for name, (time, began, use) in returned if time > since}
        optional = {key_of("step", name): use for name, use in steps.items()}
        optional.update((topic, Use()) for topic in kept.values() if topic in self._choices.journaled)
        topics[OPTIONAL] = {key: list(use) for key, use in optional.items() if key not in self.optional}

        if not self._choices.has_room(topics):  # with a part of them, steps would get each other's results
            return []

        for topic, fields in topics.items():
            self._choices.replace(self._main, topic, fields)

        self.amended = tuple(topics)
        return list(steps)

    def _causes(self, error: BaseException | None) -> Iterator[Expiry]:
        """The timeouts for which the code has raised an exception. Any other exception in a handler may interrupt a
        fallback, which a retry must finish."""
        seen = set()
        left = [error]
        while left:
            cause = left.pop()
            if cause is None or id(cause) in seen:
                continue

            seen.add(id(cause))
            left.append(cause.__cause__)
            if _is_raised_by_handler(cause) and not isinstance(cause, Snooze):
                left.append(cause.__context__)
            if sys.version_info >= (3, 11) and isinstance(cause, BaseExceptionGroup):  # noqa: F821
                left.extend(cause.exceptions)

            if expiry := vars(cause).get(_ATTRIBUTE):
                yield expiry
                left.append(self._timeout_before(cause, expiry))

    def _timeout_before(self, error: BaseException, expiry: Expiry) -> BaseException | None:
        """The timeout in whose handler another one has expired, unless a step has finished between them."""
        handled = error.__context__
        if handled and handled is error.__cause__:  # the CancelledError of asyncio
            handled = handled.__context__

        earlier = getattr(handled, "__dict__", {}).get(_ATTRIBUTE)
        if not earlier or any(earlier["time"] < time < expiry["time"] for time, *_ in self._returned.copy().values()):
            return None
        return handled


def carrying(error: Exception, expiry: Expiry | None) -> Exception:
    """Returns the exception for a timeout, with what is needed to revoke that."""
    setattr(error, _ATTRIBUTE, expiry)
    return error


def _is_raised_by_handler(error: BaseException) -> bool:
    """Whether an exception comes from a raise statement in the function that has caught its context."""
    caught = getattr(error.__context__, "__traceback__", None)
    trace = error.__traceback__
    while caught and trace:
        frame = trace.tb_frame
        if frame is caught.tb_frame and frame.f_code.co_code[trace.tb_lasti] == opmap["RAISE_VARARGS"]:
            return True
        trace = trace.tb_next
    return False
