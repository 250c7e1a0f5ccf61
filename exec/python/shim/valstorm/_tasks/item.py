"""The item of a task."""

from __future__ import annotations

import json
from typing import Any

from valstorm.client._item import item_request
from valstorm.client._request import Record, Request

_OPTIONS_OF_SCHEDULE = ("after", "at", "key", "again", "user", "priority", "request_id", "time_zone")


def build(function: str, data: Record, **options: Any) -> Record:
    """Returns the JSON body of item.create, from the options of Client.schedule and other fields. None is absent."""
    request = item_request(function, data, **{name: options.get(name) for name in _OPTIONS_OF_SCHEDULE})
    body: Record = json.loads(request.body)

    fields = {name: value for name, value in options.items() if value is not None and name not in _OPTIONS_OF_SCHEDULE}
    if fields:
        body.update(json.loads(Request("item.create", fields).body))
    if options.get("request_id"):
        body["request_id"] = request.id
    return body


def task_names(record: Record) -> list[str]:
    """Returns the names of the task of an item or a run. After a rename, this program may know any of them."""
    return [record.get("function", {}).get("name", ""), *record.get("task_aliases", ())]
