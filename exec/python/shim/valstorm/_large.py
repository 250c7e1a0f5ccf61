"""Large values of an item's data. The JSON of each is in a file, and the data has a reference in its place:

    {"belfry_value": "1.3 MB: \\"JVBERi0x…", "belfry_file": "fil_upload_…", "name": …, "size": …, "sha256": …}

The other values stay in the item, where lists, searches and limits see them. client/_upload.py stores the files.
"""

from __future__ import annotations

from valstorm import _files, _json

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    Record = dict[str, Any]

FIELD = "belfry_value"  # has the size and the beginning, for people; node/command/celery knows this name
FILE_NAME = "argument.json"  # the node has the same name
ENVELOPE = "_celery"


def is_reference(value: Any) -> bool:
    return type(value) is dict and FIELD in value and str(value.get("belfry_file")).startswith("fil_upload_")


def read_in_run(reference: Record) -> bytes:
    with _files.open(reference) as file:
        return b"".join(iter(lambda: file.read(1 << 20), b""))  # read() would take 8 KiB at a time


def restored(fields: Record, read: Callable[[Record], bytes] = read_in_run) -> Record:
    """Returns a copy with the values in place of their references."""
    return {
        name: _json.decode(read(value).decode()) if is_reference(value) else value for name, value in fields.items()
    }


def needs_restoring(spec: Record) -> bool:
    """The message of a Celery task keeps its references, so that a retry can use them. celery/_large.py reads them."""
    data = spec["data"]
    return bool(data) and not (ENVELOPE in data and spec.get("task")) and any(map(is_reference, data.values()))
