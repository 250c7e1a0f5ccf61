"""Belfry and Celery behind one interface."""

from __future__ import annotations

import json
import sys
import threading
import time
from dataclasses import dataclass
from datetime import datetime, timezone
from http.client import HTTPConnection
from typing import Any, Protocol

import celery

from .processes import Processes, free_ports
from .scenarios import Scenario


@dataclass(frozen=True)
class Job:
    function: str
    user: str
    data: dict[str, Any]


class System(Protocol):
    def release(self, jobs: list[Job]) -> float:
        """Stores all jobs first, and then makes them due at once. Returns that moment."""

    def each_second(self, job: Job) -> None:
        """Makes the job due at each full second from now on."""

    def errors(self) -> list[str]:
        """Returns the errors of failed jobs."""

    def close(self) -> None:
        """Ends the client."""


class Node:
    """`belfry up` on free ports."""

    def __init__(self) -> None:
        self.http, nats, raft = (f"127.0.0.1:{port}" for port in free_ports(3))
        self._addresses = ["--http-addr", self.http, "--nats-addr", nats, "--raft-addr", raft]
        self._connection = HTTPConnection(self.http, timeout=60)

    def start(self, processes: Processes, program: str, *flags: str) -> None:
        command = [program, "up", "--data", "data", "--python", sys.executable, *self._addresses, *flags]
        processes.start(command, "\nready")

    def request(self, operation: str, **fields: Any) -> Any:
        self._connection.request("POST", "/api/" + operation, json.dumps(fields), {"Content-Type": "application/json"})
        response = self._connection.getresponse()
        body = response.read().decode()
        self._connection.close()  # the node closes idle connections; the next request opens a new one

        if response.status >= 400:
            sys.exit(f"{operation}: {body}")
        return json.loads(body)


class Belfry:
    BATCH_ITEMS = 500
    # Items are due so far ahead that an idle machine has stored them by then.
    AHEAD_SECONDS = 0.1
    AHEAD_SECONDS_PER_ITEM = 0.0002

    def __init__(self, processes: Processes, scenario: Scenario, code: str, program: str, is_async: bool) -> None:
        self._node = Node()
        self._node.start(processes, program)

        settings: dict[str, Any] = {"timeout": "15m"}
        if scenario.slots:
            settings["runs_per_worker" if is_async else "slots"] = scenario.slots
        if scenario.shared:
            settings["isolation"] = "shared"
        if scenario.keep_worker:
            settings["keep_worker"] = True

        for n in range(scenario.users):
            self._node.request("user/create", id=f"user{n}", name=f"User {n}")
        for n in range(scenario.functions):
            self._node.request("function/create", name=f"job{n}", code=f"{code}# {n}\n", **settings)
        if is_async:  # else further workers would run more jobs at once than the peers may
            self._node.request("limit/create", name="calls", functions=["job0"], concurrency=scenario.slots)

    def release(self, jobs: list[Job]) -> float:
        due = time.time() + self.AHEAD_SECONDS + self.AHEAD_SECONDS_PER_ITEM * len(jobs)
        at = datetime.fromtimestamp(due, timezone.utc).isoformat(timespec="milliseconds")
        items = [
            {"name": "job", "run_date_time": at, "function": job.function, "running_user": job.user, "data": job.data}
            for job in jobs
        ]
        for first in range(0, len(items), self.BATCH_ITEMS):
            self._node.request("item/create_many", items=items[first:first + self.BATCH_ITEMS])

        late = time.time() - due
        if late > 0:
            print(f"warning: Belfry's time includes {late:.2f} s of storing: use an idle machine", file=sys.stderr)
        return due

    def each_second(self, job: Job) -> None:
        self._node.request(
            "trigger/create", name="tick", cron_schedule="* * * * * *", function=job.function, data=job.data,
        )

    def errors(self) -> list[str]:
        return [str(run["error"]) for run in self._node.request("run/list", status="Failed")["records"]]

    def close(self) -> None:
        pass


def start_redis(processes: Processes) -> str:
    (port,) = free_ports(1)
    url = f"redis://127.0.0.1:{port}"
    processes.start(["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""], "Ready to accept")
    return url


CELERY_WORKER = [sys.executable, "-m", "celery", "-A", "tasks", "worker", "--without-mingle", "--without-gossip"]

CELERY_APP = """\
import importlib, os
from celery import Celery, signals

app = Celery(broker="{url}", backend="{url}")
app.conf.result_backend_thread_safe = True  # else each greenlet and thread connects anew
signals.worker_ready.connect(lambda **_: os.write(1, b"takes jobs"), weak=False)
for n in range({functions}):
    app.task(name=f"job{{n}}")(importlib.import_module(f"job{{n}}").execute)
"""


class Celery:
    """Its worker starts with the first jobs, so that their time includes the imports."""

    def __init__(self, processes: Processes, scenario: Scenario, code: str, pool: str) -> None:
        url = start_redis(processes)

        for n in range(scenario.functions):
            (processes.dir / f"job{n}.py").write_text(code)
        (processes.dir / "tasks.py").write_text(CELERY_APP.format(url=url, functions=scenario.functions))

        self._command = [*CELERY_WORKER, "--pool", pool]
        if scenario.slots:
            self._command += ["--concurrency", str(scenario.slots)]

        self._processes = processes
        self._worker_started = False
        self._app = celery.Celery(broker=url)
        self._redis = celery.Celery(backend=url).backend.client
        self._closed = threading.Event()
        self._beat: threading.Thread | None = None

    def release(self, jobs: list[Job]) -> float:
        for job in jobs:
            self._app.send_task(job.function, (job.user,), job.data, queue="staged")

        due = time.time()
        self._redis.rename("staged", "celery")  # a queue is a list, and the worker waits for this one
        if not self._worker_started:
            self._processes.start(self._command, "takes jobs")
            self._worker_started = True
        return due

    def each_second(self, job: Job) -> None:
        def beat() -> None:
            while not self._closed.wait(1 - time.time() % 1):
                self._app.send_task(job.function, (job.user,), job.data)

        self._beat = threading.Thread(target=beat)
        self._beat.start()

    def errors(self) -> list[str]:
        keys = self._redis.keys("celery-task-meta-*")
        results = map(json.loads, self._redis.mget(keys))
        return [str(result["result"]) for result in results if result["status"] == "FAILURE"]

    def close(self) -> None:
        self._closed.set()
        if self._beat:
            self._beat.join()
        self._app.close()
