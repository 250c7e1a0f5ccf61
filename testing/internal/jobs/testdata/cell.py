"""One job in one way, and the story of what it has done."""

import json
import os
import time
from pathlib import Path
from typing import Any, Callable

import sources
from table import Row, Story
from ways import Way

PATIENCE = float(os.environ.get("JOBS_PATIENCE", 180))  # seconds; only a failing test waits so long
SECRET = "the-stored-secret"
FILE_SECRET = "the-secret-of-the-executor"


class Unavailable(Exception):
    """The way has no means for an action of the script."""


def until(condition: Callable[[], Any]) -> Any:
    end = time.monotonic() + PATIENCE
    while not (value := condition()):
        if time.monotonic() > end:
            raise TimeoutError(condition.__qualname__)
        time.sleep(0.03)
    return value


class Cell:
    def __init__(self, way: Way, row: Row, form: str, folder: Path) -> None:
        self.way = way
        self.row = row
        self.form = form
        self.folder = folder
        self.name = sources.cell_name(row, form)
        self.function = f"{sources.package_of(way)}.{row.topic}.{self.name}"
        self.journal = folder / f"{self.name}.journal"

        self.runs: list[str] = []
        self.discarded: list[str] = []  # runs that are no part of the story
        self.output = ""  # of the last run
        self.traceback = ""

    def note(self, value: Any) -> None:
        with self.journal.open("a") as journal:
            journal.write(json.dumps(value) + "\n")

    def story(self) -> Story:
        text = self.journal.read_text() if self.journal.exists() else ""
        return [json.loads(line) for line in text.split("\n")[:-1]]
