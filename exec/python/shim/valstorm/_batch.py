"""Stores the items of a block with few requests. Each request waits for the disk once.

A request stores the first entries, up to one that Belfry refuses. That entry then goes alone, as it would outside of a
block, and so raises the same error. All entries go alone if a node or a token does not take such requests.
"""

from __future__ import annotations

import os
import threading
from collections import deque
from collections.abc import Hashable, Iterator
from contextlib import contextmanager, suppress
from contextvars import Context, ContextVar, copy_context
from typing import Any, Callable

import valstorm._host as _host
from valstorm._run import run

Record = dict[str, Any]

ENTRIES_MAX = 500  # of a request; the node takes 1,000
BYTES_MAX = 900_000  # of a request; the node takes 1 MiB
LINGER = 0.1  # seconds for which an entry waits for others. The code may be waiting for its task meanwhile

# Asynchronous tasks and sync_to_async inherit it, and threads do not.
_current: ContextVar[Batch | None] = ContextVar("valstorm.batch", default=None)


class Entry:
    """A call that stores one item. Any thread may send it."""

    def __init__(self, route: Hashable, size: int) -> None:
        self.route = route  # neighbors with equal routes share a request
        self.size = size  # of its JSON, in bytes
        self.result: Record | None = None  # once it is stored
        self.context = context_without_batch()  # of the call, with its trace and its step

    def send_many(self, entries: list[Any]) -> list[Record] | None:
        """Returns the results of the first entries, which are stored, or None if the route takes only single ones."""
        raise NotImplementedError

    def send_alone(self) -> Record:
        raise NotImplementedError

    def drop(self) -> None:
        """Tells the entry that the batch has failed without it."""


class Batch:
    """What `batch` returns. `stored` counts the items that Belfry has confirmed, which are those of the first calls."""

    def __init__(self) -> None:
        self.stored = 0

        self._scope: object = None
        self._is_closed = False
        self._error: BaseException | None = None  # it stays, since calls that have returned were dropped with it
        self._single_routes: set[Hashable] = set()
        self._sending = threading.RLock()  # keeps the order; a signal handler may interrupt its holder

        self._lock = threading.RLock()  # guards the following fields
        self._waiting: list[Entry] = []
        self._bytes = 0
        self._timers: list[threading.Timer] = []
        self._added = 0
        self._deferred: deque[tuple[int, Callable[[], object]]] = deque()  # each with the entries that it waits for

    def __enter__(self) -> Batch:
        flush()
        return self._open()

    def __exit__(self, *_: object) -> None:
        _current.reset(self._token)
        self._close()

    async def __aenter__(self) -> Batch:
        await aflush()
        return self._open()

    async def __aexit__(self, *_: object) -> None:
        _current.reset(self._token)
        await _in_thread(self._close)

    def _open(self) -> Batch:
        if self._scope:
            raise RuntimeError("this batch was used before: call valstorm.batch() for each block")

        self._scope = _scope()
        self._pid = os.getpid()
        self._token = _current.set(self)
        return self

    def _close(self) -> None:
        """It sends also after an exception: a plain loop would have stored the calls before that."""
        if self._pid != os.getpid():  # the parent sends them
            return

        self._is_closed = True
        try:
            self._flush()
        finally:
            for timer in self._timers:  # a worker ends if its run leaves a thread
                timer.cancel()
                timer.join()

    def _add(self, entry: Entry) -> Callable[[], None] | None:
        """Returns what the caller must do before it continues, which may block."""
        with self._lock:
            if not self._waiting:
                self._start_timer()
            self._waiting.append(entry)
            self._added += 1
            self._bytes += entry.size
            is_full = len(self._waiting) >= ENTRIES_MAX or self._bytes >= BYTES_MAX

        if is_full or self._error or self._is_closed:  # another thread may have left the block just now
            return self._flush
        return self._call_deferred if self._is_deferred_due() else None

    def _start_timer(self) -> None:
        timer = threading.Timer(LINGER, copy_context().run, [self._send])
        timer.name = "valstorm.batch"
        timer.daemon = False  # a replay would take a caller that waits for a daemon for deadlocked

        with suppress(RuntimeError):  # without threads, the end of the block sends the entries
            timer.start()
            self._timers = [*filter(threading.Timer.is_alive, self._timers), timer]

    def _flush(self) -> None:
        self._send()
        self._call_deferred()
        if self._error:
            raise self._error

    def _is_deferred_due(self) -> bool:
        with self._lock:
            return bool(self._deferred) and self._deferred[0][0] <= self.stored

    def _call_deferred(self) -> None:
        """The timer leaves this to the block, since receivers may use the database connection of its thread."""
        due = []
        with self._lock:
            while self._is_deferred_due():
                due.append(self._deferred.popleft()[1])

        with outside_of_batch():
            for callback in due:
                callback()

    def _send(self) -> None:
        """Stores the waiting entries, or drops them and keeps the error."""
        with self._sending, outside_of_batch():
            entries: deque[Entry] = deque()
            try:
                self._move_waiting(entries)
                while entries and not self._error:
                    self._send_first(entries)
            except BaseException as error:  # also a timeout of the run, which the code might catch within the block
                self._error = self._error or error

            for entry in entries:
                entry.drop()

    def _move_waiting(self, entries: deque[Entry]) -> None:
        with self._lock:
            entries.extend(self._waiting)
            self._waiting = []
            self._bytes = 0
            for timer in self._timers:
                timer.cancel()

    def _send_first(self, entries: deque[Entry]) -> None:
        """Stores at least one entry, and removes the stored ones."""
        first = entries[0]
        part = [first] if first.route in self._single_routes else list(_first_request(entries))

        results = first.send_many(part) if len(part) > 1 else []
        if results is None:
            self._single_routes.add(first.route)
            return

        for result in results:
            self._note_stored(entries.popleft(), result)

        if len(results) < len(part):
            result = entries[0].context.run(entries[0].send_alone)
            self._note_stored(entries.popleft(), result)

    def _note_stored(self, entry: Entry, result: Record) -> None:
        entry.result = result
        self.stored += 1


