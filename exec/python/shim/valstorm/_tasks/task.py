"""The decorator valstorm.task, and the object that it returns."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Coroutine, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta
from functools import update_wrapper
from types import GenericAlias
from typing import TYPE_CHECKING, Any, Callable, Generic, Literal, Protocol, TypeVar, cast, overload

from valstorm import _batch, _host, _steps, aio
from valstorm._schedule import Scheduled, scheduler
from valstorm._tasks.clients import AnyClient
from valstorm._tasks.definition import Definition, Schedule, registered, with_durations
from valstorm._tasks.handle import ScheduledHandle, TaskHandle
from valstorm._tasks.large import arequest_of, ascheduled_data, request_of, scheduled_data
from valstorm._tasks.send import asend, send
from valstorm.client._error import BelfryError
from valstorm.client._request import Record

if TYPE_CHECKING:
    from typing_extensions import ParamSpec

    P = ParamSpec("P")
else:
    P = TypeVar("P")  # Python 3.9 has no ParamSpec

R = TypeVar("R", covariant=True)  # what a direct call returns: for an async task, a coroutine
T = TypeVar("T")  # the result of a run

_OPTIONS_OF_SCHEDULE = ("after", "at", "key", "again", "name", "time_zone")
_ITEM_ID = re.compile("sci_[A-Za-z0-9]{16,36}")


class Task(Generic[P, R, T]):
    """A function with `@valstorm.task`. Calling it runs the function in the caller. `name` is its name in Belfry.

    Its methods raise `TypeError`, and store nothing, unless each argument would arrive as its annotated type with an
    equal value. The methods that begin with `a` are for `await`.
    """

    if not TYPE_CHECKING:
        __class_getitem__ = classmethod(GenericAlias)  # Generic would refuse a list of parameters for P

    def __init__(self, definition: Definition, options: Record) -> None:
        update_wrapper(self, definition.function, updated=())
        self.name: str = definition.name
        self._definition = definition
        self._options = options

    def __repr__(self) -> str:
        return "Task(%r)" % self.name

    def __call__(self, /, *args: P.args, **kwargs: P.kwargs) -> R:
        return cast(R, self._definition.function(*args, **kwargs))

    def using(
        self, *, after: str | float | timedelta | None = None, at: datetime | str | None = None,
        key: str | None = None, again: Literal["refuse", "keep", "replace", "follow"] | None = None,
        priority: int | None = None, user: str | None = None, request_id: str | None = None, name: str | None = None,
        pool: str | None = None, timeout: str | float | timedelta | None = None, retry: Mapping[str, Any] | None = None,
        start_within: str | float | timedelta | None = None, time_zone: str | None = None,
        id: str | None = None, transaction: object = None, client: AnyClient | None = None,
    ) -> Task[P, R, T]:
        """Returns a copy of the task with options for its items.

        - `after`, `at`, `key`, `again`, `priority`, `user` and `request_id`: as for `Client.schedule`.
        - `id`, `name`, `pool`, `timeout`, `retry`, `start_within` and `time_zone`: these fields of the item.
        - `transaction`: a database connection or session. The item exists only if its transaction commits.
        - `client`: a `Client` or an `AsyncClient`. Defaults to one from `BELFRY_HTTP` and `BELFRY_TOKEN`.
        """
        options = with_durations({
            "after": after, "at": at, "key": key, "again": again, "priority": priority, "user": user,
            "request_id": request_id, "id": id, "name": name, "pool": pool, "timeout": timeout, "retry": retry,
            "start_within": start_within, "time_zone": time_zone, "transaction": transaction, "client": client,
        })
        return Task(self._definition, {**self._options, **options})

    def enqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> TaskHandle[T]:
        """Stores an item that runs the task, and returns its handle. It fails as `Client.enqueue` does."""
        transaction = self._options.get("transaction")
        request = request_of(self.name, self._data_of_call(args, kwargs), **self._options)
        sent = send(request, self._options.get("client"), transaction)
        return self.handle(sent.id, pending=transaction is not None)

    async def aenqueue(self, /, *args: P.args, **kwargs: P.kwargs) -> TaskHandle[T]:
        """Like `enqueue`."""
        transaction = self._options.get("transaction")
        request = await arequest_of(self.name, self._data_of_call(args, kwargs), **self._options)
        sent = await asend(request, self._options.get("client"), transaction)
        return self.handle(sent.id, pending=transaction is not None)

    def handle(self, id: str, *, pending: bool = False) -> TaskHandle[T]:
        """Returns the handle of an item of this task. Any other id leads to a `BelfryError` with the code "not_found".

        Give `pending=True` for an item from a transaction. An id that Belfry does not have is then "Pending".
        """
        if not isinstance(id, str) or not _ITEM_ID.fullmatch(id):  # item.get also takes names
            raise BelfryError("not_found", "%.100r is not the id of an item: give the id of a handle" % (id,), "id")
        return TaskHandle(id, self._definition, self._options.get("client"), pending)

    def schedule(self, /, *args: P.args, **kwargs: P.kwargs) -> TaskHandle[T]:
        """Like `valstorm.schedule`: enqueues from a run once for each `name` or `key` of `using`, despite retries."""
        item = self._scheduled(args, kwargs)
        item["data"] = scheduled_data(self.name, item["data"])
        return self._handle_of(scheduler.schedule(self.name, **item))

    async def aschedule(self, /, *args: P.args, **kwargs: P.kwargs) -> TaskHandle[T]:
        """Like `schedule`."""
        item = self._scheduled(args, kwargs)
        item["data"] = await ascheduled_data(self.name, item["data"])
        return self._handle_of(await aio.schedule(self.name, **item))

    def step(self, /, *args: P.args, **kwargs: P.kwargs) -> T:
        """Like `valstorm.step`, with a typed result. It runs within the caller's run, whose settings apply."""
        if self._definition.is_async and asyncio._get_running_loop():  # a second loop would break a lifespan's pools
            raise TypeError("%s is async: write await %s.astep(…)" % (self.name, self._definition.function.__name__))

        self._definition.contract.data_of_call(args, kwargs)  # checks them
        name = self._only("step", "name").get("name", self.name)
        return self._typed(_steps.step(name, self._definition.call_as_step, *args, **kwargs))

    async def astep(self, /, *args: P.args, **kwargs: P.kwargs) -> T:
        """Like `step`."""
        self._definition.contract.data_of_call(args, kwargs)  # checks them
        name = self._only("astep", "name").get("name", self.name)
        return self._typed(await aio.step(name, self._definition.call_as_step, *args, **kwargs))

    def call(self, /, *args: P.args, **kwargs: P.kwargs) -> T:
        """Like `valstorm.call`, with typed arguments and a typed result. `using(name=…)` names the step."""
        data = self._data_of_call(args, kwargs)
        return self._typed(_steps.call(self.name, data, **self._only("call", "name")))

    async def acall(self, /, *args: P.args, **kwargs: P.kwargs) -> T:
        """Like `call`."""
        data = self._data_of_call(args, kwargs)
        return self._typed(await aio.call(self.name, data, **self._only("acall", "name")))

    def call_each(self, arguments: Iterable[Mapping[str, Any]]) -> list[T]:
        """Like `valstorm.call_each`. Each dict has the typed arguments of one call, by name."""
        each = list(map(self._data_of, arguments))
        with self._typing_partial_results():
            results = _steps.call_each(self.name, each, **self._only("call_each", "name"))
        return list(map(self._typed, results))

    async def acall_each(self, arguments: Iterable[Mapping[str, Any]]) -> list[T]:
        """Like `call_each`."""
        each = list(map(self._data_of, arguments))
        with self._typing_partial_results():
            results = await aio.call_each(self.name, each, **self._only("acall_each", "name"))
        return list(map(self._typed, results))

    def _data_of_call(self, args: tuple[Any, ...], kwargs: Record) -> Record:
        return self._definition.data_to_send(self._definition.contract.data_of_call(args, kwargs))

    def _data_of(self, by_name: Mapping[str, Any]) -> Record:
        return self._definition.data_to_send(self._definition.contract.data_of(by_name))

    def _handle_of(self, scheduled: Scheduled) -> TaskHandle[T]:
        return ScheduledHandle(scheduled, self._definition) if _batch.current() else self.handle(scheduled.id)

    def _scheduled(self, args: tuple[Any, ...], kwargs: Record) -> Record:
        options = self._only("schedule", *_OPTIONS_OF_SCHEDULE)
        due = {} if "at" in options else {"after": 0}
        return {**due, **options, "data": self._data_of_call(args, kwargs)}

    def _only(self, method: str, *names: str) -> Record:
        """Returns the options, and refuses those that a method would ignore."""
        for name in self._options:
            if name not in names:
                raise TypeError("%s has no option %s: leave it out, or use enqueue" % (method, name))
        return self._options

    def _typed(self, result: Any) -> T:
        try:
            return cast(T, self._definition.contract.decode_result(result))
        except TypeError as error:
            _host.current.steps.decline(str(error))  # another version may have the type of this result
            raise

    @contextmanager
    def _typing_partial_results(self) -> Iterator[None]:
        try:
            yield
        except _steps.CallsFailed as failed:
            outcomes = zip(failed.results, failed.errors)
            failed.results = [None if error else self._typed(result) for result, error in outcomes]
            raise


