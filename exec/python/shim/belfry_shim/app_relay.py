"""The process that relays one outbox. exec/python/app_relay.go starts it again after any failure.

It writes lines of JSON, and reads a line after each:

    {"rows": [{"id", "item"}]}                          the response has the reasons of refused rows, by id
    {"problem": {"refused", "error", "since"} or null}  the relay works
    {"failure": why}                                    its last message
"""

from __future__ import annotations

import json
import os
from typing import Any, NoReturn

from valstorm.outbox._databases import declared


class Executor:
    def __init__(self, incoming: int, outgoing: int) -> None:
        self._incoming = open(incoming, "rb")
        self._outgoing = open(outgoing, "wb")

    def send(self, rows: list[dict[str, Any]]) -> dict[str, str]:
        return self.ask(rows=rows)

    def report(self, problem: dict[str, Any] | None) -> None:
        self.ask(problem=problem)

    def ask(self, **message: Any) -> dict[str, str]:
        self._outgoing.write(json.dumps(message).encode() + b"\n")
        self._outgoing.flush()

        line = self._incoming.readline()
        if not line:
            os._exit(0)
        return dict(json.loads(line))


def names() -> list[str]:
    return [database.name for database in declared.values()]


def main(number: int, incoming: int, outgoing: int) -> NoReturn:
    """`number` counts the names from 1."""
    from valstorm.outbox._connect import Connector  # only here, since it imports asyncio
    from valstorm.outbox._relay import Relay

    executor = Executor(incoming, outgoing)
    connector = Connector()
    database = list(declared.values())[number - 1]

    try:
        Relay(connector.connect(database), executor).run()
    except Exception as error:
        executor.ask(failure="%s: %s" % (type(error).__name__, error))
        os._exit(1)
