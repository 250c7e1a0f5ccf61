"""Stands in for the executor, when the code of a play enqueues with a client without settings."""

from __future__ import annotations

import json
from typing import Any, Callable

from valstorm._run import run
from valstorm.testing._files import upload_part
from valstorm.testing._leader import Message


class Enqueuer:
    def __init__(self, run: str, schedule: Callable[[Message, Message | None], Message]) -> None:
        self._run = run
        self._schedule = schedule

    def serves_caller(self) -> bool:
        return True

    def send(
        self, operation: str, request_id: str, body: bytes, timeout_ms: int, trace: dict[str, str]
    ) -> Message:
        fields = json.loads(body)
        if operation == "schedule_many" or fields.get("stop_at_error"):  # a batch then sends each item alone
            return {"error": {"code": "invalid", "message": "a play has no stop_at_error: use valstorm.batch"}}

        if operation == "item.upload":
            response = upload_part(fields)
        elif operation == "item.create":
            response = self._create(request_id, _with_defaults(fields))
        else:
            items = enumerate(fields.get("items", ()))
            response = {"results": [self._create("%s %d" % (request_id, n), item) for n, item in items]}
        return response if "error" in response else {"response": {"body": response}}

    def _create(self, request_id: str, fields: Message) -> Message:
        due = "after" if fields.get("after") else "run_date_time"
        for name in ("function", "name", due):
            if not fields.get(name):
                return {"error": {"code": "invalid", "message": "%s is missing: give it" % name, "field": name}}

        if run.key and fields.get("key") == run.key and fields.get("again") == "replace":
            return {"error": {"code": "illegal_transition", "message": "the run itself has the key", "field": "key"}}

        function = _name_of(fields["function"])
        item = {"request_id": request_id, "name": fields["name"], "function": function, "key": fields.get("key")}
        item["after" if due == "after" else "at"] = fields[due]
        item["time_zone"] = fields.get("time_zone")
        answer = self._schedule(item, fields.get("data"))
        if "error" in answer:
            return {"error": {**answer["error"], "field": due}}

        given = {name: fields[name] for name in ("id", "name", "data", "key", "priority") if fields.get(name)}
        return {**answer, **given, "function": {"name": function}, "status": "Queued", "scheduled_by": self._run}


def _with_defaults(fields: Message) -> Message:
    due = {} if "run_date_time" in fields else {"after": "0s"}
    return {"name": _name_of(fields.get("function")), **due, **fields}


def _name_of(function: Any) -> Any:
    return function.get("id") or function.get("name") if isinstance(function, dict) else function
