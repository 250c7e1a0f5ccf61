"""One step, from the moment at which the code comes to it."""

from __future__ import annotations

import asyncio
import threading
from typing import Any, Callable, Protocol

from valstorm._replay.attempt import Attempt, within
from valstorm._replay.failures import Message
from valstorm._replay.uses import Use


class Owner(Protocol):
    """What a step needs of Steps."""

    def finish(self, work: Work, error: BaseException | None) -> bool: ...

    def idle(self, work: Work) -> None: ...


class Work:
    """A step that the code has come to. If it is not stored yet, "with" encloses its function, and stores `value`."""

    def __init__(self, steps: Owner, attempt: Attempt, name: str, main: bool, stored: Message | None, use: Use) -> None:
        self.steps = steps
        self.attempt = attempt
        self.first_name = name  # the same in each try
        self.name = attempt.expiries.journal_name(name)
        self.stored = stored or {}
        self.fields: Message = {"name": self.name, "thread": not main}

        self.use = use
        self.began = next(attempt.expiries.clock)
        self.thread = threading.get_ident()
        self.outer = within.get()
        self.ended: asyncio.Event | None = None  # of a step that is awaited
        self.value: Any = None
        self.jobs = attempt.come_to(name)

        # See transactions.py.
        self.is_refused = False  # it has tried to write inside a transaction of Django that encloses it
        self.writes: dict[int, Callable[[], Any]] = {}  # with SQLAlchemy; each gives its transaction until that ends
        self.transactions: set[Any] = set()  # those that it has left to the code's commit
        self.result = b""  # `value` as JSON

    def take_result(self, value: Any) -> None:
        """Its function has returned."""
        from valstorm._replay import transactions

        transactions.check_end(self)
        self.value = value

    def note_return(self) -> None:
        """The step has had its turn, and the code gets its result."""
        attempt = self.attempt
        attempt.latest = self.name
        attempt.expiries.note_return(self.name, self.began, self.use)

        if not self.fields["thread"]:
            attempt.main_turn = max(attempt.main_turn, attempt.turns[self.name])
        elif "error" in self.stored:
            attempt.failures.replayed.add(self.name)

    def __enter__(self) -> None:
        from valstorm._replay import transactions  # a run without steps does not need it

        transactions.follow()
        within.set(self)
        if not asyncio._get_running_loop():  # else the thread runs other tasks meanwhile
            self.attempt.order.in_step.add(threading.current_thread())

    def __exit__(self, _: object, error: BaseException | None, __: object) -> bool:
        within.set(self.outer)
        try:
            return self.steps.finish(self, error)
        finally:
            self.attempt.order.in_step.discard(threading.current_thread())
            self.steps.idle(self)


async def other_tasks(attempt: Attempt) -> None:
    """Returns when no task of this thread has a step in progress."""
    thread = threading.get_ident()
    while ends := [work.ended for work in attempt.working.copy() if work.ended and work.thread == thread]:
        await ends[0].wait()


def is_cancellation(error: BaseException | None) -> bool:
    """False if the step has only awaited something that was canceled. Before Python 3.11, a task cannot tell."""
    return isinstance(error, asyncio.CancelledError) and getattr(asyncio.current_task(), "cancelling", lambda: 1)() > 0
