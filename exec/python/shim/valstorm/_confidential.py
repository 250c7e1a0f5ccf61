"""Confidential arguments, as senders and workers see them. node/record/confidential finds and encrypts them."""

from __future__ import annotations

from valstorm._run import run

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable
    from typing import Any

    Record = dict[str, Any]

# This field of the data lists the arguments that the sender's code declares, since belfry apply may not have run yet.
# The leader removes it.
FIELD = "_confidential"

_LENGTH_MIN = 4  # a shorter value would also match parts of other values


def with_names(data: Record, names: Iterable[str]) -> Record:
    given = [name for name in names if data.get(name) is not None]
    return {**data, FIELD: given} if given else data


def without_names(data: Any) -> Any:
    if not isinstance(data, dict) or FIELD not in data:
        return data
    return {name: value for name, value in data.items() if name != FIELD}


def without_values(text: str) -> str:
    """Masks the secrets of the run's data in the input of a checksum. Trying all short codes would reveal one.

    They are the same in each attempt, so the checksum still tells the same inputs apart."""
    for secret in run._spec.get("data_secrets", ()):
        value = secret["value"]
        if len(value) >= _LENGTH_MIN:
            text = text.replace(value, "***")
    return text
