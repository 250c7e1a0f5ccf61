"""Answers celery inspect from Belfry's records, in the shapes of celery.worker.control. Unknown values are None."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime, timezone
from functools import cached_property
from typing import Any, Callable

from celery.utils.nodenames import default_nodename
from kombu import Exchange, Queue

from valstorm.celery import _large, _sender
from valstorm.celery._aborted import SHARED_HANDLER
from valstorm.celery._item import pool_of, time_of
from valstorm.celery._message import ENVELOPE, bare_request, request_of
from valstorm.client import Client
from valstorm.client._request import Record

_logger = logging.getLogger("valstorm.celery")

PAGES_MAX = 10  # of a list of tasks; a page has up to 1,000 records and 512 KiB

_PAGE_RECORDS = 1000
_TASK_INFO = ("exchange", "routing_key", "rate_limit")  # what Celery adds to a registered name by default
_TIMER_PRIORITY = 6  # Celery's, for each task with an eta


class Inspection:
    """One command. Each method returns a reply for each executor, by its name."""

    def __init__(self, client: Client, connection: Any, executors: list[Record]) -> None:
        self._client = client
        self._connection = connection
        self._executors = executors

    def active_queues(self, _: Record) -> Record:
        known = {queue.name: queue for queue in _sender.queues_of(self._connection)}
        replies = {}
        for executor in self._executors:
            pools = set(executor["pool"].split(","))
            if "*" in pools:
                pools = {function["pool"] for function in self._celery_tasks(executor)} | set(map(pool_of, known))

            queues = [queue for pool in sorted(pools - {"belfry"}) for queue in _queues_of(pool, known)]
            replies[executor["name"]] = [dict(queue.as_dict(recurse=True)) for queue in queues]
        return replies

    def registered(self, arguments: Record) -> Record:
        fields = arguments.get("taskinfoitems") or _TASK_INFO
        replies = {}
        for executor in self._executors:
            names = sorted({function["task"]["name"] for function in self._celery_tasks(executor)})
            shown = [name for name in names if arguments.get("builtins") or not name.startswith("celery.")]
            replies[executor["name"]] = [_with_info(name, fields) for name in shown]
        return replies

    def stats(self, _: Record) -> Record:
        broker = self._connection.info()
        broker.pop("password", None)
        broker.update(hostname=self._connection.transport.broker.nodes[0], alternates=[])  # URLs may have the token

        return {
            executor["name"]: {
                "broker": broker, "prefetch_count": executor["slots"], "total": {}, "rusage": {},
                "pid": None, "clock": None, "uptime": None,
                "pool": {"max-concurrency": executor["slots"], "processes": [None] * executor["slots"]},
            }
            for executor in self._executors
        }

    def active(self, arguments: Record) -> Record:
        replies = self._empty_lists()
        for run in self._records("run.list", status="Processing", data=True):
            function = self._functions.get(run.get("function", {}).get("id"))
            if function and run.get("executor") in replies:
                info = _info(run, function, run["executor"], bool(arguments.get("safe")))
                replies[run["executor"]].append(info)
        return replies

    def reserved(self, _: Record) -> Record:
        """A task belongs to no executor until it is active."""
        return self._empty_lists()

    def scheduled(self, _: Record) -> Record:
        """Lists each task once, at the first executor that could run it."""
        replies = self._empty_lists()
        for due, job in self._waiting():
            function = self._functions.get(job.get("function", {}).get("id"))
            serving = [each["name"] for each in self._executors if function and _serves(each, job, function)]
            if function and serving:
                request = _info(job, function, serving[0], safe=False)
                replies[serving[0]].append({"eta": due.isoformat(), "priority": _TIMER_PRIORITY, "request": request})
        return replies

    def _waiting(self) -> Iterator[tuple[datetime, Record]]:
        now = datetime.now(timezone.utc)
        for run in self._records("run.list", status="Queued", data=True):
            if "retry_at" in run and time_of(run["retry_at"]) > now:
                yield time_of(run["retry_at"]), run

        for item in self._records("item.list", status="Queued", due_after=now, order="due"):
            yield time_of(item["run_date_time"]), item

    def _records(self, operation: str, **fields: Any) -> Iterator[Record]:
        count = 0
        for _ in range(PAGES_MAX):
            page = self._client.ask(operation, limit=_PAGE_RECORDS, **fields)
            yield from page["records"]
            if not page["next"]:
                return

            count += len(page["records"])
            fields["cursor"] = page["next"]

        command = "belfry %s --status %s --all" % (operation.replace(".", " "), fields["status"])
        _logger.warning("celery inspect is incomplete, as it reads only %d records: for all, run %s", count, command)

    @cached_property
    def _functions(self) -> dict[str, Record]:
        """The functions of tasks, by their ids."""
        functions = self._client.each("function.list", limit=_PAGE_RECORDS)
        return {function["id"]: function for function in functions if "task" in function}

    def _celery_tasks(self, executor: Record) -> Iterator[Record]:
        for function in self._functions.values():
            is_of_celery = function["task"].get("on_abort", "").startswith(SHARED_HANDLER)
            if is_of_celery and _has(executor, function) and not function.get("applied", {}).get("pruned"):
                yield function

    def _empty_lists(self) -> dict[str, list[Record]]:
        return {executor["name"]: [] for executor in self._executors}


COMMANDS: dict[str, Callable[[Inspection, Record], Record]] = {
    "active": Inspection.active, "active_queues": Inspection.active_queues, "registered": Inspection.registered,
    "reserved": Inspection.reserved, "scheduled": Inspection.scheduled, "stats": Inspection.stats,
}


def _queues_of(pool: str, known: dict[str, Queue]) -> list[Queue]:
    """The pool default stands for the queues celery and default."""
    name = "celery" if pool == "default" else pool
    return [queue for queue in known.values() if pool_of(queue.name) == pool] or [Queue(name, Exchange(name), name)]


def _has(executor: Record, function: Record) -> bool:
    """Compares packages, since --app has several spellings. All applications share Celery's built-in tasks."""
    task = function["task"]
    packages = {re.split("[.:]", module)[0] for module in (executor["app"], task.get("app", ""))}
    return len(packages) == 1 or task.get("module") == "celery.app.builtins"


