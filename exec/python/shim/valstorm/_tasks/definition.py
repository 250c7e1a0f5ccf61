"""What @valstorm.task has declared about a function, and the registry of these definitions."""

from __future__ import annotations

import inspect
import json
import sys
from collections.abc import Mapping, Sequence
from datetime import timedelta
from functools import cached_property
from pathlib import Path
from typing import Any, Awaitable, Callable, Union

from valstorm._json import Unstorable
from valstorm import _confidential, _host, _retry_classes
from valstorm._attempt import mark_final
from valstorm._schedule import NAME_MAX
from valstorm._tasks.contract import Contract, InvalidResult
from valstorm._tasks.describe import describe_task, describe_types
from valstorm._tasks.schema import schema_of
from valstorm._tasks.shape import result_hash_of
from valstorm._tasks.source import digest, named_in
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request

Schedule = Union[str, Mapping[str, Any]]

_DURATIONS = ("timeout", "kill_after", "cpu_limit", "start_within")

# Fields of requests that belfry apply sets itself. The node checks all others.
_RESERVED = ("applied", "assume", "dry_run", "id", "request_id", "task")

# Only an application refuses two of one name, since tests define tasks again and again.
registered: list[Definition] = []


class Definition:
    def __init__(
        self, function: Callable[..., Any], name: str | None, schedule: Schedule | Sequence[Schedule] | None,
        rate: str | None, settings: Record,
    ) -> None:
        if not inspect.isfunction(function):
            raise TypeError('valstorm.task marks a function, not %.100r: give options such as name="…"' % (function,))

        self.function = function
        self.name = "%s.%s" % (_module_of(function), function.__qualname__) if name is None else name
        self.is_async = inspect.iscoroutinefunction(function)
        self.settings = _with_names(settings)
        self._rate = rate
        self._schedules: Sequence[Any] = [] if schedule is None else _as_list(schedule)
        self._check()

    def _check(self) -> None:
        if not isinstance(self.name, str) or not 0 < len(self.name) <= NAME_MAX:
            raise ValueError("the name of a task has 1 to %d characters, not %.300r" % (NAME_MAX, self.name))
        if inspect.isgeneratorfunction(self.function) or inspect.isasyncgenfunction(self.function):
            raise TypeError("%s yields, so its body would never run: return a list" % self.name)
        if _is_method(self.function):
            raise TypeError("%s is a method, and a task must be a function: move it out of the class" % self.name)
        if self.settings.get("runs_per_worker") and not self.is_async:
            raise TypeError("%s has runs_per_worker, which needs an event loop: write async def" % self.name)

        names = self.settings.get("confidential") or ()
        if not isinstance(names, (list, tuple)) or not all(isinstance(name, str) for name in names):
            raise TypeError('%s has confidential=%.100r: give a list of names, such as ["code"]' % (self.name, names))

        if not isinstance(self._rate, (str, type(None))):
            raise TypeError('%s has the rate %.100r: write it like "100/1m"' % (self.name, self._rate))
        for schedule in self._schedules:
            if not isinstance(schedule, (str, Mapping)):
                advice = 'write it like "0 7 * * *" or "@every 5m", or as a dict of the fields of a trigger'
                raise TypeError("%s has the schedule %.100r: %s" % (self.name, schedule, advice))

    @cached_property
    def contract(self) -> Contract:
        """It is made late, since annotations may name classes further down in the module."""
        return Contract(self.name, self.function)

    @cached_property
    def confidential(self) -> list[str]:
        """The arguments that the setting lists, and those whose types have a secret."""
        declared = self.settings.get("confidential") or ()
        self.contract.check_names(declared)
        return list(dict.fromkeys([*declared, *self.contract.secret_names]))

    def data_to_send(self, data: Record) -> Record:
        """Takes data from the contract, and tells the leader which of it is confidential."""
        return _confidential.with_names(data, self.confidential)

    def describe(self) -> Record:
        self.contract  # so that belfry apply refuses an annotation, and workers share the codecs

        settings = self._as_json(self.settings)
        if self.confidential:
            settings["confidential"] = self.confidential

        description = describe_task(self.name, self.function, settings)
        if "description" in settings:
            del description["description"]  # that of the docstring
        if results := self._result_hashes():  # not in types_hash, whose change lets wrong arguments wait
            description["hash"] = digest(" ".join([description["hash"], *results]))
        description["schema"] = schema_of(self.function)
        return {**description, "rate": self._rate or "", **describe_types(self.function)}

    def _result_hashes(self) -> list[str]:
        """Covers the results of this task and of those that it names, since its runs decode what these have stored."""
        named = (inspect.getattr_static(value, "_definition", None) for value in named_in(self.function))
        definitions = {self, *(other for other in named if type(other) is Definition)}
        return sorted(filter(None, (definition._result_hash for definition in definitions)))

    @cached_property
    def _result_hash(self) -> str:
        self.contract  # it explains a wrong annotation
        return result_hash_of(self.function)

    def triggers(self) -> list[Record]:
        """Of several schedules, each is named after its expression, so that removing one changes no other."""
        triggers = []
        for schedule in self._schedules:
            fields: Record = {"cron_schedule": schedule} if isinstance(schedule, str) else dict(schedule)
            try:
                fields["data"] = self.contract.data_of(fields.get("data", {}))
            except TypeError as error:
                raise TypeError('%s (in the "data" of its schedule)' % error) from None

            name = self.name if len(self._schedules) == 1 else "%s %s" % (self.name, fields.get("cron_schedule"))
            triggers.append(self._as_json({"name": name, **fields, "function": self.name}))
        return triggers

    def run(self, data: Record) -> Any:
        """Returns the form of the result or an Unstorable, or a coroutine that does."""
        args, kwargs = self.contract.call_of(data)
        return self.call(*args, **kwargs)

    def call(self, /, *args: Any, **kwargs: Any) -> Any:
        """Like `run`, with arguments in place of their forms."""
        value = self.function(*args, **kwargs)
        return self._awaited(value) if inspect.isawaitable(value) else self._form_of(value)

    def call_as_step(self, /, *args: Any, **kwargs: Any) -> Any:
        """Like `call`. The exceptions that this task never retries fail the step at once."""
        try:
            value = self.call(*args, **kwargs)
        except Exception as error:
            self._rule_out_retry(error)
            raise
        return self._awaited_step(value) if inspect.isawaitable(value) else value

    async def _awaited_step(self, value: Awaitable[Any]) -> Any:
        try:
            return await value
        except Exception as error:
            self._rule_out_retry(error)
            raise

    def _rule_out_retry(self, error: Exception) -> None:
        if reason := _retry_classes.why_not_retried(error, self.settings):
            _host.current.warn("not retried: %s of %s" % (reason, self.name))
            mark_final(error)

    async def _awaited(self, value: Awaitable[Any]) -> Any:
        return self._form_of(await value)

    def _form_of(self, result: Any) -> Any:
        try:
            return self.contract.encode_result(result)
        except InvalidResult as error:
            return Unstorable(error)

    def _as_json(self, fields: Record) -> Record:
        for name in _RESERVED:
            if name in fields:
                raise TypeError("%s: %s is not a setting: leave it out" % (self.name, name))

        try:
            return dict(json.loads(Request("function.create", with_durations(fields)).body))
        except BelfryError as error:
            raise TypeError("%s: %s" % (self.name, error.message)) from None


