"""Functions that a worker calls before and after each attempt."""

from __future__ import annotations

import sys
import traceback
from contextvars import ContextVar
from types import FrameType
from typing import Any, Awaitable, Callable, NamedTuple, TypeVar

import valstorm._host as _host
from valstorm._django_support import close_broken_connections
from valstorm._run import current, run

Hook = TypeVar("Hook", bound=Callable[[], object])

FUNCTION_MODULE = "belfry_function"  # the name of a function's module begins with this

PILING_UP = (
    "each run registers another %s_run hook in %s, line %d, and all of them apply to every later run of the worker: "
    "register the hook once at the top level, or use try and finally"
)


class Registration(NamedTuple):
    when: str  # "before" or "after"
    hook: Callable[[], Any]
    module: str  # the function's module that registered the hook; "" if an imported module did
    caller: str  # the module that registered the hook, whichever it is; for valstorm.testing


registered: list[Registration] = []
_latest: dict[object, tuple[object, Registration]] = {}  # for each line: an attempt, and the hook that it registered
in_hook = ContextVar("in_hook", default=False)  # hooks run in each attempt, so the replay leaves their timing alone


def before_run(hook: Hook) -> Hook:
    """Registers `hook()` to be called before each attempt. It returns the hook, so it works as a decorator.

    The hook may be an `async` function. If it raises, the attempt fails and `execute` is not called.
    """
    _register("before", hook)
    return hook


def after_run(hook: Hook) -> Hook:
    """Registers `hook()` to be called after each attempt, like a `finally` around `execute`.

    It returns the hook, so it works as a decorator. The hook may be an `async` function. The last registered hook runs
    first. If a hook raises after `execute` has returned, the attempt fails.
    """
    _register("after", hook)
    return hook


def _register(when: str, hook: Callable[[], object]) -> None:
    if not callable(hook):
        raise TypeError("%s_run needs a function, not %s: pass it without calling it" % (when, type(hook).__name__))

    frame = sys._getframe(2)
    caller = str(frame.f_globals.get("__name__"))
    registration = Registration(when, hook, caller if caller.startswith(FUNCTION_MODULE) else "", caller)
    state = current.get()
    if state and registration.module:  # execute registers it, beside other runs
        state.hooks.append(registration)
    elif registration not in registered:
        _warn_if_piling_up(frame, registration)
        registered.append(registration)


def _warn_if_piling_up(frame: FrameType, new: Registration) -> None:
    """The hooks that an imported module registers in a run stay, since a lazy setup registers them only once."""
    line = (frame.f_code, frame.f_lineno)
    attempt, earlier = _latest.get(line, (None, None))
    _latest[line] = ((run.id, run.attempt), new)

    if run.id and not new.module and attempt != (run.id, run.attempt) and earlier in registered:
        _host.current.warn(PILING_UP % (new.when, new.caller, frame.f_lineno))


def hooks_of(registrations: list[Registration], when: str) -> list[Callable[[], Any]]:
    hooks = [found.hook for found in registrations if found.when == when]
    return [hook for n, hook in enumerate(hooks) if hook not in hooks[:n]]  # two modules may register the same


class Hooks:
    """Calls the hooks around attempts. `module` is the name of the function's module; `finish` awaits a value."""

    def __init__(self, module: str, finish: Callable[[Awaitable[Any]], Any]) -> None:
        self._module = module
        self._finish = finish
        self._earlier = len(registered)
        self._ended = False

    def before(self) -> None:
        self._earlier = len(registered)
        self._ended = False

        for hook in self._hooks("before") if registered else ():
            self._call(hook)

    def after(self, returned: bool) -> list[Exception]:
        """Calls all hooks, once. If execute has returned, it raises the first exception of a hook. Otherwise the
        attempt keeps its own ending, and the exceptions are printed and returned."""
        if self._ended or not registered:
            return []
        self._ended = True
        close_broken_connections()

        errors: list[Exception] = []
        for hook in reversed(self._hooks("after")):
            try:
                self._call(hook)
            except Exception as error:
                _note(errors, error, returned)

        # The next call of execute registers its hooks again.
        registered[self._earlier:] = [new for new in registered[self._earlier:] if not new.module]

        if errors and returned:
            raise errors[0]
        return errors

    def _hooks(self, when: str) -> list[Callable[[], Any]]:
        return hooks_of([found for found in registered if found.module in ("", self._module)], when)

    def _call(self, hook: Callable[[], Any]) -> None:
        token = in_hook.set(True)
        try:
            value = hook()
            if hasattr(value, "__await__"):
                self._finish(value)
        finally:
            in_hook.reset(token)


async def await_before() -> None:
    """Is Hooks.before on an event loop that runs share."""
    for hook in hooks_of(registered, "before") if registered else ():
        await _await(hook)


async def await_after(of_run: list[Registration], returned: bool) -> None:
    """Is Hooks.after there."""
    if not registered and not of_run:
        return
    close_broken_connections()

    errors: list[Exception] = []
    for hook in reversed(hooks_of(registered + of_run, "after")):
        try:
            await _await(hook)
        except Exception as error:
            _note(errors, error, returned)

    if errors and returned:
        raise errors[0]


async def _await(hook: Callable[[], Any]) -> None:
    value = hook()
    if hasattr(value, "__await__"):
        await value


def _note(errors: list[Exception], error: Exception, returned: bool) -> None:
    """Prints the exception of an after-hook, unless the attempt fails with it."""
    if errors or not returned:
        traceback.print_exc(chain=False)
    errors.append(error)
