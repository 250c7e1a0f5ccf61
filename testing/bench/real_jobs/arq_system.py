"""arq, a queue for asyncio, with Redis."""

from __future__ import annotations

import asyncio
import sys
import time

import redis  # type: ignore[import]  # older mypy asks for stubs
from arq.connections import ArqRedis
from arq.constants import default_queue_name, result_key_prefix
from arq.jobs import deserialize_result

from .processes import Processes
from .scenarios import Scenario
from .systems import Job, start_redis

WORKER = """\
import os
from arq.connections import RedisSettings
from arq.worker import Worker
from job0 import execute

async def job0(context, user, **data):
    await execute(user, **data)

async def ready(context):
    os.write(1, b"takes jobs")

settings = RedisSettings.from_dsn("{url}")
settings.conn_timeout = 60
Worker([job0], redis_settings=settings, on_startup=ready, max_jobs={slots}, poll_delay=0.05).run()
"""


class Arq:
    """Its worker starts with the first jobs, so that their time includes the imports."""

    def __init__(self, processes: Processes, scenario: Scenario, code: str) -> None:
        self._url = start_redis(processes)
        self._redis = redis.Redis.from_url(self._url)
        self._processes = processes
        self._worker_started = False

        (processes.dir / "job0.py").write_text(code)
        (processes.dir / "worker.py").write_text(WORKER.format(url=self._url, slots=scenario.slots))

    def release(self, jobs: list[Job]) -> float:
        asyncio.run(self._stage(jobs))

        due = time.time()
        self._redis.rename("staged", default_queue_name)
        if not self._worker_started:
            self._processes.start([sys.executable, "worker.py"], "takes jobs")
            self._worker_started = True
        return due

    def each_second(self, job: Job) -> None:
        raise NotImplementedError("no scenario gives arq a schedule")

    def errors(self) -> list[str]:
        keys = self._redis.keys(result_key_prefix + "*")
        results = map(deserialize_result, self._redis.mget(keys))
        return [repr(result.result) for result in results if not result.success]

    def close(self) -> None:
        self._redis.close()

    async def _stage(self, jobs: list[Job]) -> None:
        async with ArqRedis.from_url(self._url) as queue:
            for job in jobs:
                await queue.enqueue_job(job.function, job.user, _queue_name="staged", **job.data)
