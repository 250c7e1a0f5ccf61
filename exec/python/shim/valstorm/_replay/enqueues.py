"""Remembers what the code enqueues between two steps. A replay that enqueues the same there gets the first answer.

The journal gets them with the next step or wait, so a run without steps enqueues again in each retry.
"""

from __future__ import annotations

import json
import threading
from binascii import b2a_base64
from collections import Counter
from contextvars import ContextVar
from functools import partial
from hashlib import sha256
from typing import Any, Callable

from valstorm import _batch, _files, _host
from valstorm._confidential import without_values
from valstorm._file_error import FileError
from valstorm._hooks import in_hook
from valstorm._json import compact
from valstorm._replay import choices
from valstorm._replay.attempt import Attempt
from valstorm._replay.failures import Message
from valstorm._replay.jobs import MAIN, Job
from valstorm._replay.steps import Steps

# Topics of choices.
ANSWERS = "enqueued"  # by the key of each enqueue
FILES = "enqueued files"  # the size and the hash of each file with further answers, by its id
FULL = "enqueued too many"  # the journal is missing some answers

WAITING_MAX = 100_000  # answers in memory; a run without steps never stores them
FILE_BYTES_MIN = 300  # a smaller file would save no room
FILE_NAME = "belfry-enqueued.json"

_SHARE_BEFORE_FILES = 0.4  # of the room for choices
_SHARE_MAX = 0.8  # races and patches need the rest

FORGOTTEN = (
    "the run has enqueued more outside of steps than it can remember, so this replay might enqueue a task twice: "
    "enqueue inside steps"
)

_enqueuing: ContextVar[Enqueues | None] = ContextVar("valstorm.enqueuing", default=None)  # within an Enqueue


class Enqueues:
    """Those of one attempt. Any thread may call it."""

    def __init__(self, journal: list[Message]) -> None:
        topics = choices.topics_of(journal)
        self.is_full = FULL in topics
        self.stored: Message = topics.get(ANSWERS, {})
        for id, (size, digest) in topics.get(FILES, {}).items():
            self._read({"belfry_file": id, "size": size, "sha256": digest})

        self._lock = threading.Lock()
        self._equal: Counter[str] = Counter()  # how often the code has enqueued the same at one place
        self._waiting: Message = {}

    def is_overrun(self) -> bool:
        return len(self._waiting) > WAITING_MAX

    def next_key(self, place: str, content: bytes) -> str:
        content = without_values(content.decode("latin-1")).encode("latin-1")  # it may be a pickle
        digest = b2a_base64(sha256(place.encode() + b" " + content).digest()[:9], newline=False).decode()
        with self._lock:
            self._equal[digest] += 1
            number = self._equal[digest]
        return digest if number == 1 else "%s %d" % (digest, number)

    def add(self, key: str, answer: Any) -> None:
        with self._lock:
            self._waiting[key] = answer

    def note_choices(self, attempt: Attempt, job: Job) -> tuple[str, ...]:
        """Call it before the choices of a job's next step are stored. Returns the topics."""
        with self._lock:
            is_overrun = self.is_overrun()
            answers = self._waiting
            self._waiting = {}
        if not answers or FULL in attempt.choices.journaled:
            return ()

        topics = {ANSWERS: answers}
        if len(compact(answers)) >= FILE_BYTES_MIN and not attempt.choices.has_room(topics, _SHARE_BEFORE_FILES):
            topics = _in_file(answers)
        if is_overrun or not attempt.choices.has_room(topics, _SHARE_MAX):
            topics = {FULL: {}}

        for topic, fields in topics.items():
            attempt.choices.note(job, topic, fields)
        return tuple(topics)

    def _read(self, reference: Message) -> None:
        try:
            with _files.open(reference) as file:
                self.stored.update(json.load(file))
        except FileError:  # it has expired before a rerun
            self.is_full = True


class Enqueue:
    """Encloses one enqueue of the code. Within it, further ones count as its parts, as the tasks of a group do.

        with Enqueue(lambda: body) as enqueue:
            if enqueue.first is None:
                enqueue.remember(send(body))

    `content` returns what makes two enqueues the same, or None if it cannot tell. Without an earlier attempt, only
    `remember` calls it, so a group can send the members of a generator as they come.
    """

    def __init__(self, content: Callable[[], bytes | None]) -> None:
        self.first: Any = None  # the answer that an earlier attempt has got
        self._content = content
        self._enqueues = _enqueues_of_caller()
        self._place = _place() if self._enqueues else ""
        self._key = ""

    def __enter__(self) -> Enqueue:
        enqueues = self._enqueues
        if enqueues and (enqueues.stored or enqueues.is_full):
            self._key = self._next_key(enqueues)
            self.first = enqueues.stored.get(self._key)
            if self.first is None and enqueues.is_full:
                _refuse_in_replay()

        self._token = _enqueuing.set(enqueues or _enqueuing.get())
        return self

    def __exit__(self, *_: object) -> None:
        _enqueuing.reset(self._token)

    def remember(self, answer: Any) -> None:
        """Call it after the send. `answer` is JSON. Within a batch, it counts only once the item is stored."""
        enqueues = self._enqueues
        if enqueues is None or enqueues.is_overrun():
            return

        key = self._key or self._next_key(enqueues)
        if key and not _batch.defer(partial(enqueues.add, key, answer)):
            enqueues.add(key, answer)

    def _next_key(self, enqueues: Enqueues) -> str:
        content = self._content()
        return "" if content is None else enqueues.next_key(self._place, content)


def _enqueues_of_caller() -> Enqueues | None:
    """None unless a replay would run the caller's code again."""
    steps = _host.current.steps
    if not isinstance(steps, Steps) or in_hook.get() or not steps.is_replayed():
        return None

    spec = steps.worker.spec
    enqueues: Enqueues = spec.get("enqueues") or spec.setdefault("enqueues", Enqueues(spec.get("steps", ())))
    return None if enqueues is _enqueuing.get() else enqueues


def _place() -> str:
    """Names the caller's last step. It begins no Attempt, since that would number the threads of a replay otherwise."""
    attempt = _host.current.steps.begun_attempt()
    return attempt.jobs.current().after if attempt else MAIN


def _refuse_in_replay() -> None:
    """After the last stored step, no earlier attempt has continued, so an enqueue is new."""
    steps = _host.current.steps
    attempt = steps.replayed_attempt()
    if attempt and attempt.stored:
        steps.give_up(attempt, FORGOTTEN)


def _in_file(answers: Message) -> choices.Topics:
    try:
        file = _files.attach(FILE_NAME, compact(answers).encode())
    except FileError:
        return {FULL: {}}
    return {FILES: {file["belfry_file"]: [file["size"], file["sha256"]]}}
