"""Receives what the real sentry_sdk sends."""

import gzip
import json
import multiprocessing
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from cell import Cell
from table import Story, event, text_of


class Sentry:
    def __init__(self, folder: Path) -> None:
        self._file = folder / "sentry.events"
        self._file.write_text("")

        with HTTPServer(("127.0.0.1", 0), _Handler) as server:
            server.file = self._file
            (folder / "sentry.dsn").write_text(f"http://key@127.0.0.1:{server.server_port}/1")
            # A thread would make the forks of in_test.py unsafe.
            multiprocessing.get_context("fork").Process(target=server.serve_forever, daemon=True).start()

    def events_of(self, cell: Cell) -> Story:
        """They are sorted, since several processes send them. Without tags, an event's message names its function."""
        events = []
        for line in self._file.read_text().split("\n")[:-1]:
            kind, message, tags = json.loads(line)
            function = tags.get("belfry.function", "").removesuffix("_handler")
            if cell.function not in (message, function) or tags.get("belfry.run") in cell.discarded:
                continue

            is_tagged = tags.get("belfry.function") == cell.function and tags.get("belfry.run") in cell.runs
            own = {name: value for name, value in tags.items() if name.startswith("shop_")}
            events.append(event(kind, tags.get("belfry.will_retry") if is_tagged else None, **own))
        return sorted(events, key=text_of)


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        envelope = gzip.decompress(self.rfile.read(int(self.headers["Content-Length"])))
        _, header, sent = map(json.loads, envelope.splitlines()[:3])

        if header["type"] == "event":
            error = sent["exception"]["values"][-1] if "exception" in sent else {"type": "message"}
            with self.server.file.open("a") as file:
                file.write(json.dumps([error["type"], error.get("value"), sent.get("tags", {})]) + "\n")

        self.send_response(200)
        self.end_headers()

    def log_message(self, *args: object) -> None:
        pass
