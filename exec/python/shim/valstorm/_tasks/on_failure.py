"""Checks a failure handler at the deploy, since its first run may be months later."""

from __future__ import annotations

import inspect
from typing import Any, Callable


def check_handler(task: Callable[..., Any], handler: Callable[..., Any]) -> None:
    """Raises TypeError unless the handler takes the names in the data of each call of the task."""
    given = _parameters(task)
    taken = _parameters(handler)
    subject = "%s is on_failure of %s, and" % (handler.__name__, task.__name__)

    for name in given:
        if name not in taken and "**kwargs" not in taken:
            advice = "give both the same parameters, or add **kwargs"
            raise TypeError("%s does not take its %s: %s" % (subject, name, advice))

    for name, is_required in taken.items():
        if is_required and not given.get(name):
            advice = "give it a default, and read the error from valstorm.run.failure"
            raise TypeError("%s needs %s, which a call may not have: %s" % (subject, name, advice))


def _parameters(function: Callable[..., Any]) -> dict[str, bool]:
    """Says of each parameter whether it is required."""
    required = {}
    for name, parameter in inspect.signature(function).parameters.items():
        if parameter.kind is parameter.VAR_KEYWORD:
            required["**kwargs"] = False
        else:
            required[name] = parameter.default is parameter.empty and parameter.kind is not parameter.VAR_POSITIONAL
    return required
