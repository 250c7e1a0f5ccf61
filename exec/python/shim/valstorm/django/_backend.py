"""Enqueues Django's tasks as items, and reads their results."""

from __future__ import annotations

import json
import re
import sys
from typing import Any

from django.db import connections
from django.tasks import task_backends
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import InvalidTaskBackend, TaskResultDoesNotExist
from django.tasks.signals import task_enqueued
from django.utils import timezone
from django.utils.json import normalize_json

from valstorm import _batch
from valstorm._tasks import clients
from valstorm._tasks.item import task_names
from valstorm._tasks.large import arequest_of, request_of
from valstorm._tasks.send import asend, send
from valstorm.client import Client
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._executor import in_run
from valstorm.client._request import Record
from valstorm.django._arguments import data_of
from valstorm.django._discovery import find_task
from valstorm.django._result import changed, ready_result, stored_result, without_arguments
from valstorm.outbox import declare

_ID = re.compile(r"(sci|run)_[0-9A-Za-z]{16,60}")  # Belfry would take any other string for a name

_NOT_INLINE = "WARNING belfry: inline records the Django task %s, but does not run it: to run it, use ImmediateBackend"


class Backend(BaseTaskBackend):
    """Has Belfry run the tasks of django.tasks. Its `OPTIONS` are:

    - `outbox`: the alias of a PostgreSQL database. Tasks are then enqueued in its current transaction.
    - `client`: a `valstorm.client.Client`. The default reads `BELFRY_SERVER` and `BELFRY_TOKEN`.
    """

    supports_async_task = True
    supports_defer = True
    supports_get_result = True
    supports_priority = True

    def __init__(self, alias: str, params: Record) -> None:
        super().__init__(alias, params)

        # Not in check(), which production servers skip. A misspelled outbox would silently ignore transactions.
        flaw = _flaw_in(self.options)
        if flaw:
            raise InvalidTaskBackend("TASKS[%r] %s" % (alias, flaw))

        self._client = self.options.get("client")
        self._outbox = self.options.get("outbox")
        if self._outbox:
            declare(self._transaction())

    def enqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        call = self._call(task, args, kwargs)
        sent = send(request_of(**call), call["client"], call["transaction"])

        result = ready_result(task, sent.id, call["data"], timezone.now())
        if sent.is_new and not self._defer_signal(result):
            task_enqueued.send(type(self), task_result=result)
        return result

    async def aenqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        call = self._call(task, args, kwargs)
        sent = await asend(await arequest_of(**call), call["client"], call["transaction"])

        result = ready_result(task, sent.id, call["data"], timezone.now())
        if sent.is_new and not self._defer_signal(result):
            await task_enqueued.asend(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> Any:
        if not isinstance(result_id, str) or not _ID.fullmatch(result_id):
            raise TaskResultDoesNotExist(result_id)

        # In this order, because the relay deletes a row only after Belfry has stored its item.
        record = self._read_outbox(result_id) or self._read_belfry(result_id)
        task = next(filter(None, map(find_task, task_names(record))), None)
        if task is None:
            raise TaskResultDoesNotExist(result_id)
        if {"data", "result"} & set(record.get("hidden", ())):
            raise BelfryError("forbidden", "your role may not see the result of %s: use another token" % result_id)

        task = changed(task, backend=self.alias)
        record = {**record, "id": result_id}
        masked = set(record.get("masked", ()))
        try:
            return stored_result(task, {**record, **self._true_values(result_id)} if masked - {"steps"} else record)
        except BelfryError as error:
            if error.code != "forbidden" or "result" in masked:
                raise
            return without_arguments(stored_result(task, record), error)

    def _defer_signal(self, result: Any) -> bool:
        """Within valstorm.batch, the item is stored later."""
        return not self._outbox and _batch.defer(lambda: task_enqueued.send(type(self), task_result=result))

    def _sender(self) -> Client | None:
        """A run enqueues through its executor, since workers do not get BELFRY_TOKEN."""
        return None if in_run() else self._client

    def _transaction(self) -> Any:
        return connections[self._outbox] if self._outbox else None

    def _call(self, task: Any, args: Any, kwargs: Any) -> Record:
        """Returns the arguments of request_of."""
        self.validate_task(task)
        if clients.stand_in:
            print(_NOT_INLINE % task.module_path, file=sys.stderr)

        due = task.run_after
        if due is not None and timezone.is_naive(due):  # without USE_TZ
            due = timezone.make_aware(due, timezone.get_default_timezone())

        return {
            "function": task.module_path, "data": data_of(task, normalize_json(args), normalize_json(kwargs)),
            "at": due, "priority": int(task.priority), "pool": task.queue_name,
            "client": self._sender(), "transaction": self._transaction(),
        }

    def _read_outbox(self, item_id: str) -> Record:
        if not self._outbox:
            return {}

        with self._transaction().cursor() as cursor:
            cursor.execute("select task, item, to_json(created_at) from belfry_outbox where id = %s", [item_id])
            row = cursor.fetchone()
        if row is None:
            return {}

        task, item, created = row
        return {**json.loads(item), "function": {"name": task}, "status": "Queued", "created_date": created}

    def _read_belfry(self, result_id: str) -> Record:
        if result_id.startswith("run_"):  # of a schedule, or a rerun
            return self._get("run", result_id)

        item = self._get("item", result_id)
        run = self._get("run", item["run"]) if item.get("run") else {}
        if not run:
            return item
        return {**run, "created_date": item["created_date"], "run_date_time": item["run_date_time"]}

    def _true_values(self, result_id: str) -> Record:
        if result_id.startswith("run_"):
            message = "%s contains a secret, which Belfry decrypts only for a task that you have enqueued: use run.get"
            raise BelfryError("forbidden", message % result_id)

        item = _finish(clients.blocking(self._client).ask("item.get", {"id": result_id, "decrypt": True}))
        return {"data": item["data"], "result": item.get("result")}

    def _get(self, entity: str, record_id: str) -> Record:
        """Returns {} if Belfry has no such record."""
        try:
            return _finish(clients.blocking(self._client).ask(entity + ".get", {"id": record_id}))
        except BelfryError as error:
            if error.code != "not_found":
                raise
        return {}


def backends() -> list[Backend]:
    """Returns those of the project's backends that are Belfry's."""
    return [backend for backend in task_backends.all() if isinstance(backend, Backend)]


def _flaw_in(options: Record) -> str:
    unknown = options.keys() - {"outbox", "client"}
    if unknown:
        return 'has the unknown option %r: use "outbox" or "client"' % unknown.pop()

    if not isinstance(options.get("client"), (Client, type(None))):
        return "has a client of the wrong type: give a valstorm.client.Client"

    alias = options.get("outbox")
    if alias is not None and (alias not in list(connections) or connections[alias].vendor != "postgresql"):
        return 'has an invalid outbox: give the alias of a PostgreSQL database in DATABASES, such as "default"'
    return ""
