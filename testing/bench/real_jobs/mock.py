"""The HTTP server that each job calls, so that all systems are measured at the same place. It also plays Sentry."""

from __future__ import annotations

import asyncio
import json
import socket
import threading
import time
from contextlib import suppress
from dataclasses import dataclass, field

import brotli  # Sentry prefers it to gzip when it is installed


@dataclass
class Phase:
    """The requests of a batch of jobs."""

    wait: float = 0  # seconds until a response
    together: int = 0  # the responses wait for so many requests
    requested: list[float] = field(default_factory=list)
    responded: list[float] = field(default_factory=list)
    open_max: int = 0  # the most requests that have waited at once


class Mock:
    def __init__(self) -> None:
        self.phases: dict[str, Phase] = {}  # a job requests /run/PHASE
        self.sentry_bodies: list[bytes] = []  # decoded later, when no clock runs
        self._gates: dict[str, asyncio.Event] = {}

        listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{listener.getsockname()[1]}"
        threading.Thread(target=asyncio.run, args=(self._serve(listener),), daemon=True).start()

    def take_sentry_events(self) -> set[str]:
        """Returns the messages of the events and exceptions that have arrived since the last call."""
        messages = set()
        while self.sentry_bodies:
            for line in brotli.decompress(self.sentry_bodies.pop()).splitlines():
                event = json.loads(line)
                if "exception" in event:
                    messages.add(event["exception"]["values"][-1]["value"])
                elif "message" in event:
                    messages.add(event["message"])
        return messages

    async def _serve(self, listener: socket.socket) -> None:
        server = await asyncio.start_server(self._respond, sock=listener, backlog=4096)
        await server.serve_forever()

    async def _respond(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with suppress(OSError, asyncio.IncompleteReadError):  # the system was killed
            head = await reader.readuntil(b"\r\n\r\n")
            words = head.decode().lower().split()

            if words[1].startswith("/run/"):
                await self._record_run(words[1].removeprefix("/run/"))
            else:
                length = int(words[words.index("content-length:") + 1])
                self.sentry_bodies.append(await reader.readexactly(length))

            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        writer.close()

    async def _record_run(self, name: str) -> None:
        phase = self.phases[name]
        phase.requested.append(time.time())
        phase.open_max = max(phase.open_max, len(phase.requested) - len(phase.responded))

        gate = self._gates.setdefault(name, asyncio.Event())
        if len(phase.requested) >= phase.together:
            gate.set()
        await gate.wait()

        await asyncio.sleep(phase.wait)
        phase.responded.append(time.time())
