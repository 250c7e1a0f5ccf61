"""Describes a failure for its handler, as node/command/on_failure.go does."""

from __future__ import annotations

import traceback

from valstorm.testing._doubt import is_doubtful
from valstorm.testing._leader import Leader, Message, _described, _text


def failure_of(error: BaseException, function: str, key: str | None, leader: Leader) -> Message:
    """`leader` is that of the failed run. It has counted the next attempt already."""
    lines = traceback.format_exception(type(error), error, error.__traceback__)
    return {
        "run": leader.run, "function": function, "attempts": max(1, leader.attempt - 1), "key": key,
        "first_scheduled_for": _text(leader.start), "error": {**_described(error), "traceback": "".join(lines)},
        "work_id": leader.work_id, "doubt": is_doubtful(error) or leader.has_doubt or leader.has_doubtful_step,
    }
