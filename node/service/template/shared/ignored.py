"""Warns of arguments that have no effect."""

import sys
from collections.abc import Iterable
from typing import Any

import valstorm


def options_in(data: dict[str, Any]) -> list[str]:
    """The fields that look like options for sending. A rule passes on its message, whose other fields are just data."""
    options = {"attach", "attachment", "attachments", "files", "cc", "bcc", "replyto", "html", "blocks"}
    if not valstorm.run.rule:
        options |= {"to", "from", "subject", "channel", "headers"}

    return [name for name, value in data.items()
            if has_file(value) or value and name.lower().replace("_", "").replace("-", "") in options]


def has_file(value: Any) -> bool:
    """Whether a value is a reference from valstorm.attach, or a list with one."""
    entries = value if isinstance(value, list) else [value]
    return any(isinstance(one, dict) and "belfry_file" in one for one in entries)


def data_is_message() -> bool:
    """Whether a rule may have passed on a whole message, which an outsider may have written."""
    data_from = valstorm.run.data_from
    if data_from is None:  # items from before 0.6.0 lack this field
        return bool(valstorm.run.rule)
    return bool(data_from == "message")


def warn_ignored(names: Iterable[str], consequence: str) -> None:
    if listed := ", ".join(map(repr, names)):
        warn(f"this function does not support {listed}: {consequence}")


def warn(text: str) -> None:
    print(f"WARNING {text}", file=sys.stderr)
