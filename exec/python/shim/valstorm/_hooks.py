"""Functions that a worker calls before and after each attempt."""

from __future__ import annotations

import sys
import traceback
from contextvars import ContextVar
from typing import Any, Awaitable, Callable, NamedTuple, TypeVar

from valstorm._run import current

Hook = TypeVar("Hook", bound=Callable[[], object])

FUNCTION_MODULE = "belfry_function"  # the name of a function's module begins with this


class Registration(NamedTuple):
    when: str  # "before" or "after"
    hook: Callable[[], Any]
    module: str  # the function's module that registered the hook; "" if an imported module did
    caller: str  # the module that registered the hook, whichever it is; for valstorm.testing


registered: list[Registration] = []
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

    caller = str(sys._getframe(2).f_globals.get("__name__"))
    registration = Registration(when, hook, caller if caller.startswith(FUNCTION_MODULE) else "", caller)
    state = current.get()
    if state and registration.module:  # execute registers it, beside other runs
        state.hooks.append(registration)
    elif registration not in registered:
        registered.append(registration)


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

        errors: list[Exception] = []
        for hook in reversed(self._hooks("after")):
            try:
                self._call(hook)
            except Exception as error:
                if errors or not returned:
                    traceback.print_exc(chain=False)
                errors.append(error)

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