def _serves(executor: Record, job: Record, function: Record) -> bool:
    pools = executor["pool"].split(",")
    return _has(executor, function) and ("*" in pools or job.get("pool", function["pool"]) in pools)


def _with_info(name: str, fields: Sequence[str]) -> str:
    task = _sender.app_of(name).tasks.get(name)
    info = ["%s=%s" % (field, getattr(task, field)) for field in fields if getattr(task, field, None) is not None]
    return "%s [%s]" % (name, " ".join(info)) if info else name


def _info(job: Record, function: Record, executor: str, safe: bool) -> Record:
    """Returns what Request.info does."""
    name = function["task"]["name"]
    request = _request(job, name)
    has_values = "args" in request and not safe
    is_active = job["status"] == "Processing"

    return {
        "id": request["id"], "name": name, "type": name, "hostname": default_nodename(executor),
        "args": request["args"] if has_values else request.get("argsrepr", "(...)"),
        "kwargs": request["kwargs"] if has_values else request.get("kwargsrepr", "{...}"),
        "time_start": time_of(job["started_date"]).timestamp() if is_active and "started_date" in job else None,
        "acknowledged": is_active and function["on_executor_loss"] == "fail",
        "delivery_info": request["delivery_info"], "worker_pid": None,
    }


def _request(job: Record, name: str) -> Record:
    """Leaves out arguments that the token may not see, large ones, and opaque ones, which may be a pickle."""
    run_id = "run_" + job["id"].partition("_")[2]
    if "data" in job.get("hidden", ()):
        is_item = job.get("source", {"kind": "item"})["kind"] == "item"
        return bare_request(name, {}, job.get("name", run_id) if is_item else run_id)

    data = job["data"]
    request = bare_request(name, {}, run_id)
    with suppress(Exception):  # people edit data, and one such task must not hide the others
        request = bare_request(name, data, run_id)
        if "body" not in data.get(ENVELOPE, {}) and not _large.has_other_files(data, than={}):
            request = request_of(_sender.app_of(name), name, data, run_id)
    return request
