"""The types of responses, such as Run and Item, for annotations. types.pyi has their fields.

At run time each one is a plain dict, so a library that validates annotations keeps the fields of later releases.
"""

from typing import Any


def __getattr__(name: str) -> Any:
    if not name[:1].isupper():
        raise AttributeError("module %r has no attribute %r" % (__name__, name))
    return dict[str, Any]
