"""One Celery application, on `celery worker` with Redis or on `belfry up --app`."""

from __future__ import annotations

import json
import sys
import time

import celery

from .processes import Processes
from .scenarios import Scenario
from .systems import CELERY_WORKER, Job, Node, start_redis

APP = """\
import os
from celery import Celery, signals
from job0 import execute

app = Celery(broker={broker!r})
app.conf.broker_transport = {transport!r}
app.conf.task_acks_late = {acks_late}
job0 = app.task(name="job0")(execute)

@signals.worker_ready.connect
def ready(**_):
    os.write(1, b"takes jobs\\n")

@signals.task_failure.connect
def failed(exception, **_):
    with open("errors", "a") as errors:
        errors.write(repr(exception) + "\\n")
"""

SENDER = """\
import json, sys, time
from tasks import app, job0

app.conf.task_default_queue = sys.argv[1]
for user, data in json.load(sys.stdin):
    began = time.perf_counter()
    job0.delay(user, **data)
    print(time.perf_counter() - began)
"""


class Application:
    """The files of the application, and a process that sends its tasks."""

    def __init__(self, processes: Processes, scenario: Scenario, code: str) -> None:
        self.delay_seconds: list[float] = []  # of each call in the last batch
        self._processes = processes
        self._acks_late = scenario.acks_late
        (processes.dir / "job0.py").write_text(code)

    def configure(self, broker: str, transport: str | None = None) -> None:
        source = APP.format(broker=broker, transport=transport, acks_late=self._acks_late)
        (self._processes.dir / "tasks.py").write_text(source)

    def send(self, jobs: list[Job], queue: str) -> None:
        calls = json.dumps([(job.user, job.data) for job in jobs])
        times = self._processes.run([sys.executable, "-c", SENDER, queue], calls)
        self.delay_seconds = [float(line) for line in times.split()]

    def errors(self) -> list[str]:
        file = self._processes.dir / "errors"
        return file.read_text().splitlines() if file.exists() else []

    def each_second(self, job: Job) -> None:
        raise NotImplementedError("no scenario gives the application a schedule")

    def close(self) -> None:
        pass


class OnBelfry(Application):
    def __init__(self, processes: Processes, scenario: Scenario, code: str, program: str) -> None:
        super().__init__(processes, scenario, code)
        self._node = Node()
        self.configure("belfry://" + self._node.http, "valstorm.celery:Transport")
        (processes.dir / "belfry.toml").write_text('project = "bench"\napp = "tasks"\n')

        wheel = processes.run([program, "sdk", "wheels"]).strip()
        processes.env["PYTHONPATH"] = str(processes.dir / wheel)

        self._node.start(processes, program, "--app", "tasks")
        processes.env["BELFRY_SERVER"] = "http://" + self._node.http
        processes.run([program, "apply", "--python", sys.executable, "."])

    def release(self, jobs: list[Job]) -> float:
        self._node.request("function/pause", id="job0")
        self.send(jobs, "celery")

        due = time.time()
        self._node.request("function/resume", id="job0")
        return due


class OnRedis(Application):
    def __init__(self, processes: Processes, scenario: Scenario, code: str, pool: str) -> None:
        super().__init__(processes, scenario, code)
        url = start_redis(processes)
        self.configure(url)
        self._redis = celery.Celery(broker=url, backend=url).backend.client

        processes.start([*CELERY_WORKER, "--pool", pool], "takes jobs")

    def release(self, jobs: list[Job]) -> float:
        self.send(jobs, "staged")

        due = time.time()
        self._redis.rename("staged", "celery")
        return due
