"""Looks inside exception groups. A TaskGroup wraps even a single exception."""

from __future__ import annotations

import builtins
import sys

_NAME = "BaseExceptionGroup"


def is_group(error: BaseException) -> bool:
    """Before Python 3.11, anyio and Trio raise the groups of the package exceptiongroup."""
    home = builtins if hasattr(builtins, _NAME) else sys.modules.get("exceptiongroup")
    return isinstance(error, getattr(home, _NAME, ()))


def members(error: BaseException) -> list[BaseException]:
    """Returns the exceptions of a group, at any depth. Any other exception is its own only member."""
    if not is_group(error):
        return [error]
    return [member for part in getattr(error, "exceptions") for member in members(part)]


def has_only(error: BaseException, kinds: type | tuple[type, ...]) -> bool:
    return all(isinstance(member, kinds) for member in members(error))


def has_any(error: BaseException, kinds: type | tuple[type, ...]) -> bool:
    return isinstance(error, kinds) or any(isinstance(member, kinds) for member in members(error))


def is_wrapper(error: BaseException) -> bool:
    """Whether it is a group whose class says nothing, unlike a subclass such as a library's ValidationErrors."""
    return is_group(error) and type(error).__name__ in (_NAME, "ExceptionGroup")
