"""Tells apart the steps that have one name on the two branches of a timeout."""

from __future__ import annotations

import json
import sys
from functools import partial
from types import CodeType, FrameType, FunctionType, MethodType
from typing import Any, NamedTuple

from valstorm._attempt import is_call
from valstorm._frames import caller_of
from valstorm._own_code import is_own_file
from valstorm._replay.jobs import key_of


class Use(NamedTuple):
    """What the code means by the name of a step."""

    call: str = ""  # a checksum of the function and its arguments; "" if no timeout can have changed them
    handler: str = ""  # the topic of the timeout in whose except or finally block the step is
    site: str = ""  # see site_of


NO_USE = Use()


def name_of(function: Any) -> str:
    """Tells functions apart, also after their code has moved. A call names its function with a string."""
    while isinstance(function, partial):
        function = function.func

    if isinstance(function, FunctionType) and function.__name__ == "<lambda>":
        code = function.__code__
        constants = [value for value in code.co_consts if not isinstance(value, CodeType)]
        return repr((code.co_code, code.co_names, constants))
    return function if isinstance(function, str) else str(getattr(function, "__name__", ""))


def site_of(function: Any, given: dict[str, Any]) -> str:
    """A checksum of the lines that lead to a step, if it gets objects. Its fingerprint may not see their state."""
    if not isinstance(function, MethodType) and _is_json(given):
        return ""

    return key_of("lines", *(frame.f_lineno - frame.f_code.co_firstlineno for frame in own_frames()))


def own_frames() -> list[FrameType]:
    """The frames of the user's code between the caller and the call of the job, the innermost first."""
    frames = []

    frame: FrameType | None = sys._getframe(1)
    while frame and not is_call(frame):
        if is_own_file(frame.f_code.co_filename):
            frames.append(frame)
        frame = caller_of(frame)
    return frames


def _is_json(given: dict[str, Any]) -> bool:
    try:
        json.dumps([value for value in given.values() if not isinstance(value, FunctionType)])
    except (TypeError, ValueError, RecursionError):
        return False
    return True