def with_durations(fields: Record) -> Record:
    """Takes numbers as seconds, as `after` does, and leaves None out."""
    return {
        name: timedelta(seconds=value) if name in _DURATIONS and type(value) in (int, float) else value
        for name, value in fields.items() if value is not None
    }


def _with_names(settings: Record) -> Record:
    """Replaces exception classes and the failure handler by their names."""
    named = dict(settings)
    for setting in _retry_classes.SETTINGS:
        if named.get(setting) is not None:
            named[setting] = _retry_classes.names_of(setting, named[setting])

    handler = named.get("on_failure")
    if isinstance(getattr(handler, "_definition", None), Definition):
        named["on_failure"] = getattr(handler, "name")
    elif not isinstance(handler, (str, type(None))):
        raise TypeError("on_failure is %.100r: mark it with @valstorm.task, or give a function's name" % (handler,))
    return named


def _is_method(function: Any) -> bool:
    owner = function.__qualname__.rpartition(".")[0]
    return bool(owner) and not owner.endswith("<locals>")


def _as_list(schedule: Any) -> Sequence[Any]:
    return schedule if isinstance(schedule, (list, tuple)) else [schedule]


def _module_of(function: Callable[..., Any]) -> str:
    """The tasks of a script get the names that they have when an executor imports its file."""
    if function.__module__ not in ("__main__", "__mp_main__"):
        return function.__module__

    script = sys.modules[function.__module__]
    return script.__spec__.name if script.__spec__ else Path(getattr(script, "__file__", "__main__")).stem
