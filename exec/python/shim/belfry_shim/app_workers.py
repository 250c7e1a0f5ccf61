"""Builds the two kinds of workers for an application."""

from __future__ import annotations

import resource
from typing import Any, Awaitable, Callable

from valstorm import _sentry_support

from belfry_shim.code.application import AppCode
from belfry_shim.loop.channel import RunChannel
from belfry_shim.loop.worker import LoopWorker
from belfry_shim.process import outcome
from belfry_shim.process.channel import Channel
from belfry_shim.process.last_stacks import LastStacks
from belfry_shim.reporting.capture import Capture
from belfry_shim.serial.hosting import Hosting
from belfry_shim.serial.worker import Worker

FILES_PER_RUN = 4  # the runtime has the same number
SPARE_THREADS = 32  # besides one for each run, since DNS lookups and aenqueue need the same thread pool


def serve_in_turn(channel: Channel, stacks: LastStacks, capture: Capture, code: AppCode) -> None:
    life = Hosting(channel, capture, code.description)
    worker = Worker(channel, stacks, life, code)

    with life.opening():
        _open(channel, code, life.loop.loops.finish)

    worker.install()
    channel.send(hello="", sentry=_sentry_support.is_active())
    worker.serve()


def serve_on_loop(channel: Channel, capture: Capture, code: AppCode, runs: int) -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(soft + FILES_PER_RUN * runs, hard), hard))

    output = RunChannel(channel)
    capture.attach(output, output.in_background)

    worker = LoopWorker(channel, output, capture, code, threads=runs + SPARE_THREADS)
    _open(channel, code, worker.loop.run_until_complete)

    channel.send(hello="")
    worker.serve()


def _open(channel: Channel, code: AppCode, finish: Callable[[Awaitable[Any]], Any]) -> None:
    try:
        code.open(finish)
    except BaseException as error:
        channel.send(hello="%(type)s: %(message)s" % outcome.describe(error, None))
        raise
