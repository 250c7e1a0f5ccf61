"""What one attempt knows of the journal, and of its own steps."""

from __future__ import annotations

import threading
from contextvars import ContextVar
from functools import cached_property
from typing import Any, Protocol

from valstorm._replay import choices
from valstorm._replay.expiries import REVOKED, Expiries
from valstorm._replay.failures import CANCELED, Failures, Message
from valstorm._replay.jobs import Job, Jobs, key_of
from valstorm._replay.order import Order
from valstorm._replay.patches import Patches, Place
from valstorm._replay.uses import Use

# 0.5.0 stored a timeout as a step. Its name has the number of the next main step, and counts the futures that waits
# with a timeout have asked for since the last one.
OLD_TIMEOUT = "timeout of futures "
WARNINGS_MAX = 3  # of one attempt; each step of a loop may have the same cause
NAMES_MAX = 5  # of steps in one warning

TIMEOUT_KEPT = (
    "the next attempt keeps the timeout after which the code has continued, and so does a rerun with keep_steps: "
    "to try that work again, raise the TimeoutError that the code has caught, or another exception from it"
)
TIMEOUT_REVOKED = (
    "a retry tries the timed-out work again, and does not undo or repeat %s: "
    "after a compensation such as a refund, raise valstorm.Fail instead"
)

within: ContextVar[Any] = ContextVar("within", default=None)  # the Work of the step within which code runs


class Worker(Protocol):
    """What Steps needs of the caller of execute."""

    spec: Message  # of the attempt: a RunSpec of exec/wire
    stop: type[BaseException] | None  # the exception for a run that was told to end
    errors: list[BaseException]  # those of `failure`
    calling: bool  # a signal may raise that exception now

    def check_steps(self) -> None:
        """Raises unless the caller may use steps now."""

    def is_in_run(self) -> bool:
        """Whether the caller works for the present attempt."""

    def question(self, **message: Any) -> Message:
        """Says that a step begins, or stores it. Returns the answer."""

    def failure(self, error: Any, final: bool) -> Message:
        """Returns the outcome of an attempt that ends with an exception."""

    def unmute(self) -> None:
        """The stored steps are passed, so output counts again."""

    def warn(self, text: str) -> None:
        """Adds a warning to the run's output."""

    def leave(self, ending: Any) -> None:
        """The attempt is over, and no step is in progress. If this returns, the code gets Leave."""


