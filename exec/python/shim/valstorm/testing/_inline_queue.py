"""Stands in for the items of a node, while tasks run inline."""

from __future__ import annotations

import traceback
import uuid
from collections import deque
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any

from valstorm import _host
from valstorm._confidential import without_names
from valstorm._progress import Progress
from valstorm.client._error import BelfryError
from valstorm.client._request import Record
from valstorm.client._session import ENDED
from valstorm.testing._files import with_large_values
from valstorm.testing._leader import _described, _length, _moment
from valstorm.testing._played import PlayFailed


@dataclass
class Job:
    """A task that was enqueued within `inline`. `data` and `result` are JSON, and `at` is the due time."""

    id: str
    task: str
    data: dict[str, Any]
    at: datetime
    key: str | None = None
    status: str = "Queued"
    result: Any = None
    error: BaseException | None = None
    _fields: Record = field(default_factory=dict, repr=False)  # of the item
    _progress: list[Progress] = field(default_factory=list, repr=False)

    def _record(self) -> Record:
        record = {**self._fields, "id": self.id, "function": {"name": self.task}, "status": self.status}
        record["result"] = self.result
        if self._progress:
            record["progress"] = self._progress[-1]._asdict()
        if self.error:
            lines = traceback.format_exception(type(self.error), self.error, self.error.__traceback__)
            record["error"] = {**_described(self.error), "traceback": "".join(lines)}
        return record


class Queue:
    def __init__(self, eager: bool) -> None:
        self.jobs: list[Job] = []
        self.due: deque[Job] = deque()  # may have jobs that have ended since
        self._eager = eager
        self._by_id: dict[str, Job] = {}
        self._by_key: dict[str, Job] = {}

    def add(self, body: Record) -> Job:
        job = self.get(self.hold(body))
        if self._eager and job.at <= datetime.now(timezone.utc):
            self.release(job)
        return job

    def hold(self, body: Record) -> str:
        """Stores the body of an item.create as a job that is not due. Returns the id."""
        id: str = body.get("id") or "sci_" + uuid.uuid4().hex
        data = with_large_values(without_names(body.get("data") or {}))
        job = Job(id, body["function"], data, _due_time(body), body.get("key"), _fields=body)

        if id in self._by_id:
            if not _is_duplicate(job, self._by_id[id]):
                raise BelfryError("already_exists", "%s has other content: choose another id" % id, "id")
            return id

        other = self._by_key.get(job.key or "")
        if other and other.status not in ENDED:
            return self._merge(job, other).id
        return self._store(job).id

    def get(self, id: str) -> Job:
        if id not in self._by_id:
            raise BelfryError("not_found", "there is no item %s: enqueue it within this inline block" % id, "id")
        return self._by_id[id]

    def release(self, job: Job) -> None:
        self.due.append(job)

    def release_all(self) -> None:
        self.due.extend(sorted((job for job in self.jobs if job.status == "Queued"), key=lambda job: job.at))

    def cancel(self, job: Job, reason: str) -> None:
        if job.status != "Queued":
            raise PlayFailed("%s has started, and inline cannot stop it: test that with a node" % job.task)

        job.status = "Canceled"
        job._fields["cancel_reason"] = reason

    def _merge(self, job: Job, other: Job) -> Job:
        """Returns the job that has the key afterwards."""
        again = job._fields.get("again")
        if "scheduled_by" in job._fields and other.status == "Processing":  # the running job schedules its successor
            return self._store(job)

        if job.task != other.task:
            _check_collision(job, other)

        if again in ("replace", "follow") and other.status == "Queued":
            self.cancel(other, "replaced")
            return self._store(job)

        if again == "follow":
            return self._store(job)

        if again == "keep" or again != "replace" and _is_duplicate(job, other):
            return other
        raise BelfryError("already_exists", "an unfinished item has the key: change the key or again", "key")

    def _store(self, job: Job) -> Job:
        self.jobs.append(job)
        self._by_id[job.id] = job
        if job.key:
            self._by_key[job.key] = job
        return job


def _check_collision(job: Job, other: Job) -> None:
    text = "a job of %s has the key that %s asks for: give each task keys of its own" % (other.task, job.task)
    if job._fields.get("again") not in ("keep", "replace"):
        raise BelfryError("already_exists", text, "key")

    _host.current.warn(text)


def _is_duplicate(job: Job, other: Job) -> bool:
    return (job.task, job.data) == (other.task, other.data)


def _due_time(body: Record) -> datetime:
    try:
        if "run_date_time" in body:
            return _moment(body["run_date_time"], body.get("time_zone"))
        return datetime.now(timezone.utc) + _length(body["after"])
    except PlayFailed as error:
        if "run_date_time" in body:
            raise BelfryError("invalid_time", str(error), "run_date_time") from None
        raise BelfryError("invalid", str(error), "after") from None
