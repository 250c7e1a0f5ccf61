"""Replays the steps of a real run against the code of a test, and stops where the run is."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from valstorm._json import compact, decode
from valstorm._replay import choices, completion
from valstorm._replay.pause import Pause, Pauses
from valstorm._replay.steps import Steps
from valstorm._replay.storage import HANDED_BACK
from valstorm._replay.work import Work
from valstorm._steps import StepFailed
from valstorm._times import parse_time
from valstorm.models import User
from valstorm.testing._code import Code
from valstorm.testing._leader import Leader, Message
from valstorm.testing._played import Played, PlayFailed, Step
from valstorm.testing._worker import Worker

_CELERY_RETRY = "Celery retry "  # as in valstorm/celery/_retries.py, whose import needs Celery
_CONTEXT = ("source", "function_version", "first_scheduled_for", "time_zone", "work_id", "started_by")


def worker_for(
    code: Code, run: Mapping[str, Any], user: User | str, results: Mapping[str, Any], was: Mapping[str, str]
) -> Worker:
    _check(run)
    user = user if isinstance(user, User) else User(id=run["running_user"]["id"])
    leader = _Leader(run, user.id, results, was)
    return _Worker(code, run.get("data") or {}, user, run.get("key"), leader)


def _check(run: Mapping[str, Any]) -> None:
    if not isinstance(run, Mapping) or not {"id", "scheduled_for", "running_user"} <= run.keys():
        raise TypeError("run must be a dict as Client().run.get returns it, not %.100r" % (run,))
    if {"data", "steps"} & set(run.get("hidden", ())):
        raise ValueError("your role or token hides the steps of %s: get the run as a user who sees them" % run["id"])
    if run.get("has_steps") and not run.get("steps"):
        raise ValueError("the record of %s is without its steps, as in a list: get it with run.get" % run["id"])


class _Leader(Leader):
    def __init__(self, run: Mapping[str, Any], user: str, results: Mapping[str, Any], was: Mapping[str, str]) -> None:
        super().__init__(parse_time(run["scheduled_for"]), user, [], results, 1)
        self.run = run["id"]
        self.attempt = run.get("attempt", 0) + 1
        self.handles = run.get("handles")
        self._context = {field: run[field] for field in _CONTEXT if field in run}
        self._context["changes"] = {"steps": {**{old: new for new, old in was.items()}, **was}}

        for step in run.get("steps", ()):
            self._add(step)
        for number, entry in enumerate(run.get("choices", ()), 1):
            self.store_choices({"name": choices.PREFIX + str(number), "thread": True}, compact(entry))

    def spec(self) -> Message:
        return {**super().spec(), **self._context}

    def _add(self, shown: Mapping[str, Any]) -> None:
        """A wait in progress counts as stored: the run has passed all that comes before it."""
        name = shown["name"]
        step = {**shown, "finished": shown.get("finished_date") or shown["started_date"]}
        if step.pop("fan_out", None):
            if name not in self.results:
                advice = 'give their list with results={"%s": […]}' % name
                raise PlayFailed("%s has a fan-out whose results are too large for run.get: %s" % (self.run, advice))
            step["result"] = self.results[name]

        self.stored.append(compact(step))
        if step["status"] != "Waiting":
            error = StepFailed(name, step["error"]["type"], step["error"]["message"]) if "error" in step else None
            self.played.steps[name] = Step(step["kind"], step.get("result"), error, parse_time(step["finished"]))


class _Steps(Steps):
    def _turn(self, work: Work, pause: Pause) -> Pauses:
        """The code after the last step is new to the run, and may have effects outside of steps."""
        yield from super()._turn(work, pause)

        attempt = work.attempt
        last = max(turn for name, turn in attempt.turns.items() if not name.startswith("\t"))
        if attempt.turns[work.name] == last:
            self._end(attempt, dict(HANDED_BACK))


class _Worker(Worker):
    steps_class = _Steps

    def play(self) -> Played:
        __tracebackhide__ = True
        leader = self.leader
        if all(decode(step)["name"].startswith((choices.PREFIX, _CELERY_RETRY)) for step in leader.stored):
            return leader.played

        completion.install()
        error = self._replay().get("error")
        if self.fatal:
            raise self.fatal

        if error and "is" in error:
            raise PlayFailed("%s: the code raises %r before the last step" % (leader.run, error["is"])) from error["is"]
        if error:
            raise PlayFailed("%s: %s: %s" % (leader.run, error["type"], error["message"]))
        return leader.played

    def question(self, **message: Any) -> Message:
        return {"stopping": True} if "begin" in message else super().question(**message)
