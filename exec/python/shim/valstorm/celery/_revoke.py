"""Revokes a task by canceling its item. A message that does not exist yet meets a marker in the result backend."""

from __future__ import annotations

import logging
from contextlib import suppress
from typing import Any

from celery import states
from celery.backends.base import DisabledBackend

from valstorm.celery._task_id import run_of
from valstorm.client import BelfryError, Client
from valstorm.client._request import Record

_logger = logging.getLogger("valstorm.celery")

_MARKER = "revoked-%s"  # a retry would overwrite the state of the task itself
_OPEN = ("Queued", "Processing")


def revoke(client: Client, backends: list[Any], task_ids: list[str], terminate: bool) -> None:
    backends = [backend for backend in backends if not isinstance(backend, DisabledBackend)]
    uncertain = [task_id for task_id in task_ids if not _cancel(client, _runs(client, task_id), terminate)]

    unknown = []
    for task_id in uncertain:
        for backend in backends:
            backend.mark_as_revoked(_MARKER % task_id, "revoked")

        runs = _runs(client, task_id)  # a task may have sent the message meanwhile
        _cancel(client, runs, terminate)
        if not runs:
            unknown.append(task_id)
        elif "Processing" in runs.values() and not terminate:
            retries = "" if backends else " and may retry"
            _logger.warning("The revoked task %s continues%s: stop it with terminate=True", task_id, retries)

    if unknown and not backends:
        message = "Belfry has no item for the task %.500s: to revoke a task before it is sent, set result_backend"
        raise BelfryError("not_found", message % ", ".join(unknown), "task_id")
    if unknown:
        message = "Belfry has no item for the task %.500s: it is revoked only if another task sends it, as in a chain"
        _logger.warning(message, ", ".join(unknown))


def is_revoked(backend: Any, request: Record) -> bool:
    """Asks the backend only about messages from tasks, so that an ordinary call costs no request."""
    is_from_task = request["parent_id"] or request["retries"] or request["delivery_info"]["redelivered"]
    return bool(is_from_task) and has_marker(backend, request["id"])


def has_marker(backend: Any, task_id: str) -> bool:
    if isinstance(backend, DisabledBackend):
        return False

    try:
        return bool(backend.get_task_meta(_MARKER % task_id, cache=False)["status"] == states.REVOKED)
    except Exception as error:  # the task may not need the backend
        _logger.warning("The result backend cannot say whether this task is revoked, so it runs: %r", error)
        return False


def forget_markers(backend: Any, task_ids: list[str]) -> None:
    for task_id in task_ids:
        with suppress(FileNotFoundError):  # the file backend raises it for a missing key
            backend.forget(_MARKER % task_id)


def _runs(client: Client, task_id: str) -> dict[str, str]:
    """Returns the status of each run with a task id, by the id that the run has or will have."""
    records = [
        record
        for operation in ("item.list", "run.list")  # a queued item has no run, and a rerun has no item
        for record in client.each(operation, key=task_id + "/*")
        if record["key"].rpartition("/")[0] == task_id
    ]

    run_id = run_of(task_id)  # a run without a message, as of a schedule
    if run_id == task_id or run_id and not records:
        try:
            records.append(client.ask("run.get", id=run_id))
        except BelfryError as error:
            is_guess = run_id != task_id and error.code == "forbidden"  # a token may revoke without run.get
            if error.code not in ("not_found", "invalid") and not is_guess:
                raise

    return {"run_" + record["id"].partition("_")[2]: record["status"] for record in records}


def _cancel(client: Client, runs: dict[str, str], terminate: bool) -> bool:
    """Says whether the task was canceled while queued. No further message can follow then."""
    ids = [run for run, status in runs.items() if status in _OPEN]
    if not ids:
        return False

    only = {} if terminate else {"status": "Queued"}
    response = client.ask("run.cancel_many", ids=ids, reason="revoked", **only)
    return response["canceled"] == len(ids) and "Processing" not in runs.values()