def batch() -> Batch:
    """Within this `with` or `async with` block, Belfry stores many items with one request.

        with valstorm.batch():
            for user in users:
                send_mail.delay(user.id)

    It applies to Celery's tasks, typed tasks, Django's tasks, `valstorm.schedule`, and `enqueue` and `schedule` of a
    client. A call returns before its item is stored. When the block ends, all items are stored, in their order.

    After a refusal or an outage, no later item is stored. All further calls and the end of the block raise the error
    that the failed call would have raised. See `belfry docs batches.md`.
    """
    return Batch()


def current() -> Batch | None:
    """The batch that takes the caller's items."""
    found = _current.get()
    return found if found and not found._is_closed and found._scope == _scope() else None


def add(to: Batch, entry: Entry) -> None:
    work = to._add(entry)
    if work:
        work()


async def aadd(to: Batch, entry: Entry) -> None:
    work = to._add(entry)
    if work:
        await _in_thread(work)


def defer(callback: Callable[[], object]) -> bool:
    """Has the caller's batch call a function once its entries so far are stored. Returns False without a batch."""
    found = current()
    if found:
        with found._lock:
            found._deferred.append((found._added, callback))
    return found is not None


def result_of(of: Batch, entry: Entry) -> Record:
    """Waits until an entry is stored, or raises the error of its batch."""
    if entry.result is None:
        of._send()
    if entry.result is None:
        raise of._error or RuntimeError("the item is still being stored: read it after the block")
    return entry.result


def flush() -> None:
    """Stores what the caller's batch has taken so far. Call it before anything that may depend on those items."""
    found = current()
    if found:
        found._flush()


async def aflush() -> None:
    found = current()
    if found:
        await _in_thread(found._flush)


@contextmanager
def outside_of_batch() -> Iterator[None]:
    token = _current.set(None)
    try:
        yield
    finally:
        _current.reset(token)


def context_without_batch() -> Context:
    context = copy_context()
    context.run(_current.set, None)
    return context


def _scope() -> object:
    """A step must not end before its items are stored. So a block does not reach into steps, inline runs or forks."""
    steps = _host.current.steps
    return os.getpid(), run.id, steps.step_name() if steps else ""


def _first_request(entries: deque[Entry]) -> Iterator[Entry]:
    size = 0
    for count, entry in enumerate(entries):
        size += entry.size
        if count and (count == ENTRIES_MAX or size > BYTES_MAX or entry.route != entries[0].route):
            return
        yield entry


async def _in_thread(work: Callable[[], None]) -> None:
    """A replay numbers the jobs of pools by their function, so asyncio.to_thread would shift those of the code."""
    import asyncio

    await asyncio.get_running_loop().run_in_executor(None, _run_in, copy_context(), work)


def _run_in(context: Context, work: Callable[[], None]) -> None:
    context.run(work)
