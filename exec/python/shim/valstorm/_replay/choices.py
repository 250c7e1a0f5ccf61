"""What timing has decided, such as the winner of a race. The journal stores it in entries between the steps."""

from __future__ import annotations

import threading
import time
from typing import Any, Callable, Iterable

from valstorm._json import compact
from valstorm._replay.jobs import Job, Jobs, key_of
from valstorm._replay.order import Patience

Topics = dict[str, dict[str, Any]]

PREFIX = "choices\t"  # begins the names of the entries; the name of a step has no tab
ENTRIES_MAX = 1000  # the node has the same limits
BYTES_MAX = 64 << 10
SPARE_BYTES = 1 << 10
POLLS_MIN = 3  # a future that is asked about this often is being polled


class Choices:
    """Each topic has fields. A later entry adds fields to a topic, or replaces them."""

    def __init__(self, entries: Iterable[dict[str, Any]], jobs: Jobs) -> None:
        self.stored: Topics = {}  # by earlier attempts
        self.journaled: Topics = {}  # by this attempt too
        self.patience = Patience()
        self._jobs = jobs
        self._number = 0  # of the last entry
        self._bytes = 0

        self._lock = threading.Lock()  # held while an entry is stored, so that no dependent step passes it
        self._new: Topics = {}
        self._askers: set[Job] = set()  # of the new choices, with the jobs that have started them
        self._jobs_before = 0  # how many had started before the first new choice
        self._lost: set[str] = set()  # topics that had no room; their later fields alone would mislead

        for entry in entries:
            self._number = int(entry["name"][len(PREFIX):])
            self._bytes += len(entry["name"]) + len(compact(entry.get("result")))
            _merge(self.stored, entry.get("result") or {})
        _merge(self.journaled, self.stored)

    def note(self, asker: Job, topic: str, fields: dict[str, Any]) -> None:
        with self._lock:
            if not self._new:
                self._jobs_before = self._jobs.started

            self._new.setdefault(topic, {}).update(fields)
            self._askers.update(asker.lineage())

    def replace(self, asker: Job, topic: str, fields: dict[str, Any]) -> None:
        """Notes fields in place of the new ones of a topic. Fields that the journal has already take no room."""
        with self._lock:
            self._new.pop(topic, None)

        if not fields.items() <= self.journaled.get(topic, {}).items():
            self.note(asker, topic, fields)

    def has_room(self, topics: Topics, share: float = 1) -> bool:
        """Whether one more entry can store these topics beside the counts of tries, within a share of all room."""
        fits = self._bytes + len(compact(topics)) + SPARE_BYTES <= share * BYTES_MAX
        return fits and self._number < share * ENTRIES_MAX and self._lost.isdisjoint(topics)

    def is_half_empty(self) -> bool:
        return self._bytes < BYTES_MAX // 2 and self._number < ENTRIES_MAX // 2

    def store_before(self, job: Job, store: Callable[[str, Topics], bool], only: tuple[str, ...]) -> bool:
        """Stores the new choices if the next step of a job may depend on them. Returns False if some had no room."""
        with self._lock:
            if only:  # at the end of an attempt: no step depends on the others
                self._new = {topic: fields for topic, fields in self._new.items() if topic in only}
            if not self._new or job not in self._askers and job.number <= self._jobs_before:
                return True

            lost = len(self._lost)
            name = PREFIX + str(self._number + 1)
            entry = self._take_new(len(name) + len("{}"))
            if entry and store(name, entry):
                self._number += 1
                _merge(self.journaled, entry)
            else:
                self._lost.update(entry)
            return len(self._lost) == lost

    def _take_new(self, overhead: int) -> Topics:
        entry = {}
        self._bytes += overhead
        for topic, fields in self._new.items():
            size = len(compact({topic: fields}))
            if topic in self._lost or self._bytes + size > BYTES_MAX or self._number == ENTRIES_MAX:
                self._lost.add(topic)
            else:
                entry[topic] = fields
                self._bytes += size

        self._new = {}
        self._askers = set()
        return entry


def topics_of(journal: Iterable[dict[str, Any]]) -> Topics:
    topics: Topics = {}
    for entry in journal:
        if entry["name"].startswith(PREFIX):
            _merge(topics, entry.get("result") or {})
    return topics


def _merge(topics: Topics, later: Topics) -> None:
    for topic, fields in later.items():
        topics.setdefault(topic, {}).update(fields)


class Questions:
    """The questions about futures that a job asks between two of its steps, numbered from 1.

    Their topic has the number of the question that first reported each future, so polling needs no room."""

    def __init__(self, choices: Choices, asker: Job) -> None:
        self._choices = choices
        self._asker = asker
        self._topic = key_of("questions", asker.position)
        self.expiry_topic = key_of("expiry", asker.position)  # of the last question that has timed out
        self.number = 0

        self.reported = dict(choices.stored.get(self._topic, {}))  # by the keys of jobs
        self._stored = self.reported.pop("asked", 0)
        self.gave_up = self.reported.pop("gave up", False)  # a step followed a question that had reported nothing

        self._answers: dict[int, list[str]] = {}  # that the replay has yet to give, in order
        for key in sorted(self.reported, key=self.reported.__getitem__):
            self._answers.setdefault(self.reported[key], []).append(key)

        self._polls = 0  # of the future that the next answer reports
        self._polling_since = 0.0
        self._last_was_empty = False

    def upcoming(self) -> list[str]:
        """The next stored answer that reports a future."""
        return next(iter(self._answers.values()), [])

    def ask(self, blocks: bool, about_upcoming: bool) -> list[str] | None:
        """Returns the keys of the futures that the stored answer adds, or None if no answer is stored."""
        self.number += 1
        if self._answers and (blocks or about_upcoming and self._polled_too_long()):
            self.number = next(iter(self._answers))

        if self.number in self._answers:
            self._polls = 0
            return self._answers.pop(self.number)
        return [] if self.number <= self._stored and not blocks else None

    def note(self, jobs: list[Job]) -> None:
        self._last_was_empty = not jobs
        reported = {job.key: self.number for job in jobs}
        self._choices.note(self._asker, self._topic, {"asked": max(self.number, self._stored), **reported})

    def revocation(self) -> Topics:
        """The choices after which a replay has no stored answer to the present question."""
        return {self._topic: {"asked": self.number - 1, "gave up": False}}

    def close(self) -> None:
        """A loop that ends by the clock may ask more often in a replay, and must get the same last answer."""
        if self._last_was_empty:
            self._choices.note(self._asker, self._topic, {"gave up": True})

    def _polled_too_long(self) -> bool:
        """Code that sleeps between its polls would make each replay as slow as the step that it has waited for."""
        self._polls += 1
        self._polling_since = self._polling_since or time.monotonic()
        return self._polls >= POLLS_MIN and self._choices.patience.is_over(self._polling_since)
