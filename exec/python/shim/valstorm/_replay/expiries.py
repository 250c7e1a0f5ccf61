"""Revokes a stored timeout with which the code has failed its attempt. A retry would else only fail again."""

from __future__ import annotations

import sys
from itertools import count
from typing import Iterator, NamedTuple, TypedDict

from valstorm._replay.choices import Choices, Topics
from valstorm._replay.failures import is_raised_by_code
from valstorm._replay.jobs import Job, key_of

# Topics of choices, by the keys of steps.
RENAMED = "renamed"  # the number of the try that a step's name now means
OPTIONAL = "optional"  # has followed a revoked timeout; true if that was in a handler of an exception

REVOKED = -1  # in place of the number of an expiry

_ATTRIBUTE = "_valstorm_expiry"


class Expiry(TypedDict):
    """A timeout that has expired. Its exception carries it, so it has only plain values, which pickle can store."""

    topic: str
    time: int
    revocation: Topics  # replaces its choices
    canceled: list[str]  # the names of the steps that it has canceled


class Turn(NamedTuple):
    time: int
    in_handler: bool


class Expiries:
    """The timeouts that have expired in one attempt, for real or as stored, and the steps that have followed them."""

    def __init__(self, choices: Choices, main: Job) -> None:
        self.amended: tuple[str, ...] = ()  # the topics that a revocation has changed
        self._choices = choices
        self._main = main
        self._tries = dict(choices.stored.get(RENAMED, {}))
        self._optional = choices.stored.get(OPTIONAL, {})

        self._clock = count()
        self._latest: dict[Job, Expiry] = {}
        self._timeouts: dict[str, int] = {}  # when each has expired, by its topic
        self._steps: dict[str, Turn] = {}  # that have returned

    def journal_name(self, name: str) -> str:
        """Names are unique in the journal, so each further try of a stored step needs its own."""
        number = self._tries and self._tries.get(key_of("step", name))
        return "%s (try %d)" % (name, number) if number else name

    def rename(self, job: Job, name: str) -> None:
        """Frees a name for a new step of a job."""
        key = key_of("step", name)
        self._tries[key] = self._tries.get(key, 1) + 1
        self._choices.note(job, RENAMED, {key: self._tries[key]})

    def is_optional(self, key: str) -> bool:
        """Whether a replay may pass a step or a timeout by."""
        return key in self._optional

    def is_outside_its_handler(self, name: str) -> bool:
        """Whether an optional step has run in an except or a finally block, and the caller is in neither."""
        return bool(self._optional.get(key_of("step", name))) and not in_handler()

    def note_expiry(self, job: Job, topic: str, others: Topics | None = None) -> Expiry:
        void = {topic: {"expired": REVOKED}}
        expiry = Expiry(topic=topic, time=next(self._clock), revocation={**void, **(others or {})}, canceled=[])
        self._latest[job] = expiry
        self._timeouts[topic] = expiry["time"]
        return expiry

    def note_cancellation(self, jobs: list[Job], name: str) -> None:
        expiries = [self._latest[job] for job in jobs if job in self._latest]
        if expiries:
            max(expiries, key=lambda expiry: expiry["time"])["canceled"].append(name)

    def note_return(self, name: str, in_handler: bool) -> None:
        if self._timeouts:
            self._steps[name] = Turn(next(self._clock), in_handler)

    def has_stored(self) -> bool:
        return not self._choices.journaled.keys().isdisjoint(list(self._timeouts))

    def behind(self, error: BaseException) -> list[Expiry]:
        """The stored timeouts that have caused an exception, oldest first."""
        found = [getattr(cause, _ATTRIBUTE) for cause in _causes(error) if _ATTRIBUTE in vars(cause)]
        stored = [expiry for expiry in found if expiry["topic"] in self._choices.journaled]
        return sorted(stored, key=lambda expiry: expiry["time"])

    def revoke(self, expiries: list[Expiry], canceled: set[str]) -> list[str]:
        """`canceled` names the steps that the journal has as canceled. Returns the steps that become optional."""
        topics: Topics = {}
        for expiry in reversed(expiries):  # of two questions in one topic, the earlier counts
            topics.update(expiry["revocation"])
            for name in expiry["canceled"]:
                if self.journal_name(name) in canceled:
                    self.rename(self._main, name)

        since = expiries[0]["time"]
        steps = {name: turn for name, turn in self._steps.copy().items() if turn.time > since}
        topics[OPTIONAL] = {key_of("step", name): turn.in_handler for name, turn in steps.items()}
        for topic, time in self._timeouts.copy().items():
            if time > since and topic in self._choices.journaled and topic not in topics:
                topics[OPTIONAL][topic] = False

        for topic, fields in topics.items():
            self._choices.replace(self._main, topic, fields)

        self.amended = (RENAMED, *topics)
        return list(steps)


def carrying(error: Exception, expiry: Expiry) -> Exception:
    """Returns the exception for a timeout, with what is needed to revoke that."""
    setattr(error, _ATTRIBUTE, expiry)
    return error


def in_handler() -> bool:
    return sys.exc_info()[1] is not None


def _causes(error: BaseException) -> Iterator[BaseException]:
    """An exception, and those for which the code has raised it. An accident in a handler is no such decision: the
    handler may have begun a fallback, which a retry must finish."""
    seen = set()
    left: list[BaseException | None] = [error]
    while left:
        cause = left.pop()
        if cause is None or id(cause) in seen:
            continue

        seen.add(id(cause))
        yield cause

        left.append(cause.__cause__)
        if _ATTRIBUTE in vars(cause) or is_raised_by_code(cause):
            left.append(cause.__context__)
        if _ATTRIBUTE in vars(cause) and cause.__cause__:  # its CancelledError stands before the handled exception
            left.append(cause.__cause__.__context__)
        if sys.version_info >= (3, 11) and isinstance(cause, BaseExceptionGroup):  # noqa: F821
            left.extend(cause.exceptions)