class Attempt:
    """The steps of one attempt. Steps.lock guards it."""

    def __init__(self, worker: Worker, main: threading.Thread) -> None:
        self._worker = worker
        self.spec = spec = worker.spec
        journal = spec.get("steps", ())
        self.stored: dict[str, Message] = {}  # not yet handed out, in their order
        self.optional: dict[str, Message] = {}  # likewise, but a replay may pass them by: see expiries and matching
        self.canceled: set[str] = set()  # the names of stored steps that the code has canceled
        self.names: dict[str, int] = {}  # see next_name
        self.rounds: dict[Any, Any] = {}  # the last Round at each site
        self.now: str = spec["scheduled_for"]
        self.warnings: list[str] = []  # they wait while it is muted

        self.working: set[Any] = set()
        self.uncommitted: Any = None  # the step that has returned, and is stored after the code's commit
        self.ending: Message | None = None
        self.is_concluded = False  # only the hooks are left

        self.order = Order(main)
        self.turns: dict[str, int] = {}  # by the name of a step, or the topic of an expired timeout
        self.latest = ""  # the name of the step that had the last turn
        self.storing = threading.Lock()  # so that `order` gets the steps as the journal does

        self.jobs = Jobs(main)
        self.choices = choices.Choices([s for s in journal if s["name"].startswith(choices.PREFIX)], self.jobs)
        self.failures = Failures(spec.get("step_tries", 1), self.choices, self.jobs.main)
        self.expiries = Expiries(self.choices, self.jobs.main)
        self.questions: dict[Job, choices.Questions] = {}  # of each job, since its last step
        self._steps = [step for step in journal if not step["name"].startswith(choices.PREFIX)]
        self._expired = 0  # timeouts in the whole run

        # For code that has changed:
        self.patches = Patches(self.choices, self.spec.get("app_digest", ""))
        self.renames: dict[str, str] = {}  # the name that the journal has for a function
        self.positions: dict[str, int] = {}  # numbers the finished steps of the main thread, from 0
        self.finished = 0  # steps in the journal
        self.main_turn = 0  # of the last step that the main thread has got

        # For waits whose choices are not stored:
        self.old_timeouts: dict[str, float] = {}  # by name: the turn before each
        self.main_steps = 0  # that the code has come to
        self.timed_waits = 0  # since the last of these

        self._muted = bool(self._steps)
        self._read(self._steps)
        self.count = len(self.stored) + len(self.optional) + len(self.canceled)  # with the steps of this attempt

    @cached_property
    def journaled(self) -> set[str]:
        """The keys of the stored steps, and of no step. Only a run with stored timeouts needs them."""
        return {key_of("step", name) for name in ["", *(step["name"] for step in self._steps)]}

    def next_stored(self) -> Message | None:
        """The step of the main thread that comes next. Callers hold Steps.lock, since threads take their steps."""
        for step in self.stored.values():
            if not step.get("thread"):
                return step
        return None

    def end_of_journal(self) -> Place:
        return Place(len(self.positions), self.finished)

    def note_finished(self, step: Message) -> None:
        self.finished += 1
        if not step.get("thread"):
            self.positions[step["name"]] = len(self.positions)

    def count_step(self, main: bool, is_known: bool) -> None:
        """The code has come to a step. `is_known` says that the journal has it."""
        self.count += not is_known
        if main:
            self.main_steps += 1
            self.timed_waits = 0
            self.failures.note_main_step()
        else:
            self.order.parallel = True

        if not (is_known and self.stored):
            self.unmute()

    def outer(self) -> Any:
        """The step in progress within which the caller runs."""
        work = within.get()
        return work if work in self.working else None

    def come_to(self, step: str) -> list[Job]:
        """Returns the jobs to which a step of the caller belongs. A step within a step has none."""
        if self.outer():
            return []

        job = self.jobs.current()
        if questions := self.questions.pop(job, None):
            questions.close()
        return self.jobs.come_to(job, step)

    def next_name(self, name: str) -> tuple[str, int]:
        """The name that a step gets in this run, and its number. `names` has the last number of each name, so a replay
        of a long loop does not try all numbers at each step."""
        free, number = name, self.names.get(name, 1)
        while free in self.names:
            number += 1
            free = "%s#%d" % (name, number)
        return free, number

    def take_name(self, name: str, main: bool) -> str:
        if name in self.names and not main:
            advice = "in threads and tasks, give each step a name of its own"
            raise ValueError('there is a step "%s" already: %s' % (name, advice))

        free, number = self.next_name(name)
        self.names[free] = 1
        self.names[name] = number
        return free

    def has_step(self, name: str) -> bool:
        """Whether the journal has a step to which the code has yet to come."""
        name = self.expiries.journal_name(name)
        return name in self.stored or name in self.optional or name in self.canceled

    def reconcile(self, name: str, kind: str, use: Use) -> bool:
        """Compares a step with the one that had its name after a revoked timeout. If that one belongs to the timeout's
        handler, this frees the name. Returns False if neither skipping nor running the step is safe."""
        step = self.optional.get(self.expiries.journal_name(name))
        if not step:
            return True

        uses = self.expiries.optional
        earlier = uses.get(key_of("step", step["name"]), Use())
        if not earlier.handler:
            return earlier.call in ("", use.call)

        is_same = (earlier.call, earlier.site) == (use.call, use.site) and kind not in ("sleep", "wait_for")
        if is_same or earlier.handler == use.handler:
            return True

        others = (uses.get(key_of("step", other), Use()) for other in self.optional)
        if any(other.call == use.call and not other.handler for other in others):  # it had another number
            return False

        self.expiries.rename(self.jobs.current(), name)
        return True

    def note_exception(self, error: BaseException, outcome: Message) -> None:
        """Call it if execute has raised. It adds the count of tries to the outcome if it revokes a timeout."""
        self.failures.note_exception(error)
        if outcome["final"]:
            return

        expiries = self.expiries.behind(error)
        if not expiries:
            if self.expiries.has_stored():
                self.warn(TIMEOUT_KEPT)
            return

        finished = self.expiries.revoke(expiries, self.canceled)
        if finished:
            self.warn(TIMEOUT_REVOKED % ", ".join('"%s"' % name for name in finished[:NAMES_MAX]))
        if not outcome["snooze"]:
            self.failures.count_try(expiries[0]["topic"], outcome)

    def warn(self, text: str) -> None:
        if len(self.warnings) < WARNINGS_MAX and text not in self.warnings:
            self.warnings.append(text)
            if not self._muted:
                self._worker.warn(text)

    def unmute(self) -> None:
        if self._muted:
            self._worker.unmute()
            self._muted = False
            for text in self.warnings:
                self._worker.warn(text)

    def expiry(self) -> Message:
        """The choice of a timeout that expires now. In a replay, the steps that end later wait for it."""
        self._expired += 1
        return {"expired": self._expired, "after": key_of("step", self.latest)}

    def stored_timeout(self, topic: str) -> Message:
        """The choice of a timeout. It is void if it is revoked, or if a rerun has not kept its steps."""
        choice = self.choices.stored.get(topic, {})
        is_valid = all(choice[field] in self.journaled for field in choice.keys() & {"last", "after"})
        return choice if is_valid and choice.get("expired") != REVOKED else {}

    def _read(self, steps: list[Message]) -> None:
        """Gives each step its turn, and each expired timeout one after the step that it has followed."""
        timeouts: dict[str, list[str]] = {}
        for topic, choice in sorted(self.choices.stored.items(), key=lambda pair: pair[1].get("expired", 0)):
            if choice.get("expired") and self.stored_timeout(topic):
                timeouts.setdefault(choice["after"], []).append(topic)
                self._expired = choice["expired"]

        for step in [{"name": ""}, *steps]:
            name = step["name"]
            key = key_of("step", name) if timeouts or self.expiries.optional else ""  # only these have keys
            if name.startswith(OLD_TIMEOUT) and step.get("thread"):
                self.old_timeouts[name] = self.order.stored
            elif step.get("error", {}).get("type") == CANCELED["type"]:
                self.canceled.add(name)
            elif name:
                place = self.optional if key in self.expiries.optional else self.stored
                place[name] = step
                self.note_finished(step)
                self._add_turn(name, key, main=not step.get("thread"))

            for topic in timeouts.get(key, ()):
                self._add_turn("\t" + topic, topic, main=False)

    def _add_turn(self, name: str, key: str, main: bool) -> None:
        self.order.stored = self.order.add(main)
        self.turns[name] = self.order.stored
        if key in self.expiries.optional:  # no later turn waits for it
            self.order.returned(self.order.stored)
