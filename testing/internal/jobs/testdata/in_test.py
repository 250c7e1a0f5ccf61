"""Runs cells as a user's test does, with play or inline. Each has its own process, which its job may end."""

import io
import multiprocessing
import os
import sys
import traceback
from contextlib import redirect_stderr, redirect_stdout, suppress
from importlib import import_module
from typing import Any

from valstorm.testing import PlayFailed, Send, inline, play

import sources
from cell import FILE_SECRET, PATIENCE, Cell, Unavailable
from table import PROCESS_ENDS, UNAVAILABLE, completed, failed

# The parent imports these once for all forks.
_LIBRARIES = {"django_connections": ["django.db.backends.sqlite3.base"], "sentry": ["sentry_sdk"]}


class TestCell(Cell):
    def perform(self) -> None:
        for module in _LIBRARIES.get(self.row.topic, ()):
            import_module(module)

        process = multiprocessing.get_context("fork").Process(target=self._perform, daemon=True)
        process.start()
        process.join(PATIENCE)
        if process.exitcode != 0:
            self.note(PROCESS_ENDS)

    def _perform(self) -> None:
        del os.environ["BELFRY_HTTP"], os.environ["BELFRY_NATS"]
        os.environ["FILE_SECRET"] = FILE_SECRET
        sys.path.insert(0, str(self.folder))
        try:
            self.row.script(self)
        except Unavailable:
            self.note(UNAVAILABLE)

        if "sentry_sdk" in sys.modules:
            sys.modules["sentry_sdk"].flush(PATIENCE)

    def run(self, signal: bool = False, **data: Any) -> None:
        output = io.StringIO()
        with redirect_stdout(output), redirect_stderr(output):
            try:
                error, result = self._play(data, signal) if self.way.name == "play" else self._inline(data)
            except PlayFailed as failure:
                error = failure

        self.output = output.getvalue()
        self.traceback = "".join(traceback.format_exception(error))
        self.note(failed(_type_of(error)) if error else completed(result))

    def _play(self, data: dict[str, Any], signal: bool) -> tuple[BaseException | None, Any]:
        file = self.folder / f"{self.function}.py"
        file.write_text(sources.stored(self.row, self.form, self.folder))
        played = play(
            file, data, key=self.function, max_attempts=self.row.settings["retry"]["max_attempts"],
            signals=[Send("go", "yes", after="1m")] if signal else [],
            results={self.function: lambda **called: play(file, called).result},
            **{name: classes for name, classes in self.row.settings.items() if name.endswith("retry_on")},
        )
        return played.error, None if played.error else played.result

    def _inline(self, data: dict[str, Any]) -> tuple[BaseException | None, Any]:
        sources.write_application(self.way, [(self.row, self.form)], self.folder, self.folder)
        task = getattr(import_module(self.function.rpartition(".")[0]), self.name)
        with suppress(PlayFailed), inline(check=False) as tasks:
            task.using(key=self.function).enqueue(**data)
        return tasks.jobs[0].error, tasks.jobs[0].result

    def start(self, **fields: Any) -> None:
        """A script that does more than `run` needs a node."""
        raise Unavailable

    update = start


def _type_of(error: BaseException) -> str:
    """A test gets the group itself, or a PlayFailed, where a node names the cause."""
    if isinstance(error, PlayFailed) and str(error).startswith("ReplayDiffers"):
        return "ReplayDiffers"
    return _type_of(error.exceptions[0]) if hasattr(error, "exceptions") else type(error).__name__
