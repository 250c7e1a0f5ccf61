"""The item of a task."""

from __future__ import annotations

from valstorm.client._request import Record


def task_names(record: Record) -> list[str]:
    """Returns the names of the task of an item or a run. After a rename, this program may know any of them."""
    return [record.get("function", {}).get("name", ""), *record.get("task_aliases", ())]
