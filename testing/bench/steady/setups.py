"""Starts Celery with Redis, `belfry up`, or a node and an executor as the manual has them for production."""

from __future__ import annotations

import shutil
import sys
from dataclasses import dataclass

from ..real_jobs.processes import Processes, descendants, free_ports
from ..real_jobs.systems import CELERY_WORKER
from .programs import STORED_FUNCTION

SETUPS = ("up", "exec")


@dataclass(frozen=True)
class Pids:
    server: int  # Redis, or the node
    executor: int | None = None  # `celery worker` or `belfry exec`, without their children

    def parts(self) -> dict[str, list[int]]:
        executors = [self.executor] if self.executor else []
        workers = [worker for parent in (self.server, *executors) for worker in descendants(parent)]
        return {"server": [self.server], "executor": executors, "workers": workers}


def start_celery(processes: Processes) -> Pids:
    (port,) = free_ports(1)
    processes.env["STEADY_BROKER"] = f"redis://127.0.0.1:{port}"

    redis = ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
    server = processes.start(redis, "Ready to accept")
    worker = processes.start(CELERY_WORKER, "[queues]")
    return Pids(server, worker)


class Belfry:
    """Starts a build for one kind of job, and leaves the environment that its senders need."""

    def __init__(self, processes: Processes, program: str, kind: str) -> None:
        self._processes = processes
        self._is_stored = kind == "stored"
        # With one file, all nodes would share its memory and keep it in the processor's caches for each other.
        self._program = str(shutil.copy(program, processes.dir / "belfry"))

        http, self._nats, raft = (f"127.0.0.1:{port}" for port in free_ports(3))
        addresses = ["--http-addr", http, "--nats-addr", self._nats, "--raft-addr", raft]
        self._up = [self._program, "up", "--data", "data", "--python", sys.executable, *addresses]

        flags = ["--write", str(processes.dir / "out")] if self._is_stored else ["--app", "tasks", "--pool", "*"]
        self._executor_flags = flags

        processes.env["BELFRY_SERVER"] = processes.env["BELFRY_HTTP"] = "http://" + http
        processes.env.update(STEADY_BROKER="belfry://" + http, STEADY_TRANSPORT="valstorm.celery:Transport")
        self._install_sdk()

    def start_up(self) -> Pids:
        node = self._processes.start([*self._up, *self._executor_flags], "\nready")
        self._store_job()
        return Pids(node)

    def start_for_production(self) -> Pids:
        """Follows node/manual/deploy-application.md. The node's own executor would take stored functions."""
        node = self._processes.start([*self._up, "--login", *["--no-exec"] * self._is_stored], "\nready")

        connection = ["--name", "shop-1", "--nats", self._nats, "--credentials", "data/executors.key"]
        command = [self._program, "exec", "--python", sys.executable, *connection, *self._executor_flags]
        executor = self._processes.start(command, "\nready")

        self._processes.env["BELFRY_TOKEN"] = self._run("user", "token", "create", "admin", "--data", "data")
        self._run("history", "set", "--keep", "30d")
        self._store_job()

        self._run("user", "create", "--id", "shop")
        self._processes.env["BELFRY_TOKEN"] = self._run("user", "token", "create", "shop", "--functions", "job")
        return Pids(node, executor)

    def _install_sdk(self) -> None:
        """Unpacks and compiles the wheel, as pip does."""
        site = self._processes.dir / "site"
        shutil.unpack_archive(self._processes.dir / self._run("sdk", "wheels"), site, "zip")
        self._processes.run([sys.executable, "-m", "compileall", "-q", str(site)])
        self._processes.env["PYTHONPATH"] = str(site)

    def _store_job(self) -> None:
        if self._is_stored:
            (self._processes.dir / "job.py").write_text(STORED_FUNCTION)
            self._run("function", "create", "--name", "job", "--file", "job.py")
        else:
            self._run("apply", "--app", "tasks", "--project", "steady", "--python", sys.executable)

    def _run(self, *arguments: str) -> str:
        return self._processes.run([self._program, *arguments]).strip()
