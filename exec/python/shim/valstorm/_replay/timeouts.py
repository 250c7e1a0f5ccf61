"""Stores whether a timeout of asyncio has expired. In a replay it expires at the same place among the steps."""

from __future__ import annotations

import asyncio
from contextvars import ContextVar
from typing import Any

from valstorm._replay.attempt import Attempt
from valstorm._replay.expiries import Expiry, carrying
from valstorm._replay.jobs import key_of
from valstorm._replay.order import REACTION_ROUNDS
from valstorm._replay.pause import Pause

_around: ContextVar[tuple[Timeout, ...]] = ContextVar("timeouts", default=())


async def before_step(attempt: Attempt, name: str) -> None:
    """Tells the timeouts around a task that it comes to a step."""
    name, _ = attempt.next_name(name)
    for depth, timeout in enumerate(() if attempt.outer() else _around.get()):
        await timeout.meet(name, depth, is_new=not attempt.has_step(name))


class Timeout:
    """Works as asyncio.Timeout does. Its topic follows from its first step, since any task may come to that."""

    def __init__(self, attempt: Attempt, when: float | None) -> None:
        self._attempt = attempt
        self._when = when
        self._loop = asyncio.get_running_loop()
        self._timer: asyncio.TimerHandle | asyncio.Task[None] | None = None
        self._expiry: Expiry | None = None
        self._ended = asyncio.Event()  # it has expired, or the code has left it

        self._asker = attempt.jobs.current()
        self._topic = ""
        self._stored: dict[str, Any] = {}  # its choice
        self._last = ""  # the name of the last step within it

    def when(self) -> float | None:
        return self._when

    def expired(self) -> bool:
        return self._expiry is not None

    def reschedule(self, when: float | None) -> None:
        self._when = when
        self._set_timer()

    async def __aenter__(self) -> Timeout:
        self._task: Any = asyncio.current_task()
        self._cancels = self._task.cancelling() if hasattr(self._task, "cancelling") else 0
        self._outer = _around.get()
        _around.set((*self._outer, self))

        self._follow(self._asker.next_key("timeout"))
        return self

    async def __aexit__(self, _: object, error: BaseException | None, __: object) -> None:
        _around.set(self._outer)
        try:
            if error is None:
                await self._expire_as_stored()
        except asyncio.CancelledError as cancel:
            error = cancel

        self._ended.set()
        self._set_timer()

        if self._expiry:
            cancels = self._task.uncancel() if hasattr(self._task, "uncancel") else 0
            if cancels <= self._cancels and isinstance(error, asyncio.CancelledError):
                message = self._last and 'step "%s" has not ended in time' % self._last
                raise carrying(asyncio.TimeoutError(message), self._expiry) from error
        elif self._last and (error is None or isinstance(error, Exception)):
            self._note({"expired": 0})  # without steps, a replay needs the real timeout

    async def meet(self, step: str, depth: int, is_new: bool) -> None:
        if is_new:  # an earlier attempt may have ended here
            await self._expire_as_stored()
        if self._ended.is_set():
            return

        is_first = not self._last
        self._last = step
        if is_first:
            self._follow(key_of("timeout", step, depth))
        elif self._stored:
            self._set_timer()

        if is_new and self._stored.get("expired") == 0:  # that was for the steps before an inner timeout was revoked
            self._stored = {}
            self._set_timer()

    def _follow(self, topic: str) -> None:
        self._topic = topic
        self._stored = self._attempt.stored_timeout(topic)
        self._set_timer()

    def _set_timer(self, now: bool = False) -> None:
        if self._timer:
            self._timer.cancel()
        self._timer = None

        if self._ended.is_set():
            return
        if not self._stored and self._when is not None:
            self._timer = self._loop.call_at(self._when, self._expire)
        elif self._stored.get("expired") and (now or self._stored["last"] == key_of("step", self._last)):
            self._timer = asyncio.Task(self._expire_in_turn())

    async def _expire_as_stored(self) -> None:
        if self._ended.is_set() or not self._stored.get("expired"):
            return

        if self._timer is None:
            self._set_timer(now=True)
        await self._ended.wait()
        for _ in range(REACTION_ROUNDS):  # until the cancellation has reached the tasks within
            await asyncio.sleep(0)

    async def _expire_in_turn(self) -> None:
        pause = Pause(self._loop)
        await pause.suspend(self._attempt.order.turn(self._attempt.turns["\t" + self._topic], pause))
        self._timer = None
        self._expire()

    def _expire(self) -> None:
        self._expiry = self._attempt.expiries.note_expiry(self._asker, self._topic)
        self._ended.set()
        self._task.cancel()
        self._note(self._attempt.expiry())

    def _note(self, fields: dict[str, Any]) -> None:
        if not self._stored:
            fields["last"] = key_of("step", self._last)
            self._attempt.choices.note(self._asker, self._topic, fields)
