"""Gives threads, tasks and futures keys that are the same in each replay, so that a stored choice can name them."""

from __future__ import annotations

import asyncio
import threading
from itertools import count
from typing import Any, Iterator
from weakref import WeakKeyDictionary

KEY_PRIME = (1 << 47) - 115
MAIN = "main"  # the name of the first job


def key_of(*parts: object) -> str:
    """A short checksum. Its first character is that of the first part."""
    text = " ".join(map(str, parts))
    return "%s%x" % (text[0], int.from_bytes(text.encode(errors="replace"), "big") % KEY_PRIME)


def is_of_step(key: str) -> bool:
    return key.startswith("s")


class Job:
    """The code of a thread, a task or a future. The steps of the jobs that it starts count as its own."""

    def __init__(self, parent: Job | None, name: str, number: int) -> None:
        self.parent = parent
        self.depth: int = parent.depth + 1 if parent else 0
        self.number = number  # in the order of their start
        self.origin = parent.next_key("job " + name) if parent else name  # says where it was started
        self.key = self.origin  # that of its first step, once it has one: code may start jobs in any order

        self.step: str | None = None  # the last one that the job itself has come to
        self._started_after: str = parent.after if parent else name
        self.counts: dict[str, Iterator[int]] = {}

        self.last = 0  # the number of its last stored step
        self.new_steps: set[object] = set()  # in progress; they will follow all that are stored
        self.is_over = False  # it has failed, and only waits for the steps of its tasks
        self.reported_to: set[Job] = set()  # these know that it is done

    @property
    def position(self) -> str:
        """The key of `step`, or else `origin`. Most steps never need their key."""
        return self.origin if self.step is None else key_of("position", self.step)

    @property
    def after(self) -> str:
        """The key of `step`, or else of the last step before the job's start."""
        return self._started_after if self.step is None else self.position

    def lineage(self) -> list[Job]:
        """This job, and those that have started it."""
        jobs = [self]
        while parent := jobs[-1].parent:
            jobs.append(parent)
        return jobs

    def next_key(self, kind: str) -> str:
        """Numbers things of one kind since the last step. A replay that counts differently recovers there."""
        return key_of(kind, self.position, next(self.counts.setdefault(kind, count())))


class Jobs:
    """The jobs of one attempt."""

    def __init__(self, main: threading.Thread) -> None:
        self.main = Job(None, MAIN, 0)
        self.started = 0
        self.by_step: dict[str, Job] = {}  # by the key that a step gives to each job of its lineage
        self.in_pools: dict[int, Job] = {}  # by the thread that does it
        self.owners: WeakKeyDictionary[Any, Job] = WeakKeyDictionary({main: self.main})  # threads, tasks and futures

    def start(self, name: str, parent: Job | None = None) -> Job:
        self.started += 1
        return Job(parent or self.current(), name, self.started)

    def of(self, owner: Any, parent: Job | None = None) -> Job:
        """An owner whose start was not seen, such as the future of a process, gets its job now."""
        return self.owners.get(owner) or self.owners.setdefault(owner, self.start(type(owner).__name__, parent))

    def current(self) -> Job:
        thread = self.in_pools.get(threading.get_ident()) or self.of(threading.current_thread(), self.main)
        task = asyncio.current_task() if asyncio._get_running_loop() else None
        return self.of(task, thread) if task else thread

    def come_to(self, current: Job, step: str) -> list[Job]:
        """Notes that a job has come to a step, and returns its lineage."""
        current.step = step
        current.counts = {}

        lineage = current.lineage()
        for job in lineage:
            if job.parent:
                key = key_of("step", step, job.depth)
                self.by_step[key] = job
                job.key = job.key if is_of_step(job.key) else key
        return lineage
