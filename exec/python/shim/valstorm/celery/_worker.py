"""What receivers and bootsteps see of Celery's worker and of its processes."""

from __future__ import annotations

import logging
import multiprocessing
from contextlib import suppress
from typing import Any

import billiard
from celery.utils.nodenames import default_nodename
from celery.worker import WorkController

from valstorm._application import Executor
from valstorm.celery._item import pool_of
from valstorm.celery._settings import queues_of


class Worker(WorkController):
    """Stands for Celery's worker and its consumer. It has their settings, but no pool, timer or connection."""

    pool_cls = "prefork"  # Django's fixup reads it

    def __init__(self, app: Any, executor: Executor) -> None:
        self.app = app
        self.hostname = default_nodename(executor.name)
        self.controller = self
        self.steps: list[Any] = []

        self.options: dict[str, Any] = {
            "hostname": self.hostname, "concurrency": executor.slots, "loglevel": logging.INFO, "logfile": None,
            "queues": ["celery" if pool == "default" else pool for pool in executor.pools if pool != "*"] or None,
        }
        self._select_queues(serves_all="*" in executor.pools)

    def read_settings(self) -> None:
        """Call it after celeryd_init, whose receivers may change them."""
        self.setup_defaults(pool=self.pool_cls, **self.options)

    def add_task_queue(self, queue: str, *_: Any, **__: Any) -> None:
        self.app.amqp.queues.select_add(queue)

    def pools(self) -> list[str]:
        """Returns those of the queues that Celery's worker would consume now."""
        queues = self.app.amqp.queues
        names = set(queues.consume_from)
        if not self.options["queues"]:
            names.update(queues_of(self.app))
        return sorted(map(pool_of, names))

    def _select_queues(self, serves_all: bool) -> None:
        """Without a selection, consume_from would have each queue that describe has routed to."""
        queues = self.app.amqp.queues
        names = self.options["queues"] or queues._consume_from or queues_of(self.app)

        queues._consume_from = dict(queues) if serves_all else {}
        for name in names:
            with suppress(KeyError):  # without task_create_missing_queues, for the pool of a typed task
                queues._consume_from[name] = queues[name]


def name_process(number: int, index: int) -> None:
    """Gives a fork the name and the index of a process in Celery's pool. It is no daemon, so it may have children."""
    process: Any
    for process in (billiard.current_process(), multiprocessing.current_process()):
        process.name = "ForkPoolWorker-%d" % number
        process.index = index
        process._identity = (number,)