class _Decorator(Protocol):
    @overload
    def __call__(  # type: ignore[misc, overload-overlap]
        self, function: Callable[P, Coroutine[Any, Any, T]], /,
    ) -> Task[P, Coroutine[Any, Any, T], T]: ...

    @overload
    def __call__(self, function: Callable[P, T], /) -> Task[P, T, T]: ...


@overload
def task(  # type: ignore[misc, overload-overlap]
    function: Callable[P, Coroutine[Any, Any, T]], /,
) -> Task[P, Coroutine[Any, Any, T], T]: ...


@overload
def task(function: Callable[P, T], /) -> Task[P, T, T]: ...


@overload
def task(
    *, name: str | None = None, schedule: Schedule | Sequence[Schedule] | None = None, rate: str | None = None,
    **settings: Any,
) -> _Decorator: ...


def task(
    function: Callable[..., Any] | None = None, /, *, name: str | None = None,
    schedule: Schedule | Sequence[Schedule] | None = None, rate: str | None = None, **settings: Any,
) -> Any:
    """Marks a function of an application as a task, and returns a `Task`. See `belfry docs tasks.md`.

        @valstorm.task(retry={"max_attempts": 5}, timeout="2m")
        async def summarize(order: UUID, budget: Decimal) -> Summary: ...

    - `name`: the name of its function in Belfry. Defaults to its full name, such as "shop.tasks.summarize".
    - `schedule`: a cron expression, a dict with the fields of a trigger, or a list of these.
    - `rate`: a rate limit for all executors together, such as "100/1m".
    - `settings`: fields of a function, such as `retry`, `timeout`, `pool` or `runs_per_worker`. `retry_on` and
      `no_retry_on` also take exception classes, and `on_failure` takes a task. `confidential` lists the arguments that
      are treated like secrets, besides those with pydantic's `SecretStr` or `SecretBytes`.
    """

    def mark(function: Callable[..., Any]) -> Task[Any, Any, Any]:
        definition = Definition(function, name, schedule, rate, settings)
        registered.append(definition)
        return Task(definition, {})

    return mark if function is None else mark(function)
